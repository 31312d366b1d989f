import {
  defineFact,
  defineHandoff,
  defineTask,
  type Script,
  sh,
  type TaskType,
} from '../../../../lib/index.ts';
import { askServers, parseServers } from '../facts/servers.ts';
import { BACKEND, isServiceBackend, OWN_BACKENDS, serverName } from '../names.ts';
import { parseStat } from '../parse.ts';
import { CONFIG } from '../paths.ts';
import { answerOf, askFunction } from '../socket.ts';

/** The group whose hosts the role `haproxySwitch` writes to haproxy.cfg. Without it, the role does nothing. */
export const switchedTo = defineHandoff<string | undefined>({
  name: 'group of the backends',
  from: 'blue-green.ts',
  scope: 'run',
});

/** What the running HAProxy does with new clients. */
export interface Admission {
  /** Whether those of any protocol wait. */
  readonly held: boolean;
  /** Only set while those of another one don't. */
  readonly isPartial?: true;
  /** The servers that get them, sorted. */
  readonly servers: readonly string[];
}

export const askAdmission = defineFact<Admission>({
  name: 'whether HAProxy admits clients',
  script: sh`${askServers(BACKEND)} || exit
ask show stat -1 1 -1`,
  parse(reply) {
    const [servers = '', stats = ''] = answerOf(reply).split(/^(?=# pxname)/m);
    const rows = parseStat(stats);
    if (!rows.some(({ pxname }) => pxname === BACKEND)) throw new Error(`HAProxy has no frontend ${BACKEND}`);
    const limits = rows
      .filter(({ pxname = '' }) => pxname === BACKEND || isServiceBackend(pxname))
      .map(({ slim }) => Number(slim));
    const held = limits.includes(0);
    const ready = parseServers({ ...reply, stdout: servers }).filter(({ state }) => state === 'ready');
    const isPartial = held && limits.some((limit) => limit !== 0);
    return { held, ...(isPartial && { isPartial }), servers: ready.map(({ name }) => name).sort() };
  },
});

/** Prints the names of our sections in the running HAProxy. Needs {@link askFunction}. */
export const runningBackends: Script = sh`ask show stat -1 1 -1 | sed -nE 's/^('${OWN_BACKENDS}'),FRONTEND,.*/\1/p'`;

export const clientsHeldType: TaskType<Record<never, never>, Admission> = {
  name: 'haproxy-clients-held',
  title: () => 'new clients wait',
  fact: () => askAdmission,
  diff: ({ held, isPartial }) => (held && !isPartial ? [] : [{ what: 'connection limit', to: '0' }]),
  apply: () => sh`${askFunction}
for each in $( ${runningBackends} ); do tell set maxconn frontend "$each" 0 || exit; done`,
};

/** New connections wait in the kernel's queue. The servers stay up, so Keepalived keeps the virtual address. */
export const clientsHeld = defineTask(clientsHeldType);

/** Each with a space after it. If no server is ready, any will do. */
function wanted(hosts: readonly string[] | undefined, running: readonly string[]): readonly string[] {
  const names = hosts?.map(serverName) ?? running;
  return names.length === 0 ? [''] : names.map((name) => `${name} `);
}

/** Reloads HAProxy if it holds clients, or does not use these hosts. The new worker takes over the connections that wait. */
export const clientsAdmitted = defineTask<{ readonly hosts?: readonly string[] }, Admission>({
  name: 'haproxy-clients-admitted',
  title: () => 'clients are let in',
  fact: () => askAdmission,
  diff({ held, servers }, { hosts }, pending) {
    const [from, to] = [servers, hosts?.map(serverName).sort() ?? servers].map((names) => names.join(' '));
    if (from !== to) return [{ what: 'servers', from, to }];
    return held || pending.some(({ type }) => type === clientsHeldType.name)
      ? [{ what: 'connection limit', from: '0' }]
      : [];
  },
  // Not `set maxconn`: HAProxy 2.6.12 deadlocks if that raises the limit while connections wait.
  apply: ({ hosts }, _changes, { servers }) => sh`${askFunction}
if ! grep -qF ${wanted(hosts, servers).flatMap((name) => ['-e', ` server ${name}`])} ${CONFIG}; then
  echo ${`${CONFIG} names another cluster, so clients still wait`} >&2
  exit 1
fi
worker() { ask show info 2>/dev/null | sed -n 's/^Pid: //p' || :; }
before=$(worker) tries=0
systemctl reload haproxy.service </dev/null
while now=$(worker); [ -z "$now" ] || [ "$now" = "$before" ]; do
  tries=$((tries + 1))
  if [ "$tries" -ge 300 ]; then echo 'HAProxy has not reloaded, so clients still wait: see journalctl -u haproxy' >&2; exit 1; fi
  sleep 0.1 2>/dev/null || sleep 1
done`,
});
