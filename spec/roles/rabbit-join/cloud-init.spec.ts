import assert from 'node:assert/strict';
import type { StepContext, Task } from '../../../lib/index.ts';
import { formerEntries } from '../../../roles/domain/host-names/former-entries.ts';
import { resolveHostNames } from '../../../roles/domain/host-names/names.ts';
import { forgotten } from '../../../roles/domain/rabbitmq/membership/forgotten.ts';
import { joinSettings, type Vars } from '../../../roles/domain/settings/rabbitmq/join.ts';
import { withoutEntry } from '../../../roles/rabbit-leftovers/hosts.ts';
import type { Context } from '../../../roles/rabbit-leftovers/scope.ts';
import { down } from '../domain/rabbitmq/nodes.ts';
import {
  argumentsOf,
  assertMatches,
  type Facts,
  first,
  hostsWith,
  reply,
  scene,
  titlesOf,
  UNREACHABLE,
} from '../scene.ts';

const PATH = '/etc/cloud/templates/hosts.debian.tmpl';
const HEAD = '## template:jinja';
const OWN = '127.0.1.1 {{fqdn}} {{hostname}}';
const MARK = '# cluster address, written by ts-play';

function brokers(
  template: readonly string[],
  vars: object = {},
  facts: Facts = {},
  rest: Partial<StepContext<Vars>> = {},
) {
  const hosts = hostsWith<Vars>(
    joinSettings,
    [1, 2].map((n) => ({
      rabbit_hosts_entries: true,
      rabbit_cluster_address: `10.0.0.${n}`,
      ...vars,
    })),
  );
  const rows = template.map((row) => `${PATH}:${row}`);
  return scene(
    hosts,
    {
      'entries of /etc/hosts': ['# manage_etc_hosts', `# edit ${PATH}`, '127.0.1.1 a.lan a', ...rows].join(
        '\n',
      ),
      'state of the broker': (host) => `node=rabbit@${host}`,
      'what ts-play made on the host': [...'bc']
        .map((name) => `made=1 {"name":"${name}","what":"hosts entry"}`)
        .join('\n'),
      ...facts,
    },
    rest,
  );
}

const inTemplate = (tasks: readonly Task[]) => tasks.filter(({ title }) => title.includes(PATH));

/** The lines of the template after the tasks. */
async function written(template: readonly string[], vars?: object): Promise<readonly string[]> {
  let text = `${[HEAD, ...template].join('\n')}\n`;
  for (const task of inTemplate(await brokers(template, vars).tasksOf(resolveHostNames))) {
    const state = { entry: { kind: 'file', mode: 0o644 }, text };
    text = task.assess(reply(''), [], { state }).changes[0]?.text?.after ?? text;
  }
  return text.trimEnd().split('\n');
}

describe("cloud-init's template", () => {
  const WANTED = [HEAD, '10.0.0.2 b', `10.0.0.1 a.lan a ${MARK}`, OWN];

  it('gets the entries between its first line and its own entries', async () =>
    assert.deepEqual(await written([OWN]), WANTED));

  it('gets new addresses in place of the old ones', async () =>
    assert.deepEqual(await written(['10.9.0.2 b', `10.9.0.1 a.lan a ${MARK}`, OWN]), WANTED));

  it("keeps a peer's alias, but gets the host's own name above the placeholders", async () => {
    const aliases = [OWN, '10.0.0.1 a.lan a', '10.0.0.2 b.lan b'];
    assert.deepEqual(await written(aliases), [HEAD, `10.0.0.1 a.lan a ${MARK}`, ...aliases]);
  });

  it('causes a warning instead if it is missing', async () => {
    for (const [template, count] of [
      [[OWN], 0],
      [[], 2],
    ] as const) {
      const { tasksOf, warnings } = brokers(template);
      assert.equal(inTemplate(await tasksOf(resolveHostNames)).length, 2 - count);
      assert.equal(warnings.length, count);
    }
  });

  it('loses only the lines that ts-play wrote for a broker that has left', async () => {
    const template = ['10.0.0.2 b', '10.0.0.3 c', '10.0.0.3 c more', '10.0.0.4 d', OWN];
    const removed = async (facts?: Facts) =>
      titlesOf(await brokers(template, {}, facts).tasksOf(formerEntries));
    assertMatches(await removed(), /absent .*: 10\.0\.0\.3 c$/);
    assert.ok(!(await written(template)).includes('10.0.0.3 c'));
    const member = (host: string) => down(host, ['rabbit@c']);
    assertMatches(await removed({ 'state of the broker': member }));
    const silent = (host: string) => (host === 'b' ? UNREACHABLE : 'node=rabbit@a');
    assertMatches(await removed({ 'state of the broker': silent }));
  });

  it('is predicted to lose the line of a member that an earlier task would remove', async () => {
    const facts = { 'state of the broker': (host: string) => down(host, ['rabbit@c', 'rabbit@d']) };
    const removed = async (node: string) => {
      const pending = (host: string) => (host === 'b' ? [{ ...forgotten({ node }), task: 'forget' }] : []);
      const { tasksOf } = brokers(['10.0.0.2 b', '10.0.0.3 c', OWN], {}, facts, { check: true, pending });
      return titlesOf(await tasksOf(formerEntries));
    };
    assertMatches(await removed('rabbit@c'), /absent .*: 10\.0\.0\.3 c$/);
    assertMatches(await removed('rabbit@d'));
  });

  it('loses a line together with /etc/hosts', async () => {
    const paths = async (template: readonly string[]) => {
      const vars = { rabbit_hosts_entries: false };
      const { context } = brokers(template, vars, {
        'sources of a host name': '10.0.0.2 b\n== dns\n10.0.0.2',
      });
      const tasks = await withoutEntry('b', first(context.hosts), context as unknown as Context);
      return tasks?.map((task) => argumentsOf(task)['path']);
    };
    assert.deepEqual(await paths([OWN]), ['/etc/hosts', PATH]);
    assert.deepEqual(await paths([]), ['/etc/hosts']);
  });
});
