/** `ts-play/postgres`: task types for PostgreSQL 13 and later. They use only the public API, and a host needs only `psql`. */

export { type PostgresDatabaseWant, postgresDatabase } from './database.ts';
export { type PostgresExtensionWant, postgresExtension } from './extension.ts';
export { type PostgresHbaWant, postgresHba } from './hba.ts';
export type { PostgresHbaRule } from './hba-rules.ts';
export type { PostgresInstance } from './instance.ts';
export { type PostgresOwnerWant, postgresOwner } from './owner.ts';
export type { PostgresPeer } from './peer.ts';
export { type PostgresPrimaryWant, postgresPrimary } from './primary.ts';
export { type PostgresPrivilegesWant, postgresPrivileges } from './privileges.ts';
export { type PostgresReplicaWant, postgresReplica } from './replica.ts';
export { type PostgresRoleWant, postgresRole } from './role.ts';
export { type PostgresQuery, postgresRows } from './rows.ts';
export { type PostgresSchemaWant, postgresSchema } from './schema.ts';
export type { PostgresServer } from './server.ts';
export { type PostgresSettingWant, postgresSetting } from './setting.ts';
export { type PostgresSqlWant, postgresSql } from './sql-task.ts';
export type { PostgresValue } from './statements.ts';
