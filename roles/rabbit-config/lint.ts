import type { Finding, LintUse } from '../../lib/index.ts';
import { hasFastFailover } from '../domain/settings/failover.ts';
import { partitionHandlingOf, type Vars } from '../domain/settings/rabbitmq/config.ts';
import { MIN_FOR_PAUSE } from './partitions.ts';

const OLD = ['tlsv1.1', 'tlsv1', 'sslv3'];

export function lintConfig(uses: readonly LintUse<Vars>[]): readonly Finding[] {
  return [...oldTls(uses), ...uses.flatMap(leftOut)];
}

/** Finds a partition handling with which a broker goes on confirming after the majority has left it out. */
function leftOut({ hosts, at }: LintUse<Vars>): readonly Finding[] {
  const [first] = hosts;
  if (first === undefined || hosts.length < MIN_FOR_PAUSE) return [];
  const handling = partitionHandlingOf(first);
  const isKept =
    handling === undefined &&
    first.vars.rabbit_config_partition_handling === 'keep' &&
    !hasFastFailover(first);
  if (!isKept && handling?.value !== 'autoheal') return [];
  const variable = handling?.variable ?? 'rabbit_config_partition_handling';
  return [
    {
      ...at(first.name, variable),
      hosts: hosts.map(({ name }) => name),
      severity: isKept ? 'hint' : 'warning',
      rule: 'left-out-unguarded',
      what: `with partition handling ${handling?.value ?? 'keep'}, a broker that was cut off can keep confirming messages`,
      why: 'after a freeze or a network partition it restarts to rejoin the cluster, which discards these messages',
      next: `remove the value from ${variable}: site.ts then sets pause_minority and installs the watchdog`,
    },
  ];
}

/** Finds old TLS versions in free settings. `rabbit_config_tls_versions` does not accept them. */
function oldTls(uses: readonly LintUse<Vars>[]): readonly Finding[] {
  return uses.flatMap((use) =>
    use.hosts.flatMap(({ name, vars }): readonly Finding[] => {
      const old = Object.entries(vars.rabbit_config_settings).filter(
        ([key, value]) => /ssl(_options)?\.versions\./.test(key) && OLD.includes(value),
      );
      if (old.length === 0) return [];
      return [
        {
          ...use.at(name, 'rabbit_config_settings'),
          severity: 'warning',
          rule: 'tls-version-old',
          what: `old TLS versions are enabled: ${old.map(([key, value]) => `${key} = ${value}`).join(', ')}`,
          why: 'TLS 1.1 and older have known weaknesses, and current clients and libraries reject them',
          next: 'use only tlsv1.2 and tlsv1.3',
        },
      ];
    }),
  );
}
