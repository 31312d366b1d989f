/** The global parameter that names the virtual hosts whose queues were migrated. */
export const MIGRATED_PARAMETER = 'ts-play-migrated';
const FORMAT = 1;

/** Its value. */
export const migratedValue = (vhosts: readonly string[]) => ({ format: FORMAT, vhosts: vhosts.toSorted() });

/** Whether the global parameters of a cluster name this virtual host as migrated. */
export function isMigrated(
  { globalParameters }: { readonly globalParameters: readonly { name: string; value: unknown }[] },
  vhost: string,
): boolean {
  const value = globalParameters.find(({ name }) => name === MIGRATED_PARAMETER)?.value;
  const vhosts = typeof value === 'object' && value !== null && 'vhosts' in value ? value.vhosts : [];
  return Array.isArray(vhosts) && vhosts.includes(vhost);
}
