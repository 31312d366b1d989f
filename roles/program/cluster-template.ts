// What `ts-play init --template rabbitmq` writes.

import { randomBytes } from 'node:crypto';
import { isIP } from 'node:net';
import { stringify } from 'yaml';
import type { Answers, TemplateContent, TemplateMaker } from '../../lib/cli/shipped.ts';
import { isReserved, isVip } from '../domain/keepalived/addresses.ts';
import { NEWEST_TESTED } from '../domain/rabbitmq/versions/capabilities.ts';
import { knownSeries } from '../domain/rabbitmq/versions/upgrade-path.ts';
import { joinSettings } from '../domain/settings/rabbitmq/join.ts';

const GROUPS = ['brokers', 'proxies', 'spares'];
const NAME = /^\w[\w.-]*$/;

const PLAYBOOK = `// RabbitMQ behind HAProxy and Keepalived. To change the plays, copy node_modules/ts-play/playbooks/site.ts over this file.
export { default } from 'ts-play/playbooks/site';
`;

const NO_PROXIES = `proxies: # none: clients or your load balancer connect to port 5672 of the brokers; see docs/rabbitmq/proxies.md
  hosts: {}`;

export const clusterTemplate: TemplateMaker = { mistakeIn, contentOf };

interface GivenHost {
  readonly name: string;
  readonly address: string | undefined;
}

/** Parses `NAME,ADDRESS,NAME=ADDRESS`. */
function hostsIn(text = ''): readonly GivenHost[] {
  return text
    .split(/[\s,]+/)
    .filter(Boolean)
    .map((host) => {
      const [name = '', ...rest] = host.split('=');
      return { name, address: rest.length === 0 ? undefined : rest.join('=') };
    });
}

function allHosts(answers: Answers): readonly GivenHost[] {
  return GROUPS.flatMap((group) => hostsIn(answers[group]));
}

function mistakeIn(option: string, answers: Answers): string | undefined {
  const text = answers[option] ?? '';
  if (option === 'user')
    return /^\w[\w.@\\$-]*$/.test(text) ? undefined : `${JSON.stringify(text)} is not the name of a user`;
  if (option === 'install')
    return ['source', 'package'].includes(text)
      ? undefined
      : `${JSON.stringify(text)} is neither source nor package`;
  if (option === 'rabbitmq')
    return ['distribution', 'upstream', ...knownSeries()].includes(text)
      ? undefined
      : `${JSON.stringify(text)} is neither distribution nor upstream, nor one of the series ${knownSeries().join(', ')}`;
  if (option === 'names')
    return ['short', 'long'].includes(text) ? undefined : `${JSON.stringify(text)} is neither short nor long`;
  if (option === 'data')
    return new RegExp(joinSettings.vars.properties.rabbit_data_dir.pattern).test(text)
      ? undefined
      : `${JSON.stringify(text)} is not an absolute path of letters, digits, dots, hyphens and underscores`;
  if (option === 'subnet')
    return text.includes('/') &&
      new RegExp(joinSettings.vars.properties.rabbit_cluster_network.pattern).test(text)
      ? undefined
      : `${JSON.stringify(text)} is not an IPv4 subnet with a prefix from 1 to 31`;
  if (option === 'vip') {
    if (!isVip(text)) return `${JSON.stringify(text)} is not an IPv4 address with an optional prefix`;
    if (isReserved(text)) return `${text} is the network or broadcast address of its subnet`;
    return ownedVip(allHosts(answers), text);
  }
  const hosts = hostsIn(text);
  if (hosts.length === 0) return 'no host is named';
  return (
    hosts.map((host) => malformed(host) ?? contradiction(host, option, answers)).find(Boolean) ??
    ownedVip(hosts, answers['vip'])
  );
}

function ownedVip(hosts: readonly GivenHost[], vip = ''): string | undefined {
  const owner = hosts.find(({ name, address = name }) => address === vip.split('/')[0]);
  return owner && `${vip} is the address of the host ${owner.name}, but the virtual IP must be unused`;
}

