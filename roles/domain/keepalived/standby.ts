import { setTimeout as sleep } from 'node:timers/promises';
import { defineFact, type HostView, type StepContext, sh } from '../../../lib/index.ts';
import { fieldsOf } from '../fields.ts';
import { isDrained } from '../markers/drained.ts';
import { managesKeepalived } from '../settings/keepalived.ts';
import { virtualAddresses } from './instances.ts';

/** What a host shows about its Keepalived. */
interface Keepalived {
  /** The state of each process, as in `S`. */
  readonly processes: readonly string[];
  /** Whether the last state that an instance has logged since the start is FAULT. */
  readonly isFaulty: boolean;
  /** Whether the check script of keepalived-build fails. */
  readonly checkFails: boolean;
  readonly isDrained: boolean;
  /** The addresses in keepalived.conf. */
  readonly configured: readonly string[];
}

const askKeepalived = defineFact<Keepalived>({
  name: 'readiness of Keepalived',
  fresh: true,
  script: sh`grep -hs '^[0-9]* (keepalived) ' /proc/[0-9]*/stat
id=$(systemctl show -p InvocationID --value keepalived 2>/dev/null)
[ -z "$id" ] || journalctl -q -o cat -n 500 "_SYSTEMD_INVOCATION_ID=$id" 2>/dev/null | grep -i 'entering [a-z]* state'
timeout 3 /etc/keepalived/check_haproxy haproxy >/dev/null 2>&1 || echo check=fails
if ${isDrained}; then echo drained=yes; fi
sed -n 's/^ *\([0-9][0-9.]*\).*/address \1/p' /etc/keepalived/keepalived.conf 2>/dev/null`,
  parse({ stdout }) {
    const all = (pattern: RegExp) => [...stdout.matchAll(pattern)].map(([, first = '']) => first);
    const logged = [...stdout.matchAll(/\((\S+)\):? entering (\w+) state/gi)];
    const states = new Map(logged.map(([, instance, state]) => [instance, state]));
    return {
      processes: all(/^\d+ \(keepalived\) ([^Z])/gm),
      isFaulty: [...states.values()].includes('FAULT'),
      checkFails: fieldsOf(stdout).has('check'),
      isDrained: fieldsOf(stdout).has('drained'),
      configured: all(/^address (.*)$/gm),
    };
  },
});

/** Keepalived leaves FAULT some checks after HAProxy has started. Seconds. */
const RECOVERY = 6;

/** Why a proxy's Keepalived can't take or keep its virtual addresses, by host. Proxies that can are missing. */
export async function keepalivedFaults(
  context: Pick<StepContext<unknown>, 'query'>,
  proxies: readonly HostView[],
): Promise<ReadonlyMap<string, string>> {
  return new Map([...(await keepalivedProblems(context, proxies))].map(([host, { text }]) => [host, text]));
}

interface Fault {
  readonly text: string;
  readonly next: string;
}

/** Like {@link keepalivedFaults}, with the next step for each fault. */
export async function keepalivedProblems(
  { query }: Pick<StepContext<unknown>, 'query'>,
  proxies: readonly HostView[],
): Promise<ReadonlyMap<string, Fault>> {
  const hosts = proxies.filter((proxy) => virtualAddresses([proxy]).length > 0);
  let answers = await query(hosts, askKeepalived);
  for (let waited = 0; waited < RECOVERY && answers.values().some(isRecovering); waited += 1) {
    await sleep(1000);
    answers = await query(hosts, askKeepalived);
  }
  return new Map(
    hosts.flatMap((host) => {
      const answer = answers.get(host.name);
      const fault = answer && faultOf(host, answer);
      return fault
        ? [[host.name, { ...fault, text: `Keepalived of ${host.name} ${fault.text}` }] as const]
        : [];
    }),
  );
}

function isRecovering({ processes, isFaulty, checkFails }: Keepalived): boolean {
  return processes.length > 0 && isFaulty && !checkFails;
}

function faultOf(
  host: HostView,
  { processes, isFaulty, checkFails, configured, isDrained }: Keepalived,
): Fault | undefined {
  const undrain = `run ts-play undrain.ts --node ${host.name}`;
  const next = managesKeepalived(host)
    ? 'run ts-play site.ts --role keepalived-build'
    : `on ${host.name}, run: systemctl start keepalived`;
  if (processes.length === 0)
    return isDrained ? { text: `is drained: ${undrain}`, next: undrain } : { text: 'does not run', next };
  if (processes.includes('T'))
    return { text: 'is frozen', next: `on ${host.name}, run: systemctl kill -s CONT keepalived` };
  if (managesKeepalived(host)) {
    if (checkFails) return { text: 'has a failing check of HAProxy', next: `${next} --role haproxy-build` };
    const missing = virtualAddresses([host]).filter((vip) => !configured.includes(vip));
    if (missing.length > 0) return { text: `does not have ${missing.join(', ')} in its configuration`, next };
  }
  const journal = 'see journalctl -u keepalived';
  return isFaulty ? { text: `is in the state FAULT: ${journal}`, next: journal } : undefined;
}
