import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { helpOf } from '../../lib/cli/reference/help-topic.ts';
import { topics } from '../../lib/cli/reference/topics.ts';

/** What users type, and the entry or page that must be printed, or be one of the first two paths after it. */
const WORDS: Readonly<Record<string, string>> = {
  serial: 'multiple-hosts.md#batches',
  play: 'reference/plays.md',
  plays: 'reference/plays.md',
  handlers: 'guide/handlers.md',
  notify: 'guide/handlers.md',
  when: 'playbooks.md#conditions-and-loops',
  loop: 'playbooks.md#conditions-and-loops',
  with_items: 'playbooks.md#conditions-and-loops',
  register: 'playbooks.md#task-results-register',
  tags: 'playbooks.md#conditions-and-loops',
  apt: 'tasks.md#packages',
  'ansible.builtin.lineinfile': 'tasks.md#line',
  postgresql_query: 'postgres.md#postgressql',
  'community.postgresql.postgresql_pg_hba': 'postgres.md#postgreshba',
  postgresql_user: 'postgres.md#postgresrole',
  postgresql_info: 'postgres.md#postgresrows',
  systemd: 'tasks.md#service',
  copy: 'tasks.md#file',
  become: 'connections.md#privilege-escalation-become',
  sudo: 'connections.md#privilege-escalation-become',
  vault: 'secrets.md#ansible-vault',
  'vault password': 'secrets.md#ansible-vault',
  ssh: 'connections.md#ssh',
  bastion: 'connections.md#jump-hosts',
  known_hosts: 'connections.md#host-keys',
  delegate_to: 'multiple-hosts.md#delegation',
  group_vars: 'inventory.md#group_vars',
  precedence: 'inventory.md#variable-precedence',
  'dynamic inventory': 'inventory.md#dynamic-inventory',
  limit: 'cli.md#options-of-a-run',
  'check mode': 'dry-runs.md#dry-run',
  'dry-run': 'dry-runs.md#dry-run',
  rollback: 'guide/rollback.md',
  Jinja2: 'inventory.md#jinja-templates',
  roles: 'guide/roles.md',
  galaxy: 'from-ansible.md#commands',
  esbuild: 'cli.md#bundlers',
  bundle: 'cli.md#bundlers',
  rescue: 'error-handling.md#blocks',
  'ansible.cfg': 'ansible-differences.md#ansiblecfg',
  docker: 'guide/compose.md',
  sh: 'guide/commands.md',
  definePlaybook: 'playbook.md',
  'exit codes': 'cli.md#exit-codes',
  idempotent: 'first-playbook.md#concepts',
  molecule: 'guide/testing.md',
  TLS: 'rabbitmq/tls.md',
  ssl: 'rabbitmq/tls.md',
  'fail over': 'rabbitmq/failover.md',
  healthcheck: 'proxies.md#backends-and-health-checks',
  'renew certificates': 'tls.md#renew',
  vip: 'proxies.md#virtual-ips',
  haproxy: 'rabbitmq/proxies.md',
  'load balancer': 'rabbitmq/proxies.md',
  status: 'rabbitmq/runbook.md',
  upgrade: 'rabbitmq/upgrades.md',
  restart: 'rabbitmq/runbook.md',
  vhosts: 'configuration.md#users-virtual-hosts',
  permissions: 'configuration.md#users-virtual-hosts',
  policy: 'configuration.md#policies',
  plugins: 'configuration.md#plugins',
  'quorum queues': 'rabbitmq/queues.md',
  'dead letter': 'rabbitmq/queues.md',
  prometheus: 'rabbitmq/runbook.md',
  partition: 'failover.md#network-partitions',
  'split-brain': 'troubleshooting.md#split-brain',
  backup: 'rabbitmq/runbook.md',
  'how to add a node': 'runbook.md#add-or-remove-a-node',
  'memory alarm': 'troubleshooting.md#publishers-are-blocked',
  watermark: 'rabbitmq/configuration.md',
  'erlang cookie': 'variables.md',
  firewall: 'rabbitmq/networks.md',
  'management UI': 'quick-start.md#open-the-management-ui',
};

