// `docker update` changes the settings of a container, but not its label with Compose's hash.
import { type ByName, type Inspected, parseConfig, type Rows } from './rows.ts';

type Limits = Readonly<Record<string, unknown>>;

interface Definition extends Limits {
  readonly restart?: string;
  readonly blkio_config?: Limits;
  readonly deploy?: {
    readonly restart_policy?: { readonly condition?: string; readonly max_attempts?: number };
    readonly resources?: { readonly limits?: Limits; readonly reservations?: Limits };
  };
}

const CONDITIONS: ByName<string> = { none: 'no', any: 'always', '': 'no' };

/** Returns a function that names the first setting of a container that differs from its service. */
export function updatedSettings(
  rows: Rows,
): (container: Inspected | undefined, service: string) => string | undefined {
  const { services = {} } = parseConfig<{ services?: ByName<Definition> }>(rows('config'));
  return (container, service) => {
    const [own, actual] = [services[service], container?.HostConfig];
    if (!own || !actual?.RestartPolicy) return undefined;
    const { restart_policy: policy, resources: { limits, reservations } = {} } = own.deploy ?? {};
    const [name = '', count = 0] = policy
      ? [policy.condition, policy.max_attempts]
      : (own.restart ?? '').split(':');
    const { Name, MaximumRetryCount } = actual.RestartPolicy;
    if ((CONDITIONS[name] ?? name) !== (Name || 'no') || Number(count) !== MaximumRetryCount)
      return 'restart policy';
    if ((own['cpuset'] ?? '') !== actual.CpusetCpus && actual.CpusetCpus) return 'cpuset';
    const numbers = {
      'memory limit': [actual.Memory, limits?.['memory'] ?? own['mem_limit']],
      'memory reservation': [actual.MemoryReservation, reservations?.['memory'] ?? own['mem_reservation']],
      'swap limit': [own['memswap_limit'] && actual.MemorySwap, own['memswap_limit']],
      'CPU limit': [(actual.NanoCpus ?? 0) / 1e9, limits?.['cpus'] ?? own['cpus']],
      cpu_shares: [actual.CpuShares, own['cpu_shares']],
      cpu_quota: [actual.CpuQuota, own['cpu_quota']],
      cpu_period: [actual.CpuPeriod, own['cpu_period']],
      'limit of processes': [actual.PidsLimit, limits?.['pids'] ?? own['pids_limit']],
      'I/O weight': [actual.BlkioWeight, own.blkio_config?.['weight']],
    };
    // Docker drops a limit that the kernel does not support, and Compose rounds a number of CPUs.
    return Object.entries(numbers).find(
      ([, [is, wanted = 0]]) => Number(is) > 0 && Math.abs(Number(is) - Number(wanted)) > 0.001,
    )?.[0];
  };
}
