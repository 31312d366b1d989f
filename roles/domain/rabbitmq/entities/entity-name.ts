/** The name of a resource. Names with spaces are quoted, so that the queue `b c` on `a` is not the queue `c` on `a b`. */
export function entityName(kind: string, ...names: readonly string[]): string {
  const words = names.map((name) => (names.length > 1 && /[ "]/.test(name) ? JSON.stringify(name) : name));
  return `rabbitmq ${kind} ${words.join(' ')}`;
}
