/** The start of the names of the exchanges that consumers see on moved messages. Each lasts as long as its queue. */
export const INLET_PREFIX = 'ts-play.moved.';
/** The start of the names of the virtual hosts in which messages wait while their queues are replaced. */
export const STAGING_PREFIX = 'ts-play-migration:';

/** The longest name in AMQP, in bytes. */
export const MAX_NAME = 255;
