/** Queues of a virtual host that clients could not declare again if its default queue type changed. */
export interface Held {
  readonly vhost: string;
  /** The current type, as in `classic`: that of the virtual host, else the broker's default. */
  readonly now: string;
  readonly total: number;
  /** The first of them, by name. */
  readonly names: readonly string[];
}

/** Why a virtual host's default queue type stays unchanged, and what to do. */
export function keptFor({ vhost, now, total, names }: Held, wanted: string): string {
  const more = total > names.length ? ` and ${total - names.length} more` : '';
  const queues = `${names.map((name) => `"${name}"`).join(', ')}${more}`;
  return `the default queue type of the virtual host ${vhost} stays ${now} instead of ${wanted}: it has ${total} durable ${now} ${total === 1 ? 'queue' : 'queues'} (${queues}), and clients that declare one of them again without a type would get error 406. Replace these queues (declare new ones with x-queue-type: ${wanted}, move the messages, delete the old ones) and run this again. Or, if all clients set the type, change it yourself: rabbitmqctl update_vhost_metadata '${vhost}' --default-queue-type ${wanted}`;
}
