import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { Workplace } from './command.ts';

const SITE = `import { action, definePlaybook, file, sh } from 'ts-play';
export default definePlaybook({
  plays: [{
    name: 'marks',
    hosts: 'all',
    tasks: ({ name, vars }) => [
      file({ path: String(vars.folder) + '/mark', content: 'new text\\n' }),
      action({ title: 'work', run: sh\`echo half done; touch \${String(vars.folder)}/begun; sleep \${String(vars.seconds ?? 0)}; exit 3\` }),
    ],
  }],
});
`;

const REMOVE = `import { action, definePlaybook, sh } from 'ts-play';
export default definePlaybook({
  plays: [{
    name: 'remove',
    hosts: 'all',
    tasks: ({ vars }) => [action({ title: 'remove', run: sh\`rm -r \${String(vars.folder)}\` })],
  }],
});
`;

describe('the report of a run @ci', () => {
  const place = new Workplace({ typeCheck: false, inProcess: true });
  before(() => {
    place.write({
      'site.ts': SITE,
      'hosts.yml': `all:\n  vars: { ansible_connection: local, folder: ${place.folder} }\n  hosts: { one: }\n`,
    });
  });
  after(() => place.dispose());

  const page = (name: string) => readFileSync(place.path(name), 'utf8');

  it('is written when the run fails, with diffs and output', async () => {
    const { code, stdout, stderr } = await place.run('site.ts', '-i', 'hosts.yml', '--report', 'run.html');
    assert.equal(code, 2, stderr);
    assert.doesNotMatch(stdout, /\+new text/, 'the terminal shows diffs only with -D');
    assert.match(page('run.html'), /<p class="result bad">1 host failed/);
    assert.match(page('run.html'), /First failure: one &mdash; tasks: work<[\s\S]*half done/);
    assert.match(page('run.html'), /\+new text/);
  });

  it('is written when the run is interrupted', async () => {
    const args = ['site.ts', '-i', 'hosts.yml', '-e', 'seconds=60', '--report', 'interrupted.html'];
    const begun = new Workplace({ typeCheck: false, inProcess: true });
    const { child, ended } = place.start(...args, '-e', `folder=${begun.folder}`);
    while (!existsSync(begun.path('begun')) && child.exitCode === null) await sleep(50);
    child.kill('SIGINT');
    assert.equal((await ended).code, 130);
    begun.dispose();
    assert.match(page('interrupted.html'), /<p class="result bad">interrupted/);
    assert.match(page('interrupted.html'), /"interrupted",\d+,\d+/);
  });

  it('can be made later, from the journal of a run', async () => {
    await place.run('site.ts', '-i', 'hosts.yml', '-D');
    assert.deepEqual(await place.run('report', '-o', 'later.html'), { code: 0, stdout: '', stderr: '' });
    assert.match(page('later.html'), /1 host failed/);
    const journal = readFileSync(place.path('state/runs/1.ndjson'), 'utf8');
    // A run that was killed leaves a part of a line.
    place.write({ 'killed.ndjson': journal.slice(0, -20) });
    const printed = await place.run('report', './killed.ndjson');
    assert.match(printed.stdout, /unfinished: the run was killed/);
  });

  it('is refused before the run if the file can’t be written', async () => {
    const { code, stderr } = await place.run('site.ts', '-i', 'hosts.yml', '--report', 'no/run.html');
    assert.equal(code, 1);
    assert.match(stderr, /can't write no\/run.html[\s\S]*next: /);
  });

  it('is written for CI servers, too, with --junit', async () => {
    const { code } = await place.run('site.ts', '-i', 'hosts.yml', '--junit', 'junit.xml');
    assert.equal(code, 2);
    assert.match(page('junit.xml'), /<testsuite name="marks" .*tests="2" failures="1" /);
    assert.match(page('junit.xml'), /name="one: work" time="[\d.]+"><failure message="[^"]*exit code 3">/);
  });

  it('that cannot be written at the end of the run makes it fail', async () => {
    const moved = ['-e', `folder=${place.path('gone')}`, '--junit', 'gone/junit.xml'];
    mkdirSync(place.path('gone'));
    place.write({ 'remove.ts': REMOVE });
    const { code, stderr } = await place.run('remove.ts', '-i', 'hosts.yml', ...moved);
    assert.equal(code, 250, stderr);
    assert.match(stderr, /can't write gone\/junit.xml\n {2}why: ENOENT/);
  });
});
