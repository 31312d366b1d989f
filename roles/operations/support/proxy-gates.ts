import { defineFact, type Gate, sh } from '../../../lib/index.ts';
import { keepalivedFaults } from '../../domain/keepalived/standby.ts';
import { drainStates } from '../../domain/markers/drained.ts';
import { proxyStates } from '../../domain/rolling/brokers/proxies.ts';

const askWithoutUnit = defineFact<readonly string[]>({
  name: 'services of the proxy that were started by hand',
  script: sh`for name in haproxy keepalived; do
  if ! systemctl is-active -q "$name" && pid=$(grep -lsx "$name" /proc/[0-9]*/comm | head -n 1) && [ -n "$pid" ]; then
    # Those of a service, or in a container, are started by others.
    grep -qsE '[.]service|docker|libpod' "\${pid%comm}cgroup" || echo "$name"
  fi
done`,
  parse: ({ stdout }) => stdout.split('\n').filter(Boolean),
});

/** No proxy goes down unless it can come back, and another one can serve the clients. */
export function proxyGates(proxyGroup: string, within = 60): readonly Gate[] {
  return [
    {
      name: 'HAProxy and Keepalived come back after a reboot',
      at: ['preflight'],
      async check({ next, query }) {
        const proxies = next.filter(({ groups }) => groups.includes(proxyGroup));
        return [...(await query(proxies, askWithoutUnit))].flatMap(([host, names]) =>
          names.map((name) => `${host}: ${name} was started by hand: start it with a unit ${name}.service`),
        );
      },
    },
    {
      name: 'another proxy is ready to take over',
      // Not in the preflight: a killed run may have left a Keepalived stopped.
      at: ['before', 'between'],
      within,
      async check(context) {
        const proxies = context.group(proxyGroup);
        const others = proxies.filter(({ name }) => !context.next.some((host) => host.name === name));
        if (others.length === proxies.length || others.length === 0) return [];
        const [seen, faults] = await Promise.all([
          proxyStates(context, proxyGroup),
          keepalivedFaults(context, others),
        ]);
        const reasons = others.flatMap(({ name }) => {
          if (!seen.has(name)) return `${name} can't be reached`;
          return seen.get(name)?.haproxy ? (faults.get(name) ?? []) : `HAProxy of ${name} does not run`;
        });
        if (reasons.length < others.length) return [];
        // site.ts does not return a drained proxy to service.
        const drained = await drainStates(
          context,
          others.filter(({ name }) => seen.get(name)?.haproxy),
        );
        return others.every(({ name }) => drained.get(name))
          ? reasons
          : [...reasons, 'repair it with ts-play site.ts'];
      },
    },
  ];
}
