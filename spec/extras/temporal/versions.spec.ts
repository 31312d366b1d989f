import assert from 'node:assert/strict';
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../../lib/util/package.ts';
import { seededBytes } from '../../support/seeded-bytes.ts';
import { BIN, localHosts, type Program, useFleet } from './support/fleet.ts';
import { until } from './support/server.ts';

/** Each host waits for the file `go`, and then gets all that a release has. */
const SITE = `import { readFileSync } from 'node:fs';
import { file, sh, template, tree, until } from 'ts-play';
import { release } from './release.mjs';
import notes from './notes.cjs';
export default { plays: [{ name: 'roll', hosts: 'all', serial: 1, tasks: ({ name, vars }) => {
  const path = vars.out + '/' + name;
  return [
    until({ that: 'go', probe: sh\`touch \${path}.begun; ls \${vars.out}\`, holds: ({ stdout }) => /^go$/m.test(stdout) || 'no', within: 600, every: 1 }),
    file({ path: path + '.module', content: release + '\\n' }),
    file({ path: path + '.common', content: notes.release + '\\n' }),
    file({ path: path + '.read', content: readFileSync('notes.txt', 'utf8') }),
    file({ path: path + '.source', source: 'files/text' }),
    template({ path: path + '.template', source: 'conf/text.j2', vars }),
    tree({ path: path + '.tree', source: 'www' }),
  ];
} }] };
`;
const WRITTEN = ['module', 'common', 'read', 'source', 'template', 'tree/index'];
const releaseOf = (name: string) => ({
  'release.mjs': `export const release = '${name}';\n`,
  'notes.cjs': `exports.release = '${name}';\n`,
  'conf/text.j2': "{% include 'part.j2' %}{{ '' }}\n",
  ...Object.fromEntries(
    ['notes.txt', 'files/text', 'conf/part.j2', 'www/index'].map((path) => [path, `${name}\n`]),
  ),
});
/** Its step does something that only a process of its own survives. */
const broken = (code: string) => `import { check, playSteps, sh } from 'ts-play';
export default { plays: [{ name: 'p', hosts: 'h1', roles: [playSteps('bug', [async ({ hosts, query }) => {
  await query(hosts, { name: 'kernel', script: sh\`uname\`, parse: ({ stdout }) => stdout });
  ${code};
  return () => [check({ that: 'it is slow', probe: sh\`sleep 1\`, holds: () => true })];
}])] }] };
`;

