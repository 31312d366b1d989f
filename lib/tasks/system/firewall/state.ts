import { defineFact } from '../../../model/fact.ts';
import { sh } from '../../../util/sh.ts';
import type { Reply } from '../../../util/shell/reply.ts';
import type { Ruleset, Section } from './backend.ts';
import { firewalld } from './firewalld.ts';
import { type Chain, isInNetwork, prefixOf, rangeOf, type Traffic } from './rules.ts';
import { ufw } from './ufw.ts';
import type { FirewallWant } from './want.ts';

export const BACKENDS = { firewalld, ufw } as const;

export interface Firewall extends Ruleset {
  readonly backend: keyof typeof BACKENDS;
  /** The narrowest first. A default route has no network. */
  readonly routes: readonly { readonly network: string | undefined; readonly device: string }[];
  /** The routes are unknown. */
  readonly lacksIp: boolean;
  /** The run's own connection, as the host sees it behind address translation or a bastion. */
  readonly ssh: Traffic | undefined;
  readonly beside?: Beside | undefined;
}

/** What a task must know about the others of its step, so that their order does not matter. */
export interface Beside {
  /** Parts of its traffic for which another task wants the opposite. The narrower desired state wins. */
  readonly exceptions: readonly Traffic[];
  /** Another task opens more, so it needs a rule even if the policy denies its traffic now. */
  readonly needsRule: boolean;
}

/** sudo and su clear the environment, but an ancestor still has it. Otherwise sshd's socket has the addresses. */
const ownConnection = sh`pid=$$
while [ "\${pid:-0}" -gt 1 ]; do
  if tr '\0' '\n' <"/proc/$pid/environ" | sed -n 's/^SSH_CONNECTION=//p' | grep .; then break; fi
  if grep -q '^sshd' "/proc/$pid/comm"; then
    ss -Htnp state established | grep "pid=$pid," | while read -r _ _ own peer _; do echo "\${peer%:*} - - \${own##*:}"; done
    break
  fi
  pid=$(sed -n 's/^PPid:[[:space:]]*//p' "/proc/$pid/status")
done 2>/dev/null`;

/** The installed firewalls. */
export const firewallsFact = defineFact<readonly Firewall[]>({
  name: 'rules of the firewall',
  script: sh`[ "$(id -u)" = 0 ] || { echo 'only root may read them: set become: true' >&2; exit 1; }
${firewalld.probe}
${ufw.probe}
if command -v ip >/dev/null; then echo '== routes'; ip -o -4 route; ip -o -6 route; else echo '== no ip'; fi
echo '== ssh'; ${ownConnection}
exit 0`,
  parse,
});

function parse({ code, stdout, stderr }: Reply): readonly Firewall[] {
  if (code !== 0) throw new Error(`can't read the rules of the firewall: ${stderr || `exit code ${code}`}`);
  const parts = `${stdout}\n`.split(/^== /m);
  const section: Section = (name) =>
    parts.find((part) => part.startsWith(`${name}\n`))?.slice(name.length + 1);
  const length = (network: string | undefined) => (network === undefined ? 0 : prefixOf(network));
  const routes = [...(section('routes') ?? '').matchAll(/^(\S+) .*?\bdev (\S+)/gm)]
    .map(([, network, device = '']) => ({ network: network === 'default' ? undefined : network, device }))
    .filter(({ device }) => device !== 'lo')
    .sort((a, b) => length(b.network) - length(a.network));
  const [client = '', , , port] = (section('ssh') ?? '').split(/\s/);
  const from = client.replaceAll(/[[\]]|%.*|::ffff:(?=\d+\.)/g, '');
  // Neither program filters loopback.
  const ssh =
    port && !/^(127\.|::1$)/.test(from) ? { protocol: 'tcp', ports: rangeOf(port), from } : undefined;
  return (['firewalld', 'ufw'] as const).flatMap((backend) => {
    const ruleset = BACKENDS[backend].parse(section);
    const lacksIp = section('no ip') !== undefined;
    return ruleset ? [{ ...ruleset, backend, routes, ssh, lacksIp }] : [];
  });
}

/** The chains that decide about a sender, or a receiver. firewalld chooses a zone by the source, or else by the interface. */
export function chainsFor(
  firewall: Firewall,
  from: string | undefined,
  { zone, direction }: Pick<FirewallWant, 'zone' | 'direction'> = {},
): readonly Chain[] {
  const { backend, routes, defaultZone } = firewall;
  const chains = firewall.chains.filter(({ isOutgoing = false }) => isOutgoing === (direction === 'out'));
  const bySource = chains.filter(({ sources }) => sources.some((source) => isInNetwork(from, source)));
  if (backend === 'ufw') return from === undefined ? chains : bySource;
  const { device = '' } = routes.find(({ network }) => isInNetwork(from, network)) ?? routes.at(-1) ?? {};
  const chosen = bySource[0] ?? chains.find(({ interfaces }) => interfaces.includes(device));
  return chains.filter(({ name }) => name === (zone ?? chosen?.name ?? defaultZone));
}
