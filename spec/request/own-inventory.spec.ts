import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { runOnTemporal } from '../../lib/extras/temporal/api.ts';
import { defineInventory, loadInventory, moveHost, parseInventory, Secret, secret } from '../../lib/index.ts';
import { applyPlan, type RunRequest, resumeRun, runRequest, savePlan } from '../../roles/program/project.ts';
import { Workplace } from '../cli/command.ts';

describe('an inventory from data @ci', () => {
  let place: Workplace;
  let request: RunRequest;
  const read = (name: string) => readFileSync(place.path(name), 'utf8');
  const dataWith = (name: string) => ({
    web: {
      hosts: { db1: { ansible_connection: 'local', name, note: '{{ 6 * 7 }}', word: secret('k7-example') } },
    },
  });
  beforeEach(() => {
    place = new Workplace();
    request = { playbook: place.path('site.js'), journal: place.path('runs') };
    place.write({
      'ts-play.config.json': '{ "inventory": "hosts.ini" }',
      'hosts.ini': 'other ansible_connection=local name=wrong note=no word=no\n',
      'site.js': `import { file, secret } from 'ts-play';
export default { plays: [{ name: 'p', hosts: 'all', tasks: ({ vars }) => [
  file({ path: '${place.folder}/' + vars.name, content: secret\`\${vars.note} \${vars.word}\` })] }] };`,
    });
  });
  afterEach(() => place.dispose());

  it('has literal strings and secrets, also beside a file', async () => {
    const data = dataWith('out');
    const both = await loadInventory([place.path('hosts.ini'), data]);
    assert.deepEqual([...both.hosts.keys()], ['other', 'db1']);
    for (const { hosts } of [
      both,
      await loadInventory(defineInventory(async () => data)),
      parseInventory(data, 'db'),
    ]) {
      assert.equal(hosts.get('db1')?.vars['note'], '{{ 6 * 7 }}');
      assert.ok(hosts.get('db1')?.vars['word'] instanceof Secret);
    }
  });

  it('is refused if it is no data, and is never edited', async () => {
    const inventory = await loadInventory(dataWith('out'));
    for (const wrong of [undefined, 7, inventory, Promise.resolve({})])
      await assert.rejects(loadInventory(wrong as never), /must be a path, a list of hosts, groups by name/);
    await assert.rejects(
      loadInventory({ all: { vars: { at: new Date() as never } } }),
      /all.vars.at is an object of the class Date/,
    );
    await assert.rejects(runRequest({ ...request, inventory: inventory as never }), {
      next: /goes into the argument after/,
    });
    assert.throws(() => moveHost(inventory, 'db1', { from: 'web' }), /the inventory is generated/);
  });

  it("replaces the project's inventory, and is needed again to resume", async () => {
    const { journal, hosts } = await runRequest(request, { inventory: dataWith('no/such') });
    assert.ok(journal);
    assert.deepEqual(Object.keys(hosts), ['db1']);
    assert.doesNotMatch(readFileSync(journal.file, 'utf8'), /k7-example/);
    await assert.rejects(resumeRun(journal.file), /came from a program/);
    assert.match((await place.run('resume', journal.file)).stderr, /came from a program/);
    await resumeRun(journal.file, {}, { inventory: await loadInventory(dataWith('out')) });
    assert.equal(read('out'), '{{ 6 * 7 }} k7-example');
    const named = await resumeRun(journal.file, { inventory: place.path('hosts.ini') });
    assert.deepEqual(Object.keys(named.hosts), ['other']);
  });

  it('is needed again to apply a plan, and is not sent to workers', async () => {
    const [plan, inventory] = [place.path('plan.json'), () => dataWith('out')];
    await savePlan(request, plan, { inventory });
    assert.doesNotMatch(read('plan.json'), /k7-example/);
    await assert.rejects(applyPlan(plan), /came from a program/);
    assert.equal((await applyPlan(plan, {}, { inventory })).exitCode, 0);
    assert.equal(read('out'), '{{ 6 * 7 }} k7-example');
    await assert.rejects(
      runOnTemporal(request, {}, { inventory } as object),
      /inventory can't be sent to workers/,
    );
  });
});