describe('the process and the project of a run on Temporal @full', function () {
  this.timeout(600_000);
  const fleet = useFleet();
  let worker: Program;
  before(async () => {
    const vars = `out: ${fleet().out}\n`;
    fleet().write({ 'site.mjs': SITE, 'inventory.yml': localHosts(2), 'group_vars/all.yml': vars });
    // As in an installed package, the playbook then has its own copy of the library.
    mkdirSync(join(fleet().folder, 'node_modules'));
    symlinkSync(packageRoot, join(fleet().folder, 'node_modules/ts-play'));
    worker = await fleet().worker('main');
  });
  beforeEach(() => {
    fleet().clear();
    fleet().write(releaseOf('one'));
  });

  const submit = (playbook: string, ...more: readonly string[]) =>
    fleet().node([BIN, playbook, '-i', 'inventory.yml', '--temporal', fleet().server.address, ...more]);
  const go = () => fleet().write({ go: '' }, fleet().out);
  const written = (host: string) => WRITTEN.map((end) => fleet().lines(`${host}.${end}`).join()).join(' ');
  async function begun(...more: readonly string[]): Promise<Program> {
    const client = submit('site.mjs', ...more);
    await until('h1 waits', () => existsSync(join(fleet().out, 'h1.begun')) || client.code !== undefined);
    assert.equal(client.code, undefined, client.output);
    return client;
  }

  it('keeps its release during a pull, and the next run has the new one', async () => {
    const client = await begun();
    fleet().write({ ...releaseOf('two'), 'www/new': '' });
    rmSync(join(fleet().project, 'files'), { recursive: true });
    go();
    assert.equal((await client.ended).code, 0, client.output);
    assert.deepEqual([written('h1'), written('h2')], Array(2).fill('one one one one one one'));
    assert.ok(!existsSync(join(fleet().out, 'h2.tree/new')));
    fleet().write(releaseOf('two'));
    const next = await submit('site.mjs', '--limit', 'h1').ended;
    assert.equal(written('h1'), 'two two two two two two', next.output);
  });

  it('keeps its release after a pull and a restart, and then removes its snapshot', async () => {
    const client = await begun();
    fleet().write({ ...releaseOf('two'), 'www/added': '', 'group_vars/h1.yml': 'out: /nowhere\n' });
    rmSync(join(fleet().project, 'files'), { recursive: true });
    worker.child.kill('SIGTERM');
    await worker.ended;
    go();
    [worker] = await Promise.all([fleet().worker('restarted'), client.ended]);
    rmSync(join(fleet().project, 'group_vars/h1.yml'));
    assert.equal(client.code, 0, client.output);
    assert.deepEqual([written('h1'), written('h2')], Array(2).fill('one one one one one one'));
    assert.ok(!existsSync(join(fleet().out, 'h2.tree/added')));
    await until('no snapshot is left', () => !readdirSync(join(fleet().folder, 'state/snapshots.v1')).length);
  });

  it('removes its snapshot if the worker stops directly after the run', async () => {
    const snapshots = () => readdirSync(join(fleet().folder, 'state/snapshots.v1'));
    const client = await begun();
    assert.equal(snapshots().length, 1);
    go();
    await client.ended;
    worker.child.kill('SIGTERM');
    await worker.ended;
    const left = snapshots();
    worker = await fleet().worker('restarted');
    assert.deepEqual([client.code, left], [0, []], client.output);
  });

  it('sends a source that the run has built anew', async () => {
    fleet().write({
      'build.mjs': `import { action, file, sh } from 'ts-play';
export default { plays: [
  { name: 'build', hosts: 'localhost', tasks: [action({ title: 'build', run: sh\`echo built > ${fleet().project}/files/text\` })] },
  { name: 'send', hosts: 'h1', tasks: ({ vars }) => [file({ path: vars.out + '/h1.source', source: 'files/text' })] },
] };`,
    });
    const { output } = await submit('build.mjs').ended;
    assert.deepEqual(fleet().lines('h1.source'), ['built'], output);
  });

  it('sends no source that others have changed during a task on the worker', async () => {
    const { out } = fleet();
    fleet().write({
      'slow.mjs': `import { action, file, sh } from 'ts-play';
export default { plays: [
  { name: 'wait', hosts: 'localhost', tasks: [action({ title: 'wait', run: sh\`: > ${out}/begun; until [ -e ${out}/go ]; do [ -d ${out} ]; sleep 0.1; done\` })] },
  { name: 'send', hosts: 'h1', tasks: () => [file({ path: '${out}/h1.source', source: 'files/text' })] },
] };`,
    });
    const client = submit('slow.mjs');
    await until('the task runs', () => existsSync(join(out, 'begun')) || client.code !== undefined);
    fleet().write({ 'files/text': 'two\n' });
    go();
    assert.match((await client.ended).output, /files\/text has changed on the worker since the run began/);
    assert.deepEqual([client.code, fleet().lines('h1.source')], [2, []]);
  });

  for (const [what, code, message] of [
    [
      'a rejected promise',
      "void Promise.reject(new Error('no chat'))",
      /a promise in the playbook was rejected.*bug\.mjs:4.*no chat/s,
    ],
    [
      'a crash',
      "process.kill(process.pid, 'SIGUSR2')",
      /the process of the run on the worker \S+ has ended with SIGUSR2/,
    ],
  ] as const)
    it(`fails alone after ${what}`, async () => {
      fleet().write({ 'bug.mjs': broken(code) });
      const { code: exitCode, stderr } = await submit('bug.mjs').ended;
      assert.match(stderr, message);
      assert.deepEqual([exitCode, worker.code], [what === 'a crash' ? 2 : 1, undefined]);
    });

  it('has large variables once, not in each part', async () => {
    const text = seededBytes(45_000).toString('hex');
    fleet().write({
      'large.mjs': `import { file } from 'ts-play';
export default { plays: [{ name: 'large', hosts: 'all', tasks: ({ name, vars }) => [file({ path: vars.out + '/' + name, content: vars.text })] }] };`,
    });
    const { output, id } = await submit('large.mjs', '-e', `text=${text}`, '--slice', '1').ended;
    assert.equal(readFileSync(join(fleet().out, 'h2'), 'utf8'), text, output);
    const { events } = JSON.parse(fleet().server.command('workflow', 'show', '-w', id, '--output', 'json'));
    const sizes = events.map((event: object) => JSON.stringify(event).length);
    // The input of the workflow, and the input and the result of its plan.
    assert.equal(sizes.filter((size: number) => size > 20_000).length, 3);
  });

  it('refuses reports in the input of the workflow', () => {
    const input = JSON.stringify({
      request: { playbook: 'site.mjs', inventory: 'inventory.yml', junit: 'a.xml' },
    });
    const args = ['-w', 'junit', '--type', 'tsPlay', '--task-queue', 'ts-play', '--input', input];
    assert.throws(() => fleet().server.command('workflow', 'execute', ...args));
    assert.match(fleet().server.command('workflow', 'show', '-w', 'junit'), /can't have junit/);
  });

  for (const isSameCheckout of [true, false])
    it(`deploys no outdated build after a handover to ${isSameCheckout ? 'the same' : 'another'} checkout`, async () => {
      const { out, project, folder } = fleet();
      const queue = ['--queue', `build-${isSameCheckout}`];
      fleet().write({
        'deploy.mjs': `import { action, sh, tree, until } from 'ts-play';
export default { plays: [
  { name: 'build', hosts: 'localhost', tasks: [action({ title: 'build', run: sh\`echo built > \${process.cwd()}/dist/index\` })] },
  { name: 'send', hosts: 'h1', tasks: [
    until({ that: 'go', probe: sh\`touch ${out}/begun; ls ${out}\`, holds: ({ stdout }) => /^go$/m.test(stdout) || 'no', within: 600, every: 1 }),
    tree({ path: '${out}/www', source: 'dist' }),
  ] },
] };`,
      });
      const [first, second] = [join(folder, 'first'), join(folder, 'second')];
      for (const checkout of [first, second]) {
        cpSync(project, checkout, { recursive: true });
        fleet().write({ 'dist/index': 'outdated\n' }, checkout);
      }
      const builder = await fleet().worker('builder', queue, { cwd: first });
      const client = submit('deploy.mjs', ...queue);
      await until('h1 waits', () => existsSync(join(out, 'begun')) || client.code !== undefined);
      builder.child.kill('SIGTERM');
      await builder.ended;
      go();
      await fleet().worker('successor', queue, { cwd: isSameCheckout ? first : second });
      const { code, output } = await client.ended;
      assert.deepEqual([code, fleet().lines('www/index')], isSameCheckout ? [0, ['built']] : [2, []], output);
      assert.equal(/dist was built on a worker that has left the run/.test(output), !isSameCheckout, output);
    });

  it('sends what the run has built before a restart, instead of the copy in its snapshot', async () => {
    const { out, project } = fleet();
    fleet().write({
      'rebuild.mjs': `import { action, sh, tree, until } from 'ts-play';
export default { plays: [
  { name: 'build', hosts: 'localhost', tasks: [action({ title: 'build', run: sh\`echo built > ${project}/www/index\` })] },
  { name: 'send', hosts: 'h1', tasks: [
    until({ that: 'go', probe: sh\`touch ${out}/begun; ls ${out}\`, holds: ({ stdout }) => /^go$/m.test(stdout) || 'no', within: 600, every: 1 }),
    tree({ path: '${out}/www', source: 'www' }),
  ] },
] };`,
    });
    const client = submit('rebuild.mjs');
    await until('h1 waits', () => existsSync(join(out, 'begun')) || client.code !== undefined);
    worker.child.kill('SIGTERM');
    await worker.ended;
    go();
    [worker] = await Promise.all([fleet().worker('restarted'), client.ended]);
    assert.deepEqual([client.code, fleet().lines('www/index')], [0, ['built']], client.output);
  });

  it('fails if no worker has its files, and names the unfinished hosts', async () => {
    const client = await begun('--worker-timeout', '3');
    fleet().write(releaseOf('two'));
    worker.child.kill('SIGTERM');
    await worker.ended;
    rmSync(join(fleet().folder, 'state/snapshots.v1'), { recursive: true });
    [worker] = await Promise.all([fleet().worker('restarted'), client.ended]);
    assert.match(
      client.output,
      /no worker has continued the run for 90 s; not finished: h1\n.*release\.mjs/s,
    );
    assert.deepEqual([client.code, fleet().lines('h1.module')], [2, []]);
  });

  it('waits for a worker with its code, says so, and continues there', async () => {
    const client = await begun();
    const other = join(fleet().folder, 'other');
    cpSync(fleet().project, other, { recursive: true });
    fleet().write(releaseOf('two'), other);
    await fleet().worker('other', [], { cwd: other });
    worker.child.kill('SIGTERM');
    await until('the client warns', () =>
      /waiting for a worker with the code of this run: .* release\.mjs/.test(client.output),
    );
    go();
    await Promise.all([fleet().worker('again'), client.ended]);
    assert.equal(client.code, 0, client.output);
    assert.deepEqual([written('h1'), written('h2')], Array(2).fill('one one one one one one'));
  });
});
