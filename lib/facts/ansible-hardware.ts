import { type Facts, type Output, present, valuesOf } from './output.ts';

/** Ansible's names for the answers of `systemd-detect-virt`, where they differ. */
const VIRTUALIZATIONS: Readonly<Record<string, string>> = {
  amazon: 'kvm',
  'container-other': 'container',
  google: 'kvm',
  microsoft: 'VirtualPC',
  oracle: 'virtualbox',
  qemu: 'kvm',
  'systemd-nspawn': 'container',
  vmware: 'VMware',
};

/** Processors, memory, disks and the machine. */
export function hardwareFacts(output: Output): Facts {
  const dmi = (name: string) => output.file(`/sys/class/dmi/id/${name}`)[0]?.trim() ?? 'NA';
  const [type, role] = virtualization(output);
  return {
    ...processors(output),
    ...memory(output),
    mounts: mounts(output),
    product_name: dmi('product_name'),
    system_vendor: dmi('sys_vendor'),
    virtualization_type: type,
    virtualization_role: role,
  };
}

function virtualization({ typed: { virtualisation = 'none' }, part }: Output): readonly string[] {
  if (virtualisation !== 'none') return [VIRTUALIZATIONS[virtualisation] ?? virtualisation, 'guest'];
  return part('paths').includes('/sys/module/kvm/refcnt') ? ['kvm', 'host'] : ['NA', 'NA'];
}

function processors({ typed, part }: Output): Facts {
  const values = (name: string) => valuesOf(part('processors'), name);
  const vcpus = values('processor').length || typed.cpu.count;
  const cores = Number(values('cpu cores')[0] ?? 1);
  return {
    processor_vcpus: vcpus,
    processor_count: new Set(values('physical id')).size || vcpus,
    processor_cores: cores,
    processor_threads_per_core: Math.round(Number(values('siblings')[0] ?? cores) / cores),
    processor_nproc: typed.cpu.count,
  };
}

function memory({ file }: Output): Facts {
  const lines = file('/proc/meminfo');
  const mb = (name: string) => Math.floor(Number.parseInt(valuesOf(lines, name)[0] ?? '0', 10) / 1024);
  const [total, free, swap, freeSwap] = [mb('MemTotal'), mb('MemFree'), mb('SwapTotal'), mb('SwapFree')];
  const unused = free + mb('Cached') + mb('Buffers');
  return {
    memtotal_mb: total,
    memfree_mb: free,
    swaptotal_mb: swap,
    swapfree_mb: freeSwap,
    memory_mb: {
      real: { total, used: total - free, free },
      nocache: { free: unused, used: total - unused },
      swap: { total: swap, free: freeSwap, used: swap - freeSwap, cached: mb('SwapCached') },
    },
  };
}

/** As in Ansible, only those of a device or a server, and the last one of each path. */
function mounts({ typed, file }: Output): readonly Facts[] {
  const all = file('/proc/mounts').flatMap<Facts>((line) => {
    const [device = '', mount, fstype, options] = line
      .split(' ')
      .map((word) => word.replaceAll('\\040', ' '));
    if (!/^\/|:\//.test(device)) return [];
    const disk = typed.disks.find((each) => each.device === device);
    return present({
      mount,
      device,
      fstype,
      options,
      size_total: disk?.size,
      size_available: disk?.available,
    });
  });
  return [...new Map(all.map((each) => [each['mount'], each])).values()];
}
