import { FAILOVER_FILE } from '../domain/settings/failover.ts';

/** The broker's configuration folder. */
export const FOLDER = '/etc/rabbitmq';
export const CONF = `${FOLDER}/rabbitmq.conf`;
/** The old format, with Erlang terms. The broker prefers it. */
export const OLD_CONF = `${FOLDER}/rabbitmq.config`;
/** Erlang terms, for settings that rabbitmq.conf doesn't have. */
export const ADVANCED = `${FOLDER}/advanced.config`;
export const ENV = `${FOLDER}/rabbitmq-env.conf`;
export const TLS = `${FOLDER}/tls`;
export const INTER_NODE = `${FOLDER}/inter_node_tls.config`;
/** Drop-in files: read after rabbitmq.conf, in the order of their names, and override it. */
export const DROP_INS = `${FOLDER}/conf.d`;
/** Our drop-in file, for defaults that the inventory does not set. An operator's rabbitmq.conf is not touched. */
export const PARTITIONS = `${DROP_INS}/50-ts-play-partitions.conf`;
/** Our drop-in file for `rabbit_failover: fast`. */
export const FAILOVER = `${DROP_INS}/${FAILOVER_FILE}`;
/** The script of the partition watchdog before 0.3.0. */
export const REJOIN = `${FOLDER}/ts-play-rejoin.erl`;

/** Owner and group of configuration files that only the broker may read. */
export const OWNED = { owner: 'root', group: 'rabbitmq' } as const;
