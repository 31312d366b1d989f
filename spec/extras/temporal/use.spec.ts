import assert from 'node:assert/strict';
import { cpSync, existsSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { inflateRawSync } from 'node:zlib';
import { Client, Connection } from '@temporalio/client';
import { NativeConnection, Worker } from '@temporalio/worker';
import { installRuntime } from '../../../lib/extras/temporal/worker/serve.ts';
import { encryptVault } from '../../../lib/index.ts';
import { packageRoot } from '../../../lib/util/package.ts';
import { manual } from '../../support/manual.ts';
import { localHosts, useFleet } from './support/fleet.ts';
import { freePort, until } from './support/server.ts';

const SECRETS = {
  password: 'vault-pass-4711',
  token: 'token-of-the-shop',
  content: 'text-of-the-file',
  line: 'one-line-of-it',
};
const play = (tasks: string, more = '') => `import { action, definePlaybook, file, line, sh } from 'ts-play';
export default definePlaybook({ plays: [{ name: 'work', hosts: 'all', ${more} tasks: ({ name, vars }) => {
  const path = vars['out'] + '/' + name;
  return [${tasks}];
} }] });
`;
const WHO = `action({ title: 'who', run: sh\`echo $WORKER >> \${path}; [ ! -e \${path}.fails ]\` })`;
const FILES = {
  'who.ts': play(WHO),
  'tied.ts': play(WHO, 'throttle: 1,'),
  'delegated.ts': play(WHO.replace(/\)$/, ", { on: 'h1' })")),
  'files.ts': play(
    `file({ path, source: 'files/text' }), line({ path: path + '.conf', line: '${SECRETS.line}', create: true })`,
  ),
  'secret.ts': play(
    `file({ path, source: 'files/text' }), line({ path: path + '.conf', line: '${SECRETS.line}', create: true }),
    action({ title: 'print', run: sh\`echo \${vars['token'] as string} | tee \${path}.token; cat \${path}; false\` })`,
  ),
  'files/text': `${SECRETS.content}\n`,
  'inventory.yml': localHosts(4),
  'zones.yml': localHosts(2, '    d[1:2]: { ts_play_queue: dmz }\n'),
  'far.yml': localHosts(2, '    far: { ts_play_queue: moon }\n'),
};

