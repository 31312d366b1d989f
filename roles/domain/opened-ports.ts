/** Whether a bind address stands for all addresses of the host. */
export function isAllAddresses(address: string): boolean {
  return ['', '*', '0.0.0.0', '::', '[::]'].includes(address);
}

/** @param variables the variables that open the ports */
export function openingWarning(host: string, ports: readonly (string | number)[], variables: string): string {
  return `this run opens the private ports of ${host} to all addresses (${ports.join(', ')}): to keep them private, remove that address from ${variables}`;
}
