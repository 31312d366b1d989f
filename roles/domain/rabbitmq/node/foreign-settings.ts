// Settings in the broker's files that ts-play did not write. They override those that it manages, at the next restart.
import { defineFact, type HostView, type Reply, sh } from '../../../../lib/index.ts';
import { hasFastFailover } from '../../settings/failover.ts';
import { keepsConf, keepsPartitionHandling } from '../../settings/rabbitmq/config.ts';
import { setConfigFiles } from './config-files.ts';

/** A key of rabbitmq.conf in one of the broker's files. */
export interface FileSetting {
  readonly path: string;
  readonly key: string;
  /** `own`: ts-play wrote the file. `main`: it is a rabbitmq.conf of others. */
  readonly origin: 'own' | 'main' | 'other';
}

/** The keys for those names in Erlang terms and arguments that only one application has. */
const TERMS: Readonly<Record<string, string>> = {
  cluster_partition_handling: 'cluster_partition_handling',
  net_ticktime: 'net_ticktime',
  disk_free_limit: 'disk_free_limit',
  default_queue_type: 'default_queue_type',
  inet_dist_use_interface: 'distribution.listener.interface',
};

/** It reads no values, because some are passwords. */
export const askFileSettings = defineFact<readonly FileSetting[]>({
  name: "keys in the broker's files",
  script: sh`${setConfigFiles}
begin() {
  [ -f "$1" ] || return 1
  first=
  read -r first <"$1" || :
  case $1:$first in */50-ts-play-*.conf:'# Managed by ts-play'* | "$c:# Written by ts-play"* | "$a:%% "*' by ts-play'*) o=own ;; "$c":*) o=main ;; *) o=other ;; esac
  echo "file $o $1"
}
has_term() { grep -E "^([^#%]*[^#%a-z_])?($1)([^a-z_]|\$)" "$f" | grep -qv ' # ts-play'; }
for f in "$c" $d; do
  if begin "$f"; then sed -nE 's/^[[:space:]]*([^#=[:space:]]+)[[:space:]]*=.*/key \1/p' "$f"; echo; fi
done
for f in "$a" "\${RABBITMQ_CONF_ENV_FILE:-$broker_prefix/etc/rabbitmq/rabbitmq-env.conf}"; do
  if begin "$f" && has_term ${Object.keys(TERMS).join('|')}; then
    for term in ${Object.keys(TERMS)}; do
      if has_term "$term"; then echo "term $term"; fi
    done
  fi
done`,
  parse,
});

function parse({ stdout }: Reply): readonly FileSetting[] {
  return stdout.split(/^file /m).flatMap((section) => {
    const [, origin, path = ''] = /^(own|main|other) (.+)/.exec(section) ?? [];
    if (origin !== 'own' && origin !== 'main' && origin !== 'other') return [];
    return [...section.matchAll(/^(key|term) (.+)$/gm)].map(([, kind, name = '']) => ({
      path,
      origin,
      key: (kind === 'term' && TERMS[name]) || name,
    }));
  });
}

/** The keys that set the same thing: the items of a list, the kinds of a limit, or two names of an address. */
function subjectOf(key: string): string {
  return key
    .replace(/^(disk_free_limit|vm_memory_high_watermark|cluster_partition_handling)\..*/, '$1')
    .replace(/^((\w+\.)?listeners\.(tcp|ssl))\..*/, '$1')
    .replace(/^management\.listener\./, 'management.tcp.')
    .replace(/\.\d+$/, '');
}

/**
 * One clause for each file of others that sets a managed key.
 * @param written the keys that ts-play writes to rabbitmq.conf
 */
export function foreignSettings(
  host: HostView,
  found: readonly FileSetting[],
  written: readonly string[],
): readonly string[] {
  const managed = new Set([
    ...written.map(subjectOf),
    ...(keepsPartitionHandling(host) ? [] : ['cluster_partition_handling']),
    ...(hasFastFailover(host) ? ['net_ticktime'] : []),
  ]);
  const foreign = found.filter(
    ({ origin, key }) =>
      (origin === 'other' || (origin === 'main' && keepsConf(host))) && managed.has(subjectOf(key)),
  );
  return [...Map.groupBy(foreign, ({ path }) => path)].map(
    ([path, settings]) =>
      `${path} on ${host.name} sets ${[...new Set(settings.map(({ key }) => key))].join(', ')}, which ts-play manages`,
  );
}

export const REMOVE_FOREIGN_SETTING =
  'remove the setting from that file. To keep its value, set it in rabbit_config_settings, or in its own variable';
