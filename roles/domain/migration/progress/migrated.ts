/** The global parameter that names the virtual hosts whose queues were migrated. */
export const MIGRATED_PARAMETER = 'ts-play-migrated';
const FORMAT = 1;

/** Its value. */
export const migratedValue = (vhosts: readonly string[]) => ({ format: FORMAT, vhosts: vhosts.toSorted() });

/** An Erlang expression: the names of these virtual hosts. */
export const MIGRATED = `case rabbit_runtime_parameters:value_global('${MIGRATED_PARAMETER}') of not_found -> []; Migrated -> maps:get(<<"vhosts">>, rabbit_data_coercion:to_map(Migrated), []) end`;

/** The same from the global parameters of a cluster. */
export function isMigrated(
  { globalParameters }: { readonly globalParameters: readonly { name: string; value: unknown }[] },
  vhost: string,
): boolean {
  const value = globalParameters.find(({ name }) => name === MIGRATED_PARAMETER)?.value;
  const vhosts = typeof value === 'object' && value !== null && 'vhosts' in value ? value.vhosts : [];
  return Array.isArray(vhosts) && vhosts.includes(vhost);
}
