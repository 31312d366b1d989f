import { lines, type Script, sh } from '../../../util/sh.ts';
import type { Backend } from './backend.ts';
import {
  type Chain,
  type Edit,
  partsOf,
  prefixOf,
  type Rule,
  rangeOf,
  rangeText,
  type Traffic,
} from './rules.ts';

/** Reads the lines that `ufw status` reads. Unlike that command, they also have the rules of a firewall that is off. */
export const ufw: Backend = {
  probe: sh`if command -v ufw >/dev/null; then
  echo '== ufw'
  grep -hE '^(ENABLED|IPV6|DEFAULT_(IN|OUT)PUT_POLICY)=' /etc/ufw/ufw.conf /etc/default/ufw
  if iptables -S ufw-user-input >/dev/null 2>&1; then echo running; fi
  echo '== IPv4'; sed -n 's/^### tuple ### //p' /etc/ufw/user.rules || exit
  echo '== IPv6'; sed -n 's/^### tuple ### //p' /etc/ufw/user6.rules
  echo '== ufw raw'; grep -hE '^-[AI] (ufw-(before|after)-input|INPUT) ' /etc/ufw/before.rules /etc/ufw/after.rules
  echo '== applications'; grep -shE '^(\[|ports)' /etc/ufw/applications.d/*
  echo '== services'; grep -so '^[^#][^#]*' /etc/services
fi`,
  parse(section) {
    const settings = section('ufw')?.replaceAll(/["']/g, '');
    if (settings === undefined) return undefined;
    const chains = (name: string, source: string) =>
      [false, true].map(
        (isOutgoing): Chain => ({
          name,
          isPermanent: true,
          isOutgoing,
          sources: [source],
          interfaces: [],
          rules: rulesOf(section(name) ?? '', isOutgoing),
          allows: new RegExp(`^DEFAULT_${isOutgoing ? 'OUT' : 'IN'}PUT_POLICY=ACCEPT`, 'im').test(settings),
        }),
      );
    return {
      isRunning: /^running$/m.test(settings),
      isEnabled: /^ENABLED=yes/im.test(settings),
      chains: [
        ...chains('IPv4', '0.0.0.0/0'),
        ...(/^IPV6=yes/im.test(settings) ? chains('IPv6', '::/0') : []),
      ],
      raw: section('ufw raw') ?? '',
      trafficOf: (name) =>
        application(section('applications') ?? '', name) ?? wellKnown(section('services') ?? '', name),
    };
  },
  wordsOf: (rule, { isOutgoing = false }) => wordsOf([rule.allows ? 'allow' : 'deny'], rule, isOutgoing),
  // The parts of an application have the same command, and so have the policies of both IP versions.
  edit: (edits) => lines(...commands(forBothVersions(edits) ?? edits)),
  test(edits) {
    const first = edits.filter(({ how }) => how === 'prepend').map(({ chain }) => chain.name);
    if (edits.some(({ rule }) => rule.service) || new Set(first).size < first.length) return undefined;
    return lines(sh`:`, ...edits.map((edit) => sh`${isStored(edit)} || exit 1`));
  },
  turn: (on) => (on ? sh`ufw --force enable` : sh`ufw disable`),
};

function commands(edits: readonly Edit[]): readonly Script[] {
  return [...new Map(edits.map(command).map((each) => [String(each), each])).values()];
}

/** The edits with `any` for all addresses, if they add the same rules to both IP versions. That halves the commands. */
function forBothVersions(edits: readonly Edit[]): readonly Edit[] | undefined {
  if (!edits.every(({ how, rule, chain }) => how === 'append' && rule.from === chain.sources[0]))
    return undefined;
  const [v4, v6] = ['IPv4', 'IPv6'].map((name) =>
    edits
      .filter(({ chain }) => chain.name === name)
      .map((edit) => {
        const words = edit.rule.words?.map((word) => (word === edit.rule.from ? 'any' : word));
        return { ...edit, rule: { ...edit.rule, words } };
      }),
  );
  return v4 && v6 && commands(v4).join('\n') === commands(v6).join('\n') ? v4 : undefined;
}

/** Succeeds if the file of the chain has the result of the edit. For the line of a rule, see {@link rulesOf}. */
function isStored({ how, rule, chain }: Edit): Script {
  const { allows, protocol = 'any', ports, from = '', comment } = rule;
  const file = `/etc/ufw/user${chain.name === 'IPv6' ? 6 : ''}.rules`;
  const [own, peer] = [chain.sources[0], from.replace(/(?<=\.\d+)\/32$|\/128$/, '')];
  const ends = chain.isOutgoing ? `${peer} any ${own} out` : `${own} any ${peer} in`;
  const traffic = `${protocol} ${ports ? rangeText(ports, ':') : 'any'} ${ends}`;
  if (how === 'remove')
    return sh`! grep -qE ${`^### tuple ### (${allows ? 'allow|limit' : 'deny|reject'})[^ ]* ${traffic}( |$)`} ${file}`;
  const note = comment ? ` comment=${Buffer.from(comment).toString('hex')}` : '';
  const line = `### tuple ### ${allows ? 'allow' : 'deny'} ${traffic}${note}`;
  return how === 'append'
    ? sh`grep -qFx ${line} ${file}`
    : sh`[ "$(grep -m 1 '^### tuple ' ${file})" = ${line} ]`;
}

/** A rule that is added again keeps its position, and gets the new comment. */
function command({ how, rule, chain }: Edit): Script {
  const { allows, words = [], comment } = rule;
  if (how === 'policy')
    return sh`ufw default ${allows ? 'allow' : 'deny'} ${chain.isOutgoing ? 'outgoing' : 'incoming'}`;
  if (how === 'remove') return sh`ufw delete ${words}`;
  return sh`ufw ${[...(how === 'prepend' ? [how] : []), ...words, ...(comment ? ['comment', comment] : [])]}`;
}

/** @param action as in `allow`, and then how it logs */
function wordsOf(action: readonly string[], traffic: Traffic, isOutgoing: boolean): readonly string[] {
  const { protocol, from = 'any', ports, service } = traffic;
  return [
    ...action.toSpliced(1, 0, ...(isOutgoing ? ['out'] : [])),
    ...(protocol && !service ? ['proto', protocol] : []),
    ...(isOutgoing ? ['from', 'any', 'to', from] : ['from', from, 'to', 'any']),
    ...(service ? ['app', service.name] : ports ? ['port', rangeText(ports, ':')] : []),
  ];
}

/** From `80,443` and `tcp`. */
function listed(ports = '', protocol = 'any'): readonly Traffic[] {
  return ports.split(',').map((port) => ({
    protocol: protocol === 'any' ? undefined : protocol,
    ports: port === 'any' ? undefined : rangeOf(port),
  }));
}

/** A profile has lines such as `[Samba]` and `ports=137,138/udp|139,445/tcp`. */
function application(profiles: string, name: string): readonly Traffic[] | undefined {
  const ports = [...profiles.matchAll(/^\[(.*)\]\s*ports *= *(\S+)/gm)].find(
    ([, each]) => each === name,
  )?.[2];
  const parts = ports?.split('|').flatMap((part) => listed(...part.split('/')));
  return parts && partsOf({ service: { name, parts } });
}

/** A line is `NAME PORT/PROTOCOL ALIAS…`. */
function wellKnown(services: string, name: string): readonly Traffic[] {
  return services.split('\n').flatMap((line) => {
    const [first, port = '', ...aliases] = line.trim().split(/\s+/);
    return /\/(tcp|udp)$/.test(port) && [first, ...aliases].includes(name) ? listed(...port.split('/')) : [];
  });
}

/** A line is `ACTION PROTOCOL PORTS TO SOURCE-PORTS FROM [APP SOURCE-APP] DIRECTION [comment=HEX]`. */
function rulesOf(text: string, isOutgoing: boolean): readonly Rule[] {
  const way = isOutgoing ? 'out' : 'in';
  const rows = text.split('\n').flatMap((line) => {
    const [fields = '', hex] = line.split(' comment=');
    const row = fields.split(' ');
    const [action = '', protocol, ports, to = '', sourcePorts, from = ''] = row;
    const direction = row.at(-1) ?? '';
    if (!direction.startsWith(way) || action.startsWith('route:')) return [];
    const [own, peer] = isOutgoing ? [from, to] : [to, from];
    const rule = {
      allows: /^(allow|limit)/.test(action),
      from: peer,
      isConditional: direction !== way || sourcePorts !== 'any' || prefixOf(own) > 0,
      comment: hex && Buffer.from(hex, 'hex').toString(),
    };
    const app = row.length > 7 && row[6] !== '-' ? row[6]?.replaceAll('%20', ' ') : undefined;
    return [{ action, rule, app, parts: listed(ports, protocol) }];
  });
  return rows.flatMap(({ action, rule, app, parts }) => {
    const all = rows.filter((row) => row.app === app && row.rule.from === rule.from);
    const service = app === undefined ? undefined : { name: app, parts: all.flatMap((row) => row.parts) };
    const isFixed = rule.isConditional || (parts.length > 1 && !service);
    return parts.map((part) => {
      const one = { ...rule, ...part, service };
      return { ...one, words: isFixed ? undefined : wordsOf(action.split('_'), one, isOutgoing) };
    });
  });
}
