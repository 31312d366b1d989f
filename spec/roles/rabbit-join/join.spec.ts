import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { changeType, join, startMember } from '../../../roles/rabbit-join/join.ts';
import { inEveryShell, type Sandbox } from '../../support/sandbox.ts';
import { down, running } from '../domain/rabbitmq/nodes.ts';

const founder = { node: 'rabbit@a', members: ['rabbit@a'] };

inEveryShell('a change of membership', (box) => {
  /** The calls of the broker's commands, without the wrapper. */
  const commands = () =>
    box()
      .calls()
      .filter(([name]) => name === 'runuser' || name === 'systemctl')
      // runuser -u rabbitmq -- rabbitmqctl -q
      .map((call) => call.slice(call[0] === 'runuser' ? 6 : 0).join(' '))
      .filter((call) => !/^systemctl (is-active|show)/.test(call));
  const run = (script: ReturnType<typeof changeType>) => box().run(script, { setE: true });

  beforeEach(() => machine(box()));

  it('runs the commands of a join in order', async () => {
    assert.equal((await run(join(founder, 'ram', running('c', { version: '3.13.7' }), false))).code, 0);
    assert.deepEqual(commands(), ['stop_app', 'reset', 'join_cluster --ram rabbit@a', 'start_app']);
  });

  it('stops and starts the application without the tool if the broker takes direct calls', async () => {
    box().standIn('erl_call', 'systemctl "$(grep -oE "rabbit:(stop|start)")"; echo ts_play_done');
    assert.equal((await run(join(founder, 'disc', running('c', { version: '3.13.7' }), false))).code, 0);
    assert.deepEqual(commands(), [
      'systemctl rabbit:stop',
      'reset',
      'join_cluster rabbit@a',
      'systemctl rabbit:start',
    ]);
  });

  it('starts the node again if a step fails', async () => {
    const node = running('c', { version: '3.13.7' });
    const stale = { node: 'rabbit@a', members: ['rabbit@a', 'rabbit@c'] };
    for (const step of ['forget_cluster_node', 'reset', 'join_cluster']) {
      writeFileSync(box().path('fails'), step);
      const reply = await run(join(stale, 'disc', node, false));
      assert.equal(reply.code, 1);
      assert.match(reply.stderr, new RegExp(`${step} went wrong`));
      assert.equal(commands().at(-1), 'start_app');
    }
    writeFileSync(box().path('fails'), 'change_cluster_node_type');
    assert.equal((await run(changeType('ram'))).code, 1);
    assert.deepEqual(commands(), ['stop_app', 'change_cluster_node_type ram', 'start_app']);
  });

  it('stops nothing if the founding node can’t be reached', async () => {
    box().standIn('bash');
    box().standIn('timeout', 'exit 1');
    const reply = await run(join(founder, 'disc', running('c'), false));
    assert.equal(reply.code, 1);
    assert.match(reply.stderr, /can't connect to port 4369 of a \(no answer/);
    assert.deepEqual(commands(), []);
  });

  it('moves the data folder of a forgotten node aside', async () => {
    writeFileSync(box().path('unit'), 'inactive');
    const folder = box().path('var/lib/rabbitmq/mnesia/rabbit@c');
    mkdirSync(folder, { recursive: true });
    writeFileSync(`${folder}/cluster_nodes.config`, 'old');
    await run(join(founder, 'disc', down('c', ['rabbit@a', 'rabbit@c']), true));
    assert.ok(!existsSync(folder));
    const [aside = ''] = readdirSync(box().path('var/lib/rabbitmq')).filter((name) =>
      name.startsWith('put-aside'),
    );
    const kept = box().path('var/lib/rabbitmq', aside, 'rabbit@c/cluster_nodes.config');
    assert.equal(readFileSync(kept, 'utf8'), 'old');
    assert.deepEqual(commands().slice(0, 2), [
      'systemctl stop rabbitmq-server',
      'systemctl start rabbitmq-server',
    ]);
  });

  it('restarts the unit if the application does not start in the running VM', async () => {
    writeFileSync(box().path('fails'), 'start_app');
    const reply = await run(startMember('disc'));
    assert.equal(reply.code, 0, reply.stderr);
    assert.match(reply.stderr, /start_app went wrong[\s\S]*restarting the unit/);
    assert.deepEqual(commands().slice(0, 4), [
      'start_app',
      'systemctl stop rabbitmq-server',
      'systemctl start rabbitmq-server',
      'await_startup --timeout=120',
    ]);
  });

  it('starts the application or the unit, and then changes the node type', async () => {
    writeFileSync(box().path('type'), 'ram');
    await run(startMember('ram'));
    assert.deepEqual(commands().slice(0, 2), ['start_app', 'await_startup --timeout=120']);
    writeFileSync(box().path('unit'), 'inactive');
    await run(startMember('disc'));
    const done = commands();
    assert.equal(done[0], 'systemctl start rabbitmq-server');
    assert.ok(done.includes('change_cluster_node_type disc'));
    writeFileSync(box().path('type'), 'failed');
    await run(startMember('disc'));
    assert.ok(!commands().join().includes('change_cluster_node_type'));
  });
});

/** A machine with fake tools, which are controlled by files. */
function machine(box: Sandbox): void {
  box.rebase('/var/lib/rabbitmq', '/etc/rabbitmq');
  writeFileSync(box.path('fails'), '');
  writeFileSync(box.path('unit'), 'active');
  writeFileSync(box.path('type'), 'disc');
  box.standIn('hostname', 'echo c');
  box.standIn('timeout', 'exit 0');
  box.standIn('erl_call', 'cat >/dev/null; echo "TSPLAY=$(cat @ROOT@/type):END"');
  box.standIn('systemctl', 'case $1 in is-active) grep -q "^active$" @ROOT@/unit ;; esac');
  box.standIn(
    'runuser',
    `shift 5
! grep -qx "$1" @ROOT@/fails || { echo "$1 went wrong" >&2; exit 69; }`,
  );
}
