import { dirname } from 'node:path';
import { atomicWrite, defineTask, lines, sh } from '../../../lib/index.ts';
import { askPrivatePorts, type PrivatePorts } from '../rabbitmq/network/private-ports.ts';
import { EPMD_DROP_IN } from '../rabbitmq/node/process.ts';

/** The address of the socket unit from which Debian starts epmd. Undefined stands for all addresses. */
export const epmdSocket = defineTask<{ readonly address: string | undefined }, PrivatePorts | undefined>({
  name: 'rabbit-epmd-address',
  title: () => 'listen address of epmd',
  fact: () => askPrivatePorts,
  diff(ports, { address }) {
    const change = (from = 'all') => [{ what: 'address', from, to: address ?? 'all' }];
    if (ports === undefined) return address === undefined ? [] : change();
    if (address === undefined || ports.recorded !== address) return change(ports.recorded);
    return ports.hasEpmdUnit && isElsewhere(ports, address) ? change(ports.epmd.join(', ')) : [];
  },
  // The drop-in is removed last, so that the next run finishes an interrupted removal.
  apply: ({ address }) =>
    lines(
      sh`umask 022; mkdir -p ${dirname(EPMD_DROP_IN)}`,
      atomicWrite(EPMD_DROP_IN, dropIn(address), { mode: '0644' }),
      sh`systemctl daemon-reload
if systemctl is-active -q epmd.socket; then
  nodes() { timeout 5 epmd -names | grep '^name ' | grep -vc rabbitmqcli || :; }
  before=$(nodes) n=0
  ( trap '' HUP INT TERM
    systemctl stop --job-mode=ignore-dependencies epmd.socket epmd.service
    systemctl start epmd.socket || { rm -f ${EPMD_DROP_IN}; systemctl daemon-reload; systemctl start epmd.socket; exit 1; } )
  # A running broker keeps its connections, and registers again within seconds, or a minute before Erlang 24.
  while [ "$(nodes)" -lt "$before" ] && [ $((n += 1)) -lt 70 ]; do sleep 1; done
fi`,
      address === undefined && sh`rm ${EPMD_DROP_IN}; systemctl daemon-reload`,
    ),
});

/** Whether epmd runs, and has no socket on this address. */
export function isElsewhere({ epmd }: PrivatePorts, address: string): boolean {
  return epmd.length > 0 && !epmd.includes(address);
}

/** With FreeBind, the socket opens before the network is up. */
function dropIn(address: string | undefined): string {
  const head = '# Written by ts-play.\n[Socket]\n';
  return address
    ? `${head}ListenStream=\nListenStream=${address}:4369\nListenStream=127.0.0.1:4369\nFreeBind=true\n`
    : head;
}
