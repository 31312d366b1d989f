import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { HostFacts } from '../../lib/model/fact-types.ts';
import { labWithoutBrokers, scriptsEnded } from './support/cluster.ts';
import { INVENTORY, LAB, lab, on, play, troubles, tsPlay } from './support/lab.ts';
import { assertKilled, assertUnchanged, changedTasks } from './support/outcomes.ts';

/** Interrupted runs report the tasks that were running, and the next run completes them. */
describe('a run on real hosts @ci', function () {
  this.timeout('5m');

  let folder: string;
  before(async () => {
    await labWithoutBrokers();
    folder = await mkdtemp(join(tmpdir(), 'ts-play-interrupt-'));
  });
  after(async () => {
    await rm(folder, { recursive: true, force: true });
    await lab('down');
  });

  async function playbook(tasks: string): Promise<string> {
    const file = join(folder, 'play.ts');
    await writeFile(
      file,
      `import { action, command, definePlaybook, file, sh } from 'ts-play';
const owed = { name: 'tell', script: sh\`echo told >>/root/told\` };
export default definePlaybook({ plays: [{ name: 'x', hosts: 'hadoop001', tasks: [${tasks}] }] });\n`,
    );
    return file;
  }

  const slow = "action({ title: 'slow', run: sh`echo begun; sleep 271` })";

  it('can be an ad hoc command', async () => {
    const hosts = ['brokers', '-i', INVENTORY, '-e', `lab_name=${LAB}`];
    const uptime = await tsPlay(['exec', ...hosts, '--', 'hostname']);
    assert.deepEqual(
      [uptime.code, uptime.stdout.trim().split('\n').sort()],
      [0, ['hadoop001', 'hadoop002', 'hadoop003'].map((name) => `${name} | ${name}`)],
      uptime.stderr,
    );
    const facts = await tsPlay(['facts', ...hosts, '--output', 'json']);
    const { hadoop001 } = JSON.parse(facts.stdout) as Record<string, HostFacts>;
    assert.deepEqual(
      [hadoop001?.os.id, hadoop001?.serviceManager, hadoop001?.packageManager],
      ['debian', 'systemd', 'apt'],
    );
  });

  it('ends on Ctrl-C with 130, reports the running task, and leaves no process on the host', async () => {
    const played = await play(await playbook(slow), [], {
      onLine: (line, kill) => {
        if (line.includes('"begun"')) kill('SIGINT');
      },
    });
    assert.equal(played.code, 130, troubles(played));
    assert.equal(played.recap.exitCode, 130);
    assert.deepEqual(
      played.recap.interrupted?.map(({ host, task }) => `${host} ${task}`),
      ['hadoop001 slow'],
    );
    assert.equal(await on('hadoop001', 'pgrep -fx "sleep 271" || echo gone'), 'gone');
  });

  it('runs a pending handler in the next run when this one was killed before it', async () => {
    await on('hadoop001', 'rm -f /root/told /etc/owing');
    const file = "file({ path: '/etc/owing', content: 'new\\n' }, { notify: owed })";
    await assertKilled(
      play(await playbook(`${file}, ${slow}`), [], {
        onLine: (line, kill) => {
          if (line.includes('"begun"')) kill('SIGKILL');
        },
      }),
    );
    assert.equal(
      await on('hadoop001', 'cat /etc/owing; cat /root/told 2>/dev/null || echo untold'),
      'new\nuntold',
    );
    const check = await play(await playbook(file), ['--check']);
    assert.deepEqual(changedTasks(check), ['hadoop001 | tasks | tell']);
    const refused = await play(await playbook(file));
    assert.equal(refused.code, 2, 'the script of the killed run still runs');
    const [end = ''] = /kill -TERM -\d+/.exec(troubles(refused)) ?? [];
    assert.notEqual(end, '', troubles(refused));
    await on('hadoop001', end);
    await scriptsEnded(['hadoop001']);
    const next = await play(await playbook(file));
    assert.deepEqual(changedTasks(next), ['hadoop001 | tasks | tell']);
    assert.equal(await on('hadoop001', 'cat /root/told'), 'told');
    const last = await play(await playbook(file));
    assertUnchanged(last);
  });

  it('reports the running task when the connection is lost during a change @full', async () => {
    let cut: Promise<string> | undefined;
    const played = await play(await playbook(slow), [], {
      onLine: (line) => {
        if (line.includes('"begun"')) cut ??= lab('kill', 'hadoop001');
      },
    });
    await cut;
    assert.equal(played.code, 4, troubles(played));
    assert.equal(played.recap.hosts.hadoop001?.unreachable, 1);
    const lost = played.events.find((event) => event.type === 'unreachable');
    assert.match(JSON.stringify(lost), /slow/);
    await lab('start', 'hadoop001');
  });
});
