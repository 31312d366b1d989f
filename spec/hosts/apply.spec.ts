import assert from 'node:assert/strict';
import { mkdtemp, open, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { until } from '../support/polling.ts';
import { labWithoutBrokers, scriptsAtWork } from './support/cluster.ts';
import { lab, on, type Played, play, troubles } from './support/lab.ts';
import { assertKilled, succeeded } from './support/outcomes.ts';

const HOST = 'hadoop001';

/** When a script outlives its run, the next run is refused until the script has ended. */
describe('applies that outlive their run on a real host @full', function () {
  this.timeout('5m');

  let folder: string;
  before(async () => {
    await labWithoutBrokers([HOST]);
    folder = await mkdtemp(join(tmpdir(), 'ts-play-apply-'));
  });
  after(async () => {
    await rm(folder, { recursive: true, force: true });
    await lab('down');
  });
  beforeEach(() => on(HOST, 'rm -f /root/counter /root/end'));

  /** Appends A, prints until a file tells it to end, and appends B. */
  const count = `action({ title: 'count', run: sh\`echo A >>/root/counter
i=0; while [ $i -lt 1000 ] && [ ! -e /root/end ]; do echo "at $i"; echo "still at $i" >&2; /bin/echo more; i=$((i + 1)); sleep 0.1; done
echo B >>/root/counter\` })`;
  async function playbook(tasks: string, more = ''): Promise<string> {
    const file = join(folder, 'counter.ts');
    await writeFile(
      file,
      `import { action, definePlaybook, file, reboot, requireReboot, sh, until } from 'ts-play';
export default definePlaybook({ ${more} plays: [{ name: 'x', hosts: '${HOST}', tasks: [${tasks}] }] });\n`,
    );
    return file;
  }
  const locked = "lock: { name: 'counter', hosts: 'hadoop001' },";
  const counted = () => on(HOST, "tr -d '\\n' </root/counter");
  const underway = () => scriptsAtWork(HOST);

  /** Sends a signal to the run as soon as its script is running. */
  function signalled(file: string, signal: NodeJS.Signals): Promise<Played> {
    return play(file, [], {
      onLine: (line, kill) => {
        if (line.includes('"at 10"')) kill(signal);
      },
    });
  }
  /** Ends the script, and waits until it has ended. */
  async function end(): Promise<void> {
    await on(HOST, ': >/root/end');
    await until(underway, (pids) => pids === '', 60);
  }
  const who =
    /\\"count\\" of \S+counter\.ts, run by \S+@\S+ \(process \d+\), since 20\d\d-\S+; process \d+ on the host/;

  for (const [how, more] of [
    ['without a lock', ''],
    ['with a lock', locked],
  ] as const) {
    it(`refuses the next run while the script of a killed one runs, ${how}`, async () => {
      const file = await playbook(count, more);
      await assertKilled(signalled(file, 'SIGKILL'));
      const refused = await play(file);
      assert.equal(refused.code, 2, troubles(refused));
      assert.match(JSON.stringify(refused.events), who);
      assert.match(JSON.stringify(refused.events), /kill -TERM -\d+/);
      assert.equal(await counted(), 'A');
      await end();
      assert.equal(await counted(), 'AB', 'the script that was left alone did not come to its end');
      const next = await play(file);
      assert.equal(next.code, 0, troubles(next));
      assert.equal(await counted(), 'ABAB');
    });

    it(`follows the same script of a killed run with --follow, and takes its result, ${how}`, async () => {
      const file = await playbook(count, more);
      await assertKilled(signalled(file, 'SIGKILL'));
      const next = await play(file, ['--follow'], {
        onLine: (line) => {
          if (line.includes('"at 20"')) void on(HOST, ': >/root/end');
        },
      });
      assert.equal(next.code, 0, troubles(next));
      assert.equal(await counted(), 'AB', 'the script ran again');
    });
  }

  const drop = () => on(HOST, 'kill -KILL $(pgrep -f "^sshd: root@notty")').catch(() => {});

  it('continues to follow its script after lost connections, and holds its lock again', async () => {
    const isLocked = () => on(HOST, 'flock -n /run/lock/ts-play-counter true && echo free || echo held');
    const drops: Promise<unknown>[] = [];
    const locks: Promise<string>[] = [];
    // The lines that the run has missed can arrive before it takes the lock again.
    const lockAfterDrops = async () => {
      await Promise.all(drops);
      return until(isLocked, (state) => state === 'held', 60);
    };
    // Those of killed runs stay for an hour.
    const logs = () => on(HOST, 'ls -d /dev/shm/ts-play-log-*/shell 2>/dev/null || :');
    const before = await logs();
    const played = await play(await playbook(count, locked), [], {
      onLine: (line) => {
        if (line.includes('"at 10"') || line.includes('"at 20"')) drops.push(drop());
        if (line.includes('"at 90"')) locks.push(lockAfterDrops().finally(() => on(HOST, ': >/root/end')));
      },
    });
    assert.equal(played.code, 0, troubles(played));
    assert.equal(await counted(), 'AB');
    assert.deepEqual(await Promise.all(locks), ['held']);
    const printed = played.events.flatMap((event) =>
      event.type === 'output' && event.line.startsWith('at ') ? [event.line] : [],
    );
    assert.ok(printed.length > 90);
    assert.deepEqual(
      printed,
      printed.map((_, i) => `at ${i}`),
      'lines were lost or repeated',
    );
    assert.equal(await logs(), before);
  });

  it('waits for the script of a killed run with --wait, and then changes the host', async () => {
    const file = await playbook(count);
    await assertKilled(signalled(file, 'SIGKILL'));
    const next = await play(file, ['--wait'], {
      onLine: (line) => {
        if (line.includes('waiting for the end of')) void on(HOST, ': >/root/end');
      },
    });
    assert.equal(next.code, 0, troubles(next));
    assert.equal(await counted(), 'ABAB');
  });

  it('refuses another run also between two changes, but not check mode', async () => {
    const idle =
      "until({ that: 'it may end', probe: sh`ls /root/end`, holds: ({ code }) => code === 0 || 'no', within: 240 })";
    const file = await playbook(`action({ title: 'first', run: sh\`:\` }), ${idle}`);
    const others: Promise<Played>[] = [];
    const first = await play(file, [], {
      onLine: (line) => {
        if (!/"type":"applying".*it may end/.test(line)) return;
        const change = playbook("file({ path: '/root/other', content: 'x' })");
        const both = change.then(
          async (other) => [await play(other, ['--check']), await play(other)] as const,
        );
        others.push(
          both.then(([check]) => check),
          both.then(([, run]) => run).finally(() => on(HOST, ': >/root/end')),
        );
      },
    });
    assert.equal(first.code, 0, troubles(first));
    const [check, refused] = await Promise.all(others);
    assert.equal(check?.code, 0);
    assert.equal(refused?.code, 2);
    assert.match(JSON.stringify(refused.events), /another run is changing this host/);
  });

  it('restarts the host if a task requires it, and continues', async () => {
    const tasks = `file({ path: '/etc/new', content: 'x' }, { notify: requireReboot }), reboot(), reboot({}, { title: 'again' }),
file({ path: '/run/after', content: 'x' })`;
    const boot = () => on(HOST, 'cat /proc/sys/kernel/random/boot_id');
    const before = await boot();
    const changes = ({ events }: Played) =>
      events.flatMap((event) => (event.type === 'task' ? [[event.task, event.changes]] : []));
    const predicted = await play(await playbook(tasks), ['--check']);
    const played = await play(await playbook(tasks));
    assert.deepEqual(changes(succeeded(predicted)), changes(succeeded(played)));
    assert.equal(played.code, 0, troubles(played));
    const after = await boot();
    assert.notEqual(after, before);
    assert.equal(await on(HOST, 'cat /run/after'), 'x');
    const next = await play(await playbook(tasks));
    assert.equal(next.recap.hosts[HOST]?.changed, 0, troubles(next));
    assert.equal(await boot(), after);
  });

  it('has more branches than channels, which all send the same file', async () => {
    await writeFile(join(folder, 'same'), Buffer.alloc(3_000_000, 'x'));
    const file = join(folder, 'branches.ts');
    await writeFile(
      file,
      `import { definePlaybook, file, parallel, sh } from 'ts-play';
const copy = (i: number) => file({ path: '/root/same' + i, source: 'same', validate: () => sh\`sleep 0.\${i % 3}\` });
export default definePlaybook({
  plays: parallel(...Array.from({ length: 12 }, (_, i) => ({ name: 'p' + i, hosts: '${HOST}', tasks: [copy(i)] }))),
});\n`,
    );
    const played = await play(file);
    assert.equal(played.code, 0, troubles(played));
    assert.equal(await on(HOST, 'cat /root/same* | wc -c'), '36000000');
  });

  it('locks, uploads as another user and notifies without root, under three names of one machine', async () => {
    await writeFile(join(folder, 'data'), 'a\0b');
    const inventory = join(folder, 'names.yml');
    await writeFile(
      inventory,
      'all: { hosts: { a: , b: , c: }, vars: { ansible_host: 192.0.2.11, ansible_connection: lab, ansible_become: false } }',
    );
    const file = join(folder, 'names.ts');
    await writeFile(
      file,
      `import { definePlaybook, file, sh } from 'ts-play';
const notify = { name: 'note', script: sh\`id -un >>"$HOME/noted"\` };
export default definePlaybook({ lock: { name: 'names', hosts: 'all' }, plays: [{ name: 'x', hosts: 'all', tasks: ({ name }) => [
  file({ path: '/home/plain/copy-' + name, source: 'data' }, { as: 'plain', notify }),
] }] });\n`,
    );
    for (const user of ['ops', 'plain']) {
      const played = await play(file, ['-u', user], { inventory });
      assert.equal(played.code, 0, troubles(played));
      assert.equal(await on(HOST, `xargs </home/${user}/noted`), `${user} ${user} ${user}`);
      assert.equal(await on(HOST, "cat /home/plain/copy-? | tr '\\0' -; rm /home/plain/copy-?"), 'a-ba-ba-b');
    }
    assert.equal(await on(HOST, "find /var/tmp /home -name 'ts-play-*' -o -name 'tasks--*'"), '');
  });

  it('runs a handler with become that has failed without it', async () => {
    const file = await playbook(
      "file({ path: '/home/ops/conf', content: 'x' }, { notify: { name: 'count', script: sh`echo A >>/root/counter` } })",
    );
    const asOps = (become: boolean) => play(file, ['-e', `{ansible_user: ops, ansible_become: ${become}}`]);
    assert.equal((await asOps(false)).code, 2);
    assert.equal((await asOps(true)).code, 0);
    assert.equal(await counted(), 'A');
  });

  it('warns once if /proc hides the runs of others', async () => {
    const file = await playbook("action({ title: 'a', run: sh`:` }), action({ title: 'b', run: sh`:` })");
    await on(HOST, 'mount -o remount,hidepid=2 /proc');
    const { events } = await play(file, ['-e', '{ansible_user: plain, ansible_become: false}']).finally(() =>
      on(HOST, 'mount -o remount,hidepid=0 /proc'),
    );
    assert.equal(events.filter((event) => event.type === 'warning' && /hidepid/.test(event.text)).length, 1);
  });

  it('ends a script cleanly when its run gets SIGHUP', async () => {
    const hungUp = await signalled(await playbook(count), 'SIGHUP');
    assert.equal(hungUp.code, 130);
    assert.deepEqual(
      hungUp.recap.interrupted?.map(({ task }) => task),
      ['count'],
    );
    assert.equal(await underway(), '');
    assert.equal(await counted(), 'A');
  });

  it('leaves no files of an incomplete upload, or of one that was killed before its apply', async () => {
    const big = join(folder, 'big');
    const handle = await open(big, 'w');
    await handle.truncate(400 * 1024 * 1024);
    await handle.close();
    let cutting: Promise<void> | undefined;
    const sending = play(await playbook(`file({ path: '/root/big', source: '${big}' })`), [], {
      onLine: (_line, kill) => {
        cutting ??= cut(kill);
      },
    });
    const left = () => on(HOST, 'ls -d /var/tmp/ts-play-* 2>/dev/null || :');
    async function cut(kill: (signal: NodeJS.Signals) => void): Promise<void> {
      await until(() => on(HOST, 'ls /var/tmp/ts-play-*/*.part 2>/dev/null || :'), Boolean, 120);
      kill('SIGKILL');
    }
    await assertKilled(sending);
    await cutting;
    // The state after a run that was killed after its upload: the folder of a shell that has ended, with the uploaded
    // file.
    await on(HOST, 'mkdir /var/tmp/ts-play-1-1.ab12ab12ab12.abcdef; : >/var/tmp/ts-play-$(printf "%064d" 7)');
    const next = await play(await playbook("file({ path: '/root/small', content: 'x' })"));
    assert.equal(next.code, 0, troubles(next));
    assert.equal(await left(), '');
  });
});
