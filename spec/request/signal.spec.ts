import assert from 'node:assert/strict';
import { chmodSync, existsSync, readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  action,
  block,
  commandSecret,
  encryptVault,
  file,
  loadInventory,
  type Play,
  prepare,
  type RunResult,
  run,
  sh,
} from '../../lib/index.ts';
import { type RequestContext, type RunRequest, runRequest } from '../../roles/program/project.ts';
import { Workplace } from '../cli/command.ts';

describe('the signal of a run @ci', () => {
  let place: Workplace;
  /** A script whose child outlasts the spec. */
  let slow: string;
  const hostWith = (vars = {}) => ({ all: { hosts: { here: { ansible_connection: 'local', ...vars } } } });
  const playbookOf = (play: Partial<Play>) => ({ plays: [{ name: 'p', hosts: 'all', tasks: [], ...play }] });
  const start =
    (play: Partial<Play>, request: Partial<RunRequest> = {}, context: RequestContext = {}) =>
    (signal: AbortSignal) =>
      runRequest(
        { playbook: place.path('p'), journal: false, ...request },
        {
          playbook: playbookOf(play),
          ...(request.inventory ? {} : { inventory: hostWith() }),
          ...context,
          signal,
        },
      );
  const read = (path: string) => (existsSync(path) ? readFileSync(path, 'utf8') : '');
  const forever = () => {
    place.write({ pid: 'none\n' });
    return new Promise<never>(() => {});
  };
  beforeEach(() => {
    place = new Workplace();
    slow = place.path('slow');
    place.write({ slow: `#!/bin/sh\nsleep 90 &\necho $! >${place.path('pid')}\nwait\n` });
    chmodSync(slow, 0o755);
  });
  afterEach(() => place.dispose());

  async function until(holds: () => boolean): Promise<void> {
    for (let tries = 0; tries < 2000 && !holds(); tries += 1) await sleep(20);
    assert.ok(holds());
  }

  async function assertEnds(begin: (signal: AbortSignal) => Promise<RunResult>): Promise<void> {
    const stop = new AbortController();
    const running = begin(stop.signal);
    await Promise.race([running, until(() => read(place.path('pid')).endsWith('\n'))]);
    stop.abort();
    const { exitCode, errors } = await running;
    assert.deepEqual([exitCode, errors], [130, [{ kind: 'aborted', code: 'aborted', what: 'interrupted' }]]);
    const pid = read(place.path('pid')).trim();
    // The command line of a zombie is empty.
    await until(() => read(`/proc/${pid}/cmdline`) === '');
  }

  const write = () => file({ path: place.path('out'), content: commandSecret(slow) });
  const waits: Readonly<Record<string, () => Parameters<typeof assertEnds>[0]>> = {
    'an inventory script': () => start({}, { inventory: slow }),
    'an inventory function': () => start({}, {}, { inventory: forever }),
    'the secret of a listed task': () => start({ tasks: [write()] }),
    'the secret of a script in a block': () =>
      start({
        tasks: block({ tasks: [action({ title: 'a', run: sh`echo ${commandSecret(slow)}` })], always: [] }),
      }),
    'the secret of a task function': () => start({ tasks: () => [write()] }),
    'the secret in a template of the connection': () => {
      place.write({
        'hosts.yml': `all:\n  hosts:\n    here:\n      ansible_connection: '{{ how }}'\n      how: !secret-command ${slow}\n`,
      });
      return start({}, { inventory: place.path('hosts.yml') });
    },
    'the secret of a password': () => start({}, {}, { becomePassword: commandSecret(slow) }),
    'the secret of a vault password': () => start({}, {}, { vault: { passwords: [commandSecret(slow)] } }),
    'the checks for an executor': () => start({ tasks: [write()] }, {}, { executor: run }),
    'a gate': () => start({ gates: [{ name: 'g', check: forever }] }),
    confirm: () => start({ tasks: [action({ title: 'a', run: sh`true` })] }, {}, { confirm: forever }),
    connect: () => start({ tasks: [action({ title: 'a', run: sh`true` })] }, {}, { connect: forever }),
  };
  for (const [name, begin] of Object.entries(waits))
    it(`ends the wait for ${name}`, () => assertEnds(begin()));

  it('ends a vault password script', async () => {
    place.write({ 'hosts.yml': await encryptVault('all:\n', { passwords: ['open sesame'] }) });
    await assertEnds(start({}, { inventory: place.path('hosts.yml'), vaultPasswordFile: slow }));
  });

  it('makes functions without an exit code throw', async () => {
    const signal = AbortSignal.abort();
    await assert.rejects(loadInventory(slow, { signal }), { kind: 'aborted' });
    const inventory = await loadInventory(hostWith());
    await assert.rejects(prepare(playbookOf({}), { inventory, signal }), { kind: 'aborted' });
    assert.equal(read(place.path('pid')), '');
  });

  it('is possible because a task leaves its command to the run, which runs it once', async () => {
    const content = commandSecret(`echo x >>${place.path('count')}; echo k7-example`);
    const task = file({ path: place.path('out'), content });
    assert.equal(read(place.path('count')), '');
    await start({ tasks: [task] })(new AbortController().signal);
    assert.deepEqual([read(place.path('out')), read(place.path('count'))], ['k7-example', 'x\n']);
    assert.ok(String(task.probe.script).includes(place.path('out')));
  });
});
