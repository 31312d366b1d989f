import assert from 'node:assert/strict';
import { action, file, type RunEvent, type RunRequest, sh } from '../../../lib/index.ts';
import { loader, setUpLoader } from '../../../lib/load/loader.ts';
import { runRequest, undoRun } from '../../../lib/request/index.ts';
import { eachWorld, rewriting, saidIn } from './world.ts';

describe('undo beside another run @ci', () => {
  const world = eachWorld();
  beforeEach(() => {
    world().sh(`for f in a.1 a.2 b.1 b.2; do echo old >$f; done
      echo 'all: { hosts: { a: , b: }, vars: { ansible_connection: local } }' >../hosts.yml`);
  });

  const { notice } = loader();
  beforeEach(() => setUpLoader({ notice: (text) => text.includes('waiting for the end') && proceed() }));
  afterEach(() => setUpLoader({ notice }));

  const context = () => ({
    cwd: world().top,
    connect: async ({ name }: { readonly name: string }) =>
      rewriting(world(), [[`${world().top}/HOST`, `${world().store}-${name}`]]),
  });
  const on = (controller: string) => ({
    inventory: 'hosts.yml',
    journal: `${world().top}/${controller}`,
    undo: `${world().top}/HOST`,
  });
  const state = () => world().sh('cat a.1 a.2 b.1 b.2 | xargs');
  const proceed = () => world().sh('touch ../go');

  /** Writes two files on one host after the other. With `onPause`, it stops after the first file until {@link proceed}. */
  async function deploy(controller: string, content: string, onPause?: () => void, request = {}) {
    const write = (path: string) => file({ path: world().at(path), content: `${content}\n` });
    const pause = action({
      title: 'pause',
      run: sh`echo paused; for i in $(seq 400); do [ ! -e ${`${world().top}/go`} ] || break; sleep 0.05; done`,
    });
    const tasks = ({ name }: { readonly name: string }) => [
      write(`${name}.1`),
      ...(onPause ? [pause] : []),
      write(`${name}.2`),
    ];
    const { exitCode } = await runRequest(
      { playbook: 'site.ts', ...on(controller), ...request },
      {
        ...context(),
        playbook: { plays: [{ name: 'p', hosts: 'all', serial: 1, tasks }] },
        onEvent: (event) => void (event.type === 'output' && onPause?.()),
      },
    );
    assert.equal(exitCode, 0);
  }

  async function undo(run?: number, request: Partial<RunRequest> = {}, approve?: () => Promise<boolean>) {
    const events: RunEvent[] = [];
    const onEvent = (event: RunEvent) => {
      events.push(event);
      if (event.type === 'warning' && event.code === 'host-lease') proceed();
    };
    const { exitCode } = await undoRun(
      run,
      { ...on('laptop'), ...request },
      { ...context(), onEvent, approve },
    );
    return { exitCode, said: saidIn(events) };
  }

  /** Calls `work` while the second run has changed only its first file. */
  async function during(controller: string, work: () => Promise<unknown>) {
    await deploy('laptop', 'first');
    const paused = Promise.withResolvers<void>();
    const second = deploy(controller, 'second', paused.resolve);
    await Promise.race([paused.promise, second]);
    await work().finally(proceed);
    await second;
  }

  for (const [controller, run, limit, left, tier = ' @full'] of [
    ['ci', undefined, undefined, 'first first first first', ''],
    ['ci', undefined, 'b', 'second second first first'],
    ['laptop', undefined, undefined, 'first first first first'],
    ['laptop', 2, undefined, 'first first first first'],
  ] as const)
    it(`waits for the run of ${controller} before it selects: ${JSON.stringify({ run, limit })}${tier}`, async () => {
      await during(controller, () => undo(run, { wait: true, ...(limit && { limit }) }));
      assert.equal(state(), left);
    });

  it('refuses without --wait, before it asks @full', async () => {
    await during('ci', () =>
      assert.rejects(
        undo(undefined, { wait: false }, async () => assert.fail('asked')),
        { code: 'locked' },
      ),
    );
    assert.equal(state(), 'second second second second');
  });

  for (const [records, request, tier] of [
    ['with', {}, ''],
    ['without', { undo: false }, ' @full'],
  ] as const)
    it(`changes nothing after a run ${records} records during its question${tier}`, async () => {
      await deploy('laptop', 'first');
      const other = () => deploy('ci', 'second', undefined, { limit: 'b', ...request }).then(() => true);
      const { exitCode, said } = await undo(undefined, {}, other);
      assert.deepEqual([exitCode, state()], [2, 'first first second second'], said);
      assert.match(said, /another run has changed \w+ since undo/);
    });
});
