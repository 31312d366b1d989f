import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../lib/util/package.ts';
import { Workplace } from './command.ts';

describe('help', () => {
  let place: Workplace;
  before(() => {
    place = new Workplace();
  });
  after(() => place.dispose());

  it('lists exactly the shipped playbooks', async () => {
    const { stdout } = await place.run('--help');
    const listed = stdout.match(/(?<=^ {2})[\w-]+\.ts(?= )/gm) ?? [];
    assert.deepEqual([...listed].sort(), readdirSync(join(packageRoot, 'playbooks')).sort());
  });

  it("begins with a playbook's description, example and parameters", async () => {
    const { stdout } = await place.run('stop-cluster.ts', '--help');
    assert.match(
      stdout,
      /^Usage: ts-play stop-cluster\.ts \[options\]\n\nStops the whole cluster.*\n\nExamples:\n {2}ts-play stop-cluster\.ts -i .*\n\nParameters of stop-cluster/,
    );
  });

  it('does not print the empty default of repeatable options', async () => {
    for (const topic of [[], ['lint'], ['status.ts']]) {
      const { stdout } = await place.run(...topic, '--help');
      assert.match(stdout, /--extra-vars/);
      assert.doesNotMatch(stdout, /default:\s+\[\]/);
    }
  });

  for (const topic of [[], ['vault', 'view'], ['status.ts']]) {
    it(`is also printed by ts-play help ${topic.join(' ')}`, async () => {
      const printed = await place.run('help', ...topic);
      assert.equal(printed.code, 0);
      assert.deepEqual(printed, await place.run(...topic, '--help'));
    });
  }

  for (const [typed, advice] of [
    ['rollback', 'ts-play undo'],
    ['rollback 42 --yes', 'ts-play undo'],
    ['site.ts --dry-run', '--check'],
    ['undo --dry-run', '--check'],
  ] as const) {
    it(`answers ${typed} with ${advice}`, async () => {
      const { code, stderr } = await place.run(...typed.split(' '));
      assert.equal(code, 1);
      assert.ok(stderr.includes(advice), stderr);
    });
  }
});
