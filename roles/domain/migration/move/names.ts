import { createHash } from 'node:crypto';

/** The start of the names of the shovels. */
export const SHOVEL_PREFIX = 'ts-play-move-';
/** The start of the names of the temporary exchanges. */
export const INLET_PREFIX = 'ts-play.moved.';
/** The start of the names of the virtual hosts in which messages wait while their queues are replaced. */
export const STAGING_PREFIX = 'ts-play-migration:';
/** The start of the names of the global parameters with what a closed virtual host had before. */
export const CLOSED_PREFIX = 'ts-play-closed:';

/** The longest name in AMQP, in bytes. */
export const MAX_NAME = 255;

/** The exchange that consumers see on the moved messages of a queue. Their routing key stays. */
export function inletOf(queue: string): string {
  const name = `${INLET_PREFIX}${queue}`;
  if (Buffer.byteLength(name) <= MAX_NAME) return name;
  return `${INLET_PREFIX}${createHash('md5').update(queue).digest('hex')}`;
}