describe('ts-play --temporal @full', function () {
  this.timeout(600_000);
  const fleet = useFleet();
  const checkout = () => join(fleet().folder, 'checkout');
  const passwordFile = () => join(fleet().folder, 'password');
  before(async () => {
    const vault = await encryptVault(`token: ${SECRETS.token}\n`, { passwords: [SECRETS.password] });
    fleet().write({ ...FILES, 'group_vars/all.yml': `out: ${fleet().out}\n`, 'secrets.yml': vault });
    fleet().write({ password: SECRETS.password }, fleet().folder);
    cpSync(fleet().project, checkout(), { recursive: true });
    await Promise.all([
      fleet().worker('main', ['--vault-password-file', passwordFile()], { cwd: checkout() }),
      fleet().worker('dmz', ['--queue', 'dmz']),
    ]);
  });
  beforeEach(() => fleet().clear());

  const run = (playbook: string, ...more: readonly string[]) =>
    fleet().submit([playbook, ...(more.includes('-i') ? [] : ['-i', 'inventory.yml']), ...more]).ended;
  const workersOf = (...hosts: readonly string[]) => hosts.map((host) => fleet().lines(host).join());
  async function refused(pattern: RegExp, ...args: Parameters<typeof run>): Promise<void> {
    const { code, output } = await run(...args);
    assert.match(output, pattern);
    assert.equal(code, 1, output);
    assert.deepEqual(fleet().lines('h1'), []);
  }

  it('returns an id with --detach, which gives attach the recap, the exit code, the reports and a journal to resume @ci', async () => {
    fleet().write({ 'h3.fails': '' }, fleet().out);
    const env = { TS_PLAY_JOURNAL: join(fleet().folder, 'runs') };
    const detached = await fleet().submit(['who.ts', '-i', 'inventory.yml', '--slice', '2', '--detach'], {
      env,
    }).ended;
    assert.match(detached.stdout, /^who-[0-9a-f]{10}\n$/, detached.stderr);
    const junit = join(fleet().folder, 'run.xml');
    const attached = await fleet().start(['attach', detached.id, '--junit', junit], { env }).ended;
    assert.equal(attached.code, 2, attached.output);
    assert.match(attached.stdout, /^h3 +0 +0 +0 +1 /m);
    assert.match(readFileSync(junit, 'utf8'), /tests="4" failures="1"/);
    fleet().clear();
    const resumed = await fleet().start(['resume'], { env }).ended;
    assert.equal(resumed.code, 0, resumed.output);
    assert.deepEqual(workersOf('h1', 'h2', 'h3', 'h4'), ['', '', 'main', '']);
  });

  for (const [playbook, title] of [
    ['who.ts', 'in slices'],
    ['tied.ts', 'in a play that runs on one worker'],
  ] as const)
    it(`contacts each host from a worker of its zone, ${title}`, async () => {
      const { code, output } = await run(playbook, '-i', 'zones.yml');
      assert.equal(code, 0, output);
      assert.deepEqual(workersOf('h1', 'h2', 'd1', 'd2'), ['main', 'main', 'dmz', 'dmz']);
    });

  it('delegates to the default zone if the limit selects only another zone', async () => {
    const { code, output } = await run('delegated.ts', '-i', 'zones.yml', '--limit', 'd1');
    assert.deepEqual([code, workersOf('d1')], [0, ['main']], output);
  });

  it('says what to type if the server or a worker is missing, and leaves no run behind', async () => {
    const address = `127.0.0.1:${await freePort()}`;
    const [noServer] = await Promise.all([
      fleet().start(['who.ts', '-i', 'inventory.yml', '--temporal', address]).ended,
      refused(
        /no worker serves the task queue "idle"\n.*ts-play worker --temporal 127\S+ --queue idle/,
        'who.ts',
        '--queue',
        'idle',
      ),
      refused(/no worker serves the task queue "moon"/, 'who.ts', '-i', 'far.yml'),
      refused(/has no namespace "other"/, 'who.ts', '--namespace', 'other'),
    ]);
    assert.match(noServer.stderr, /can't reach a Temporal server at 127.*next: .*temporal server start-dev/s);
    assert.equal(noServer.code, 1);
    await until(
      'no run is left',
      () => !fleet().server.command('workflow', 'list', '--output', 'json').includes('RUNNING'),
    );
  });

  it('shows diffs and output to its user, while the history has no secret and no content @ci', async () => {
    const { code, output, id } = await run(
      'secret.ts',
      '-e',
      '@secrets.yml',
      '--vault-password-file',
      passwordFile(),
      '-D',
      '-vvv',
    );
    assert.equal(code, 2, output);
    assert.deepEqual(fleet().lines('h1.token'), [SECRETS.token]);
    assert.ok(
      output.includes(`+${SECRETS.content}`) &&
        output.includes(SECRETS.line) &&
        !output.includes(SECRETS.token),
    );
    const history = opened(fleet().server.command('workflow', 'show', '-w', id, '--output', 'json'));
    assert.ok(history.includes('"status":"failed"'), 'the search reads packed events');
    assert.deepEqual(
      Object.values(SECRETS).filter((text) => history.includes(text)),
      [],
    );
    const stranger = await fleet().start(['attach', id, '-D', '-v'], { env: { TS_PLAY_HASH_KEY: 'other' } })
      .ended;
    assert.match(stranger.stdout, /^h1 +0 +2 +0 +1 /m);
    assert.deepEqual(
      Object.values(SECRETS).filter((text) => stranger.output.includes(text)),
      [],
    );
  });

  it('needs the vault password only on the workers @ci', async () => {
    const { code, output } = await run('secret.ts', '-e', '@secrets.yml', '-v');
    assert.equal(code, 2, output);
    assert.deepEqual(fleet().lines('h1.token'), [SECRETS.token]);
    assert.ok(output.includes('h1 | ***') && !output.includes(SECRETS.token), output);
  });

  it('sends no secret of the command line, and no file from outside the project @ci', async () => {
    fleet().write({ 'who.ts': FILES['who.ts'] }, fleet().folder);
    await Promise.all([
      refused(/secrets are not sent through Temporal/, 'who.ts', '-e', 'db_password=hunter22'),
      refused(/the playbook ..\/who.ts is outside the project/, '../who.ts'),
      refused(/no list of hosts/, 'who.ts', '-i', 'h1,h2'),
      refused(/passwords are not sent/, 'who.ts', '-k'),
    ]);
  });

  it('has a worker refuse other code, other sources, and what is not its own', async () => {
    fleet().write({ 'files/text': 'other\n', 'tied.ts': `${FILES['tied.ts']}// other\n` }, checkout());
    try {
      await Promise.all([
        refused(/the fingerprint of the code differs in files\/text/, 'files.ts'),
        refused(/the fingerprint of the code differs in tied.ts/, 'tied.ts'),
      ]);
    } finally {
      fleet().write(FILES, checkout());
    }
    symlinkSync(join(fleet().project, 'who.ts'), join(checkout(), 'link.ts'));
    for (const request of [
      { playbook: '../project/who.ts', inventory: 'inventory.yml' },
      { playbook: 'link.ts', inventory: 'inventory.yml' },
      { playbook: 'who.ts', inventory: join(fleet().project, 'inventory.yml') },
    ])
      await withClient((client) =>
        assert.rejects(
          client.workflow.execute('tsPlay', {
            taskQueue: 'ts-play',
            workflowId: 'foreign',
            args: [{ request }],
          }),
          (error: Error) => /is outside the project/.test(String((error.cause as Error).cause)),
        ),
      );
    assert.deepEqual(fleet().lines('h1'), []);
  });

  it('checks for drift with the schedule of the manual', async () => {
    const [, line = ''] = /^temporal (schedule create.*?)\n```/ms.exec(manual('guide/temporal.md')) ?? [];
    const words = [...line.replaceAll('\\\n', ' ').matchAll(/'([^']*)'|(\S+)/g)].map(
      ([, quoted, word]) => quoted ?? word ?? '',
    );
    fleet().server.command(...words.map((word) => word.replace('site.ts', 'files.ts')));
    fleet().server.command('schedule', 'trigger', '--schedule-id', 'nightly-drift');
    const idOf = () =>
      /"workflowId": "(drift-[^"]+)"/.exec(
        fleet().server.command('workflow', 'list', '--output', 'json'),
      )?.[1];
    await until('the schedule has started the run', idOf);
    const { code, output } = await fleet().submit(['attach', idOf() ?? '']).ended;
    assert.equal(code, 2, output);
    assert.match(output, /h4.*file/s);
    assert.match(
      fleet().server.command('workflow', 'show', '-w', idOf() ?? ''),
      /exit code 2; drift: h1, h2, h3, h4/,
    );
    assert.ok(!existsSync(join(fleet().out, 'h1')));
  });

  it('has an activity for the workflow of the manual', async () => {
    const [, code = ''] = /^```ts\n\/\/ workflows.ts\n(.*?)^```/ms.exec(manual('guide/temporal.md')) ?? [];
    const folder = join(fleet().folder, 'own');
    fleet().write({ 'workflows.ts': code.replace("'site.ts'", "'who.ts', junit: 'run.xml'") }, folder);
    symlinkSync(join(packageRoot, 'node_modules'), join(folder, 'node_modules'));
    fleet().write({ 'h1.fails': '' }, fleet().out);
    installRuntime();
    const connection = await NativeConnection.connect({ address: fleet().server.address });
    const worker = await Worker.create({
      connection,
      taskQueue: 'own',
      workflowsPath: join(folder, 'workflows.ts'),
    });
    const result = await worker.runUntil(
      withClient((client) =>
        client.workflow.execute('release', { taskQueue: 'own', workflowId: 'own', args: ['h1,h2'] }),
      ),
    );
    await connection.close();
    const { errors, hosts, ...summary } = result;
    assert.deepEqual(hosts, { h1: { outcome: 'failed' }, h2: { outcome: 'changed' } });
    assert.deepEqual(summary, { exitCode: 2, changed: ['h2'], failed: ['h1'], unreachable: [] });
    assert.match(
      JSON.stringify(errors),
      /^\[\{"kind":"failed","code":"failed","host":"h1","task":"who","what":"[^"]* 1"/,
    );
    assert.deepEqual(workersOf('h1', 'h2', 'h3'), ['main', 'main', '']);
    assert.match(readFileSync(join(checkout(), 'run.xml'), 'utf8'), /tests="2" failures="1"/);
  });

  it('gives the caller of the workflow the summary of all slices', async () => {
    fleet().write({ 'h1.fails': '' }, fleet().out);
    const execute = (limit: string) => {
      const args = [{ request: { playbook: 'who.ts', inventory: 'inventory.yml', limit }, slice: 1 }];
      return withClient((client) =>
        client.workflow.execute('tsPlay', { taskQueue: 'ts-play', workflowId: `summary-${limit}`, args }),
      );
    };
    const fine = await execute('h2');
    assert.deepEqual([fine.exitCode, fine.hosts, fine.errors], [0, { h2: { outcome: 'changed' } }, []]);
    const { hosts, errors } = await execute('h1,h2').catch(({ cause }) => cause.details[0]);
    assert.deepEqual(hosts, { h1: { outcome: 'failed' }, h2: { outcome: 'changed' } });
    assert.deepEqual([errors.length, errors[0].host, errors[0].code], [1, 'h1', 'failed']);
  });

  async function withClient<T>(work: (client: Client) => Promise<T>): Promise<T> {
    const connection = await Connection.connect({ address: fleet().server.address });
    return work(new Client({ connection })).finally(() => connection.close());
  }
});

/** A text with all that can be decoded and unpacked from it without a key. */
function opened(text: string): string {
  const inner = [...text.matchAll(/[\w+/]{16,}=*/g)].map(([word]) => {
    const bytes = Buffer.from(word, 'base64');
    try {
      return opened(inflateRawSync(bytes).toString());
    } catch {
      return opened(bytes.toString());
    }
  });
  return [text, ...inner].join('\n');
}
