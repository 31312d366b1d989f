import { lines, sh } from '../../../util/sh.ts';
import type { Backend } from './backend.ts';
import { attribute, richRules, trafficIn } from './rich-rule.ts';
import {
  byPriority,
  type Chain,
  type Edit,
  familyOf,
  partsOf,
  protocolOf,
  type Rule,
  rangeOf,
  rangeText,
  type Service,
  type Traffic,
} from './rules.ts';

/** Changes the running and the permanent rules separately: a reload would drop the running rules of others. */
export const firewalld: Backend = {
  probe: sh`if command -v firewall-cmd >/dev/null; then
  echo '== firewalld'
  systemctl is-enabled firewalld
  grep '^DefaultZone=' /etc/firewalld/firewalld.conf
  if systemctl is-active -q firewalld; then
    echo '== running'; firewall-cmd --list-all-zones || exit
    echo '== permanent'; firewall-cmd --permanent --list-all-zones || exit
  else echo '== permanent'; firewall-offline-cmd --list-all-zones || exit; fi
  for folder in /usr/lib /etc; do
    echo "== $folder"
    if cd "$folder/firewalld/services"; then grep -soHE '<(port|protocol|include) [^>]*>' -- *.xml; fi
  done
  echo '== firewalld raw'; grep -s INPUT /etc/firewalld/direct.xml
fi`,
  parse(section) {
    const settings = section('firewalld');
    if (settings === undefined) return undefined;
    const services = servicesIn([section('/etc') ?? '', section('/usr/lib') ?? '']);
    const zones = (name: string) =>
      (section(name)?.match(/^\S.*(\n[ \t].*)+/gm) ?? []).map((text) =>
        zoneOf(text, name === 'permanent', services),
      );
    return {
      isRunning: section('running') !== undefined,
      isEnabled: /^enabled$/m.test(settings),
      chains: [...zones('running'), ...zones('permanent')],
      defaultZone: /^DefaultZone=(\S+)/m.exec(settings)?.[1] ?? 'public',
      raw: section('firewalld raw') ?? '',
      trafficOf: (name) => partsOf({ service: services(name) }),
    };
  },
  wordsOf({ allows, protocol = '', ports, service, from, priority }) {
    if (allows && !from && !priority) {
      if (service) return ['service', service.name];
      return ports ? ['port', `${rangeText(ports)}/${protocol}`] : ['protocol', protocol];
    }
    const what = ports
      ? `port port="${rangeText(ports)}" protocol="${protocol}"`
      : protocol && `protocol value="${protocol}"`;
    const parts = [
      priority && `priority="${priority}"`,
      from && `family="${familyOf(from)}" source address="${from}"`,
      service ? `service name="${service.name}"` : what,
    ];
    return ['rich-rule', `rule ${parts.filter(Boolean).join(' ')} ${allows ? 'accept' : 'reject'}`];
  },
  edit(edits, isRunning) {
    const calls = callsFor(edits, isRunning, (how, kind) =>
      how === 'remove'
        ? `remove-${kind}${kind === 'service' && !isRunning ? '-from-zone' : ''}`
        : `add-${kind}`,
    );
    return lines(...calls.map(({ start, options }) => sh`${[...start, ...options]}`));
  },
  test: (edits, isRunning) =>
    lines(
      sh`:`,
      ...callsFor(edits, isRunning, (_, kind) => `query-${kind}`).map(
        ({ start, options, isRemoval }) =>
          sh`[ "$(${[...start, ...options]} | grep -c ${isRemoval ? 'no$' : 'yes$'})" = ${options.size} ] || exit 1`,
      ),
    ),
  turn: (on) => sh`systemctl ${on ? 'enable' : 'disable'} --now firewalld`,
};

/** A call takes a third of a second, and accepts many options of one kind. */
function callsFor(
  edits: readonly Edit[],
  isRunning: boolean,
  optionOf: (how: Edit['how'], kind: string) => string,
) {
  const calls = new Map<string, { start: readonly string[]; options: Set<string>; isRemoval: boolean }>();
  for (const { how, rule, chain } of edits) {
    const [kind = '', value] = rule.words ?? [];
    const program = isRunning
      ? ['firewall-cmd', ...(chain.isPermanent ? ['--permanent'] : [])]
      : ['firewall-offline-cmd'];
    const [start, isRemoval] = [[...program, `--zone=${chain.name}`], how === 'remove'];
    const call = calls.getOrInsert([...start, kind, isRemoval].join(' '), {
      start,
      options: new Set(),
      isRemoval,
    });
    call.options.add(`--${optionOf(how, kind)}=${value}`);
  }
  return [...calls.values()];
}

type Services = (name: string) => Service;

/** @param folders the elements of their files; the first folder that has a service defines it */
function servicesIn(folders: readonly string[]): Services {
  const rows = folders.map((text) => text.replaceAll("'", '"').split('\n'));
  const read = (name: string, outer: readonly string[]): readonly Traffic[] => {
    const own = rows
      .map((all) => all.filter((row) => row.startsWith(`${name}.xml:`)))
      .find(({ length }) => length > 0);
    return (outer.includes(name) ? [] : (own ?? [])).flatMap((row) => {
      const included = attribute(row, 'service');
      return included ? read(included, [...outer, name]) : [trafficIn(row)];
    });
  };
  return (name) => ({ name, parts: read(name, []) });
}

function zoneOf(text: string, isPermanent: boolean, services: Services): Chain {
  const list = (name: string) => new RegExp(`^ +${name}:(.*)`, 'm').exec(text)?.[1]?.match(/\S+/g) ?? [];
  const rich = text.match(/(?<=^\s+)rule .*\S/gm) ?? [];
  const rules: Rule[] = [
    ...rich.flatMap((rule) => richRules(rule, services)),
    ...list('services').flatMap((name) =>
      partsOf({ allows: true, words: ['service', name], service: services(name) }),
    ),
    ...list('protocols').map((name) => ({
      allows: true,
      protocol: protocolOf(name),
      words: ['protocol', name],
    })),
    ...list('ports').map((word) => {
      const [port = '', protocol] = word.split('/');
      return { allows: true, protocol, ports: rangeOf(port), words: ['port', word] };
    }),
  ];
  return {
    name: text.replace(/\s.*/s, ''),
    isPermanent,
    sources: list('sources'),
    interfaces: list('interfaces'),
    rules: byPriority(rules),
    richRules: rich,
    allows: list('target')[0] === 'ACCEPT',
  };
}
