import { lines, sh } from '../../../util/sh.ts';
import type { Backend } from './backend.ts';
import { type Chain, prefixOf, type Rule, rangeOf, rangeText } from './rules.ts';

const VERBS = { append: [], prepend: ['prepend'], remove: ['delete'] } as const;

/** Reads the lines that `ufw status` reads. Unlike that command, they also have the rules of a firewall that is off. */
export const ufw: Backend = {
  probe: sh`if command -v ufw >/dev/null; then
  echo '== ufw'
  grep -hE '^(ENABLED|IPV6|DEFAULT_INPUT_POLICY)=' /etc/ufw/ufw.conf /etc/default/ufw
  if iptables -S ufw-user-input >/dev/null 2>&1; then echo running; fi
  echo '== IPv4'; sed -n 's/^### tuple ### //p' /etc/ufw/user.rules || exit
  echo '== IPv6'; sed -n 's/^### tuple ### //p' /etc/ufw/user6.rules
  echo '== ufw raw'; grep -hE '^-[AI] (ufw-(before|after)-input|INPUT) ' /etc/ufw/before.rules /etc/ufw/after.rules
fi`,
  parse(section) {
    const settings = section('ufw')?.replaceAll(/["']/g, '');
    if (settings === undefined) return undefined;
    const chain = (name: string, source: string): Chain => ({
      name,
      isPermanent: true,
      sources: [source],
      interfaces: [],
      rules: rulesOf(section(name) ?? ''),
      allows: /^DEFAULT_INPUT_POLICY=ACCEPT/im.test(settings),
    });
    return {
      isRunning: /^running$/m.test(settings),
      isEnabled: /^ENABLED=yes/im.test(settings),
      chains: [chain('IPv4', '0.0.0.0/0'), ...(/^IPV6=yes/im.test(settings) ? [chain('IPv6', '::/0')] : [])],
      raw: section('ufw raw') ?? '',
    };
  },
  wordsOf: (rule) => [rule.allows ? 'allow' : 'deny', ...conditions(rule)],
  edit: (edits) => lines(...edits.map(({ how, rule }) => sh`ufw ${[...VERBS[how], ...(rule.words ?? [])]}`)),
  turn: (on) => (on ? sh`ufw --force enable` : sh`ufw disable`),
};

function conditions({ protocol, from = 'any', ports }: Rule): readonly string[] {
  return [
    ...(protocol ? ['proto', protocol] : []),
    ...['from', from, 'to', 'any'],
    ...(ports ? ['port', rangeText(ports, ':')] : []),
  ];
}

/** A line is `ACTION PROTOCOL PORTS TO SOURCE-PORTS FROM [APP SOURCE-APP] DIRECTION [comment=HEX]`. */
function rulesOf(text: string): readonly Rule[] {
  const rows = text.split('\n').map((line) => line.replace(/ comment=.*/, '').split(' '));
  return rows.flatMap((row) => {
    const [action = '', protocol, ports = '', to = '', sourcePorts, from = ''] = row;
    const direction = row.at(-1) ?? '';
    if (!direction.startsWith('in') || action.startsWith('route:')) return [];
    const app = row.length > 7 ? row[6] : undefined;
    const isConditional = direction !== 'in' || sourcePorts !== 'any' || prefixOf(to) > 0;
    const isShared =
      ports.includes(',') || rows.some((it) => app && it !== row && it[6] === app && it[5] === from);
    return ports.split(',').map((port) => {
      const rule = {
        allows: /^(allow|limit)/.test(action),
        protocol: protocol === 'any' ? undefined : protocol,
        ports: port === 'any' ? undefined : rangeOf(port),
        from,
        isConditional,
      };
      const rest = app ? ['from', from, 'to', 'any', 'app', app.replaceAll('%20', ' ')] : conditions(rule);
      return { ...rule, words: isConditional || isShared ? undefined : [...action.split('_'), ...rest] };
    });
  });
}
