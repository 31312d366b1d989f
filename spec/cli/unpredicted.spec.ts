import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { Workplace } from './command.ts';

describe('tasks after a command with unpredicted effects', () => {
  const place = new Workplace({ typeCheck: false, inProcess: true });
  const conf = place.path('conf');
  const site = ['site.mjs', '-i', 'hosts.ini'];
  before(() =>
    place.write({
      conf: 'wanted',
      'hosts.ini': 'one ansible_connection=local\n',
      'site.mjs': `import { action, definePlaybook, file, sh, withResult } from 'ts-play';
export default definePlaybook({ plays: [{ name: 'p', hosts: 'all', tasks: [
  withResult(action({ title: 'migrate', run: sh\`echo other >${conf}\`, changedWhen: () => true }), () => []),
  file({ path: '${conf}', content: 'wanted' }, { title: 'conf', notify: { name: 'reload', script: sh\`:\` } }),
] }] });`,
    }),
  );
  after(() => place.dispose());

  it('are ok with one note; apply rejects a manual edit, and counts the changes that the command causes', async () => {
    const { stdout } = await place.run('plan', ...site, '-o', 'plan.json');
    assert.match(stdout, /2 ok, 2 unknown/);
    assert.match(stdout, /^note: one: the effects of "migrate".* are not predicted.* 2 later tasks$/m);
    place.write({ conf: 'hotfix' });
    assert.match((await place.run('apply', 'plan.json')).stdout, /"conf": planned: no change; now: content/);
    place.write({ conf: 'wanted' });
    const applied = await place.run('apply', 'plan.json');
    assert.match(
      applied.stdout,
      /^note: one: made 3 changes that the plan could not predict: "migrate", "conf", "reload"$/m,
    );
    assert.deepEqual([applied.code, readFileSync(conf, 'utf8')], [0, 'wanted']);
  });

  it('fail drift --strict if they could not be checked', async () => {
    assert.equal((await place.run('drift', ...site)).code, 0);
    const { code, stdout } = await place.run('drift', ...site, '--strict', '--output', 'json');
    assert.deepEqual([code, JSON.parse(stdout.trim().split('\n').at(-1) ?? '').exitCode], [2, 2]);
  });
});