function malformed({ name, address = name }: GivenHost): string | undefined {
  if ([...GROUPS, 'all', 'ungrouped'].includes(name)) return `${name} is the name of a group`;
  if (!NAME.test(name)) return `${JSON.stringify(name)} is neither a host name nor an IPv4 address`;
  if (isIP(address) !== 0 || (NAME.test(address) && !/^[\d.]+$/.test(address))) return undefined;
  return `${JSON.stringify(address)} is neither a host name nor an IP address`;
}

function contradiction({ name, address }: GivenHost, group: string, answers: Answers): string | undefined {
  const times = (each: string) => hostsIn(answers[each]).filter((host) => host.name === name).length;
  if (times(group) > 1) return `${name} is named twice`;
  if (times('spares') > 0 && times('brokers') > 0) return `${name} can't be both a broker and a spare host`;
  for (const other of allHosts(answers)) {
    if (other.name !== name && (other.address ?? other.name) === (address ?? name))
      return `${name} and ${other.name} have the same address`;
    if (other.name === name && address && other.address && other.address !== address)
      return `${name} has two addresses, ${address} and ${other.address}`;
  }
  return undefined;
}

function contentOf(answers: Answers): TemplateContent {
  const password = () => randomBytes(16).toString('hex');
  return {
    inventory: inventoryOf(answers),
    playbook: PLAYBOOK,
    passwords: {
      rabbit_admin_password: password(),
      haproxy_stats_password: password(),
      // VRRP allows eight characters.
      keepalived_auth_pass: randomBytes(6).toString('base64url'),
    },
  };
}

function inventoryOf(answers: Answers): string {
  const { user, data, names, subnet, vip = '', install, rabbitmq = 'distribution' } = answers;
  const series = knownSeries().includes(rabbitmq) ? rabbitmq : NEWEST_TESTED;
  const scalar = (text: string) => stringify(text, { version: '1.1', directives: false }).trimEnd();
  const members = (group: string) =>
    hostsIn(answers[group])
      .map(({ name }) => `\n    ${scalar(name)}:`)
      .join('');
  // Apart from the groups, so that a host keeps its address when it leaves one.
  const addresses = new Set(
    allHosts(answers).flatMap(({ name, address }) =>
      address === undefined ? [] : [`\n    ${scalar(name)}: { ansible_host: ${scalar(address)} }`],
    ),
  );
  const proxies = `proxies: # HAProxy and Keepalived
  hosts:${members('proxies')}
  vars:
    keepalived_vips: [${vip}] # clients connect to this address, on port 5673${install === undefined ? '' : `\n    haproxy_install: ${install}\n    keepalived_install: ${install}`}`;
  const optional = [
    subnet === undefined ? '' : `\n    rabbit_cluster_network: ${subnet}`,
    data === undefined ? '' : `\n    rabbit_data_dir: ${data}`,
    names === 'long' ? '\n    rabbit_long_names: true' : '',
  ];
  return `brokers:
  hosts:${members('brokers')}
${answers['proxies'] === undefined ? NO_PROXIES : proxies}
spares: # unused until \`ts-play scale-out.ts --node HOST\` makes one a broker
  hosts:${members('spares')}
all:${addresses.size === 0 ? '' : `\n  hosts:${[...addresses].join('')}`}
  vars: # node_modules/ts-play/docs/reference/variables.md lists all variables
    ${user === undefined ? '# ansible_user: ops' : `ansible_user: ${scalar(user)}`} # the SSH login: root, or a user with sudo
    ${rabbitmq === 'distribution' ? '# ' : ''}rabbit_source: { upstream: true, series: '${series}' } # the default is the distribution's package; Red Hat systems have none, so they need this line
    rabbit_leftovers_owner: project-${randomBytes(4).toString('hex')} # marks the resources that this inventory creates; do not change it${optional.join('')}
`;
}
