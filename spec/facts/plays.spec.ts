import assert from 'node:assert/strict';
import { cpus, release } from 'node:os';
import { defineRole, file, type Play } from '../../lib/index.ts';
import { TemplateSite } from './site.ts';

describe('facts in a play @ci', () => {
  let site: TemplateSite;
  beforeEach(() => {
    site = new TemplateSite();
  });
  afterEach(() => site.dispose());
  const write = (content: unknown) => [file({ path: site.path('out'), content: String(content) })];

  /** The round trips of a run, which must find that the file has the expected text already. */
  async function trips(expected: string, play: Partial<Play>, vars = ''): Promise<number | undefined> {
    site.write({ out: expected });
    const { exitCode, hosts } = await site.play(play, vars);
    assert.equal(exitCode, 0, JSON.stringify(site.events));
    assert.equal(site.output, expected);
    return hosts['a']?.roundTrips;
  }

  it('cost one round trip in functions, variables and templates', async () => {
    const all: NonNullable<Play['tasks']>[] = [
      ({ facts }) => write(facts.kernel),
      ({ vars }) => write(vars['ansible_kernel']),
      ({ vars }) => write(vars['outer']),
      [site.task('{{ outer if ansible_facts.system == "Linux" }}')],
    ];
    for (const tasks of all)
      assert.equal(
        await trips(release(), { tasks }, 'outer: "{{ inner }}", inner: "{{ ansible_kernel | d(0) }}"'),
        2,
      );
  });

  it('cost nothing if they are not used, or if the inventory sets them', async () => {
    const tasks = [site.task('{{ ansible_admin_name | d("ops") }} {{ ansible_fqdn }}')];
    assert.equal(await trips('ops x', { tasks }, 'unused: "{{ ansible_kernel }}", ansible_fqdn: x'), 1);
  });

  it('are read from other hosts, and need allow for one that is down', async () => {
    const tasks = [
      site.task('{% for h in groups.all %}{{ hostvars[h].ansible_system | d("?") }} {% endfor %}'),
    ];
    await trips('Linux Linux ? ', { allow: ['incomplete-query'], tasks });
    assert.equal((await site.play({ tasks })).exitCode, 2);
    assert.match(JSON.stringify(site.events), /the facts of down can't be read/);
    const required = site.task(
      '{% for h in groups.all | reverse %}{{ hostvars[h].ansible_system }}{% endfor %}',
    );
    assert.equal((await site.play({ allow: ['incomplete-query'], tasks: [required] })).exitCode, 2);
    assert.deepEqual(site.contacted, ['a', 'down', 'b']);
  });

  it('reach the variables of a role, which are then checked, and its steps', async () => {
    const validated: unknown[] = [];
    const role = defineRole({
      name: 'web',
      description: 'web',
      prefix: 'web_',
      vars: {
        type: 'object',
        additionalProperties: false,
        properties: { web_workers: { type: 'integer', description: 'workers' } },
      },
      validate: ([host]) => void validated.push(host?.vars.web_workers),
      steps: [
        () => () => [],
        ({ hosts: [host] }) => {
          const value = host?.vars.web_workers ?? host?.inventoryVars['other'];
          return () => write(value);
        },
      ],
    });
    const roles = [role()];
    assert.equal(
      await trips(String(cpus().length), { roles }, 'web_workers: "{{ ansible_processor_vcpus | d(0) }}"'),
      2,
    );
    assert.deepEqual(validated, [cpus().length]);
    await trips('Linux', { roles }, 'other: "{{ ansible_system | d(0) }}"');
    assert.equal((await site.play({ roles }, 'web_workers: "{{ ansible_system }}"')).exitCode, 2);
    assert.match(JSON.stringify(site.events), /web_workers of role web must be/);
  });

  it('are refused before any contact if they are misspelt or not supported', async () => {
    await assert.rejects(site.play({ tasks: [site.task('{{ ansible_hostnme }}')] }), {
      next: /ansible_hostname/,
    });
    await assert.rejects(site.play({ tasks: [site.task('{{ ansible_lvm | d(0) }}')] }), /does not read/);
  });
});