const help = (typed: string) => helpOf(typed.split(' '), {}).text;

describe('help for words of the manual @ci', () => {
  for (const [typed, place] of Object.entries(WORDS))
    it(`leads from ${typed} to ${place}`, () => {
      const text = help(typed);
      const paths = [
        text.match(/^Reference: .*/gm) ?? [],
        text.match(/^ {2}\/.*\.md.*/gm)?.slice(0, 2) ?? [],
      ];
      assert.ok(
        paths.flat().some((path) => path.includes(place)),
        text,
      );
    });

  it('prints the best section with the targets of its links', () => {
    const text = help('split brain');
    assert.match(text, /^Split brain\n.* \[1\].*^\[1\] \/.*^Reference: .*#split-brain$/ms);
    for (const [, file = '', anchor] of text.matchAll(/^\[\d+\] (\/[^#\n]*)#?(.*)/gm)) {
      assert.ok(existsSync(file), file);
      if (anchor)
        assert.match(readFileSync(file, 'utf8'), new RegExp(`^#+ ${anchor.replaceAll('-', '\\W+')}`, 'im'));
    }
  });

  it('prints code without its fences', () => {
    assert.match(help('bastion'), /config:\n\n {2}Host bastion\n/);
  });

  it('prints only the matching rows of a table', () => {
    const text = help('ARA');
    assert.match(text, /^JSON and JUnit callbacks, ARA\n {2}ts-play: --output json/m);
    assert.doesNotMatch(text, /ansible-galaxy/);
  });

  it("says what to write for Ansible's names", () => {
    assert.match(help('apt'), /^For Ansible's apt, write packages\(.*^packages \(task type\)/ms);
    assert.match(help('run_once'), /write once in its place.*^once \(option of every task\)/ms);
  });

  it('prints the keys of a type', () => {
    for (const typed of ['retry', 'Retry', 'retries'])
      assert.match(help(typed), /^retry\.attempts\n.*^retry\.delay\n/ms);
    assert.match(help('Gate'), /^gates\.check\n/m);
    assert.match(help('Handler'), /^notify\.script\n/m);
  });

  it('prints the definition of each type that an argument or an option has', () => {
    assert.match(help('Validate'), /^Validate \(type\)\n.*type Validate = \(candidate: Script\) => Script;/s);
    assert.match(help('Backup'), /^Backup \(type\)\n.*type Backup = boolean \| 'foreign';/s);
    const cells = topics().flatMap(
      ({ markdown }) => markdown.match(/(?<=^\| `[\w.]+` \| `)[^`]+(?=` \|)/gm) ?? [],
    );
    const names = new Set(
      cells.flatMap((cell) => cell.replaceAll(/'.*?'/g, '').match(/\b[A-Z][a-z]\w+/g) ?? []),
    );
    for (const name of names.difference(new Set(['Partial', 'Promise', 'Readonly', 'Record', 'RegExp'])))
      assert.match(help(name), new RegExp(`^${name} \\(type\\)|^\\w+\\.\\w+$`, 'm'), name);
  });

  it('prints an option of a run beside other entries of its name', () => {
    for (const typed of ['limit', '--limit', '-l'])
      assert.match(help(typed), /^-[-\w]+ \(option of a run\)\n\n-l, --limit PATTERN\n.*#host-patterns/s);
    assert.match(help('check'), /^--check \(option of a run\).*^check \(task type\)/ms);
  });

  it('finds an entry by another form of its name', () => {
    assert.match(help('any_errors_fatal'), /^anyErrorsFatal \(key of a play\)/);
    assert.match(help('Templates'), /^template \(task type\)/);
  });

  it('names the words that the manual lacks', () => {
    assert.match(help('zebra bastion'), /^The manual does not have: zebra\n\nJump hosts/);
    assert.throws(() => help('xylophone'), /there is no help for xylophone/);
  });
});
