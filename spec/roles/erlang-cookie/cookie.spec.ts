import assert from 'node:assert/strict';
import {
  chmodSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { secret } from '../../../lib/index.ts';
import { cookie } from '../../../roles/erlang-cookie/cookie.ts';
import { statesOf } from '../../resources.ts';
import { applyOnce, converge, inEveryShell, look, type Sandbox, whats } from '../../support/sandbox.ts';
import { callsIn } from '../domain/rabbitmq/calls.ts';

const NEW = 'NEWCOOKIE0123456789NEWCOOKIE';
const OLD = 'OLDCOOKIE0123456789OLDCOOKIE';
const FOLDER = 'var/lib/rabbitmq/mnesia/rabbit@broker1';
const MEMBERS = '{[rabbit@broker1,rabbit@broker2],[rabbit@broker1]}.';
const task = cookie({ cookie: secret(NEW) });
const reply = (stdout: string) => ({ code: 0, stdout, stderr: '' });

describe('the Erlang cookie', () => {
  it('is never shown', () => {
    assert.ok(!`${task.title}${task.probe.script}${JSON.stringify(statesOf(task))}`.includes(NEW));
    const assessment = task.assess(reply('access=644 rabbitmq rabbitmq\nsha256=00112233445566778899'), []);
    assert.ok(!JSON.stringify(assessment.changes).includes(NEW));
    const { script } = assessment.apply();
    assert.ok(!String(script).includes(NEW));
    assert.ok(script.reveal().includes(NEW));
  });

  it('reports changes of value and access separately', () => {
    const changesOf = (stdout: string) => task.assess(reply(stdout), []).changes;
    const sha256 = secret(NEW).fingerprint();
    assert.deepEqual(changesOf(`access=400 rabbitmq rabbitmq\nsha256=${sha256}`), []);
    assert.deepEqual(changesOf(`access=777 root root\nsha256=${sha256}`), [
      { what: 'access', from: '777 root root', to: '400 rabbitmq rabbitmq' },
    ]);
    assert.deepEqual(changesOf(''), [{ what: 'cookie', from: 'none', to: `sha256:${sha256.slice(0, 12)}` }]);
    assert.deepEqual(whats(changesOf(`access=400 rabbitmq rabbitmq\nsha256=${sha256}\nstopped=yes`)), [
      'broker',
    ]);
  });

  it('needs an installed broker', () => {
    assert.throws(() => task.assess(reply('user=missing'), []), /RabbitMQ is not installed/);
  });
});

inEveryShell('the Erlang cookie', (box) => {
  const file = () => box().path('var/lib/rabbitmq/.erlang.cookie');
  const marker = () => box().path('var/lib/ts-play/owed/erlang-cookie--start');
  const verbs = () =>
    box()
      .calls()
      .filter(([name, verb]) => name === 'systemctl' && verb !== 'show' && verb !== 'is-active')
      .map(([, verb]) => verb);
  const seen = (verb: string) => readFileSync(box().path(`cookie-at-${verb}`), 'utf8').trim();
  /** Replaces the file, because only root can write to a read-only file. */
  const restoreOldCookie = () => {
    rmSync(file(), { force: true });
    writeFileSync(file(), `${OLD}\n`, { mode: 0o400 });
  };

  // The spec replaces the tools for owners and systemd, which is not possible in every sandbox.
  if (!box.canReplaceTools) return;
  beforeEach(() => {
    machine(box());
    restoreOldCookie();
  });

  it('is replaced while the broker is stopped', async () => {
    assert.deepEqual(whats((await converge(box(), task)).changes), ['cookie']);
    assert.deepEqual(verbs(), ['stop', 'start']);
    assert.equal(seen('stop'), OLD);
    assert.equal(seen('start'), NEW);
    assert.equal(readFileSync(file(), 'utf8'), NEW);
    assert.equal(statSync(file()).mode & 0o777, 0o400);
    assert.ok(!existsSync(marker()));
    assert.deepEqual(readdirSync(box().path('var/lib/rabbitmq')), ['.erlang.cookie', 'mnesia']);
    assert.deepEqual((await converge(box(), task)).changes, []);
  });

  describe('with a running node that accepts commands', () => {
    /** Simulates a node, which answers only after it has accepted a cookie. */
    const node = (
      taking = "cp var/lib/rabbitmq/.erlang.cookie was; echo yes >took; echo 'TSPLAY=accepted:END'",
    ) => {
      box().standIn('hostname', 'echo broker1');
      box().standIn(
        'runuser',
        `shift 3; case $* in *'eval node().') cd @ROOT@; [ -e took ]; exit ;; esac; exec "$@"`,
      );
      box().standIn('erl_call', `cd @ROOT@; cat >>received; ${taking}`);
    };

    it('is set in the node without a restart, and sent only over stdin', async () => {
      node();
      assert.deepEqual(whats((await converge(box(), task)).changes), ['cookie']);
      const calls = box().calls();
      assert.deepEqual(
        calls.filter(([name, verb]) => name === 'systemctl' && verb !== 'show' && verb !== 'is-active'),
        [],
      );
      assert.ok(!JSON.stringify(calls).includes(NEW), 'no argument contains it');
      assert.deepEqual(callsIn(readFileSync(box().path('received'), 'utf8')), [['cookie:set', NEW]]);
      assert.equal(readFileSync(box().path('was'), 'utf8').trim(), OLD);
      assert.equal(readFileSync(file(), 'utf8'), NEW);
      assert.ok(!existsSync(marker()));
    });

    it('never stops a member that serves clients', async () => {
      node('exit 1');
      writeFileSync(`${box().path(FOLDER)}/cluster_nodes.config`, MEMBERS);
      const { reply: refused } = await applyOnce(box(), task);
      assert.equal(refused?.code, 1);
      assert.match(
        refused.stderr,
        /may have other members.*remove erlang_cookie.*systemctl stop rabbitmq-server/s,
      );
      assert.deepEqual(verbs(), []);
      assert.equal(readFileSync(file(), 'utf8').trim(), OLD);
      assert.deepEqual(whats((await look(box(), task)).changes), ['cookie']);
      writeFileSync(box().path('took'), '');
      await converge(box(), task);
      assert.deepEqual(verbs(), [], 'it has the new cookie already');
    });

    it('restarts a member that waits for the others', async () => {
      node("echo 'TSPLAY=waits:END'");
      writeFileSync(`${box().path(FOLDER)}/cluster_nodes.config`, MEMBERS);
      await converge(box(), task);
      const calls = box()
        .calls()
        .filter(([name, verb]) => name === 'systemctl' && verb !== 'show' && verb !== 'is-active');
      assert.deepEqual(
        calls.map(([, ...words]) => words.join(' ')),
        ['stop rabbitmq-server', 'start --no-block rabbitmq-server'],
      );
    });

    // erl_call exits with 0 even if the expression fails, as on a node that still waits for its cluster.
    for (const taking of ['exit 1', `echo '{error, "*** eval: badmatch"}'`]) {
      it(`is replaced while the node is stopped if it can't be set: ${taking}`, async () => {
        node(taking);
        await converge(box(), task);
        assert.deepEqual(verbs(), ['stop', 'start']);
        assert.equal(readFileSync(file(), 'utf8'), NEW);
      });
    }
  });

  it('is written if there is none', async () => {
    rmSync(file());
    await converge(box(), task);
    assert.equal(readFileSync(file(), 'utf8'), NEW);
  });

  it('gets its access back without a restart', async () => {
    await converge(box(), task);
    box().calls();
    chmodSync(file(), 0o644);
    writeFileSync(box().path('owner'), 'root root');
    assert.deepEqual((await converge(box(), task)).changes, [
      { what: 'access', from: '644 root root', to: '400 rabbitmq rabbitmq' },
    ]);
    assert.deepEqual(verbs(), []);
  });

  it('does not start a broker that was stopped before', async () => {
    for (const state of ['inactive', 'failed']) {
      restoreOldCookie();
      writeFileSync(box().path('unit'), state);
      await converge(box(), task);
      assert.deepEqual(verbs(), []);
      assert.equal(readFileSync(box().path('unit'), 'utf8').trim(), state);
    }
  });

  it('stops a broker that is starting', async () => {
    writeFileSync(box().path('unit'), 'activating');
    await converge(box(), task);
    assert.deepEqual(verbs(), ['stop', 'start']);
  });

  for (const moment of ['before-stop', 'after-stop', 'before-start', 'after-start', 'mv']) {
    it(`is finished by the next run if a run is killed: ${moment}`, async () => {
      if (moment === 'mv') box().crashAt('mv', 'after');
      else writeFileSync(box().path(`die-${moment}`), '');
      assert.notEqual((await applyOnce(box(), task)).reply?.code, 0);
      assert.ok(existsSync(marker()), 'the start of the broker is pending');
      assert.ok([OLD, NEW].includes(readFileSync(file(), 'utf8').trim()), 'never a partial cookie');
      if (moment === 'mv') box().remove('mv');
      else rmSync(box().path(`die-${moment}`));
      assert.ok((await converge(box(), task)).changes.length > 0);
      assert.equal(readFileSync(file(), 'utf8'), NEW);
      assert.equal(readFileSync(box().path('unit'), 'utf8').trim(), 'active');
      assert.ok(!existsSync(marker()));
      assert.deepEqual((await look(box(), task)).changes, []);
    });
  }

  it('fails if the broker does not start again, and the next run tries again', async () => {
    writeFileSync(box().path('broken'), '');
    mkdirSync(box().path('var/log/rabbitmq'), { recursive: true });
    writeFileSync(box().path('var/log/rabbitmq/rabbit@broker1.log'), 'no space left on device\n');
    const { reply } = await applyOnce(box(), task);
    assert.equal(reply?.code, 1);
    assert.match(
      reply.stderr,
      /rabbit@broker1 can't boot\. Its log, .*, says:\nno space left on device\nIt may contain data/,
    );
    assert.deepEqual(whats((await look(box(), task)).changes), ['broker']);
  });

  it('leaves a broker that was interrupted in its first boot to the next step', async () => {
    writeFileSync(box().path('broken'), '');
    const folder = box().path(FOLDER);
    rmSync(`${folder}/rabbit_serial`);
    mkdirSync(`${folder}/coordination`, { recursive: true });
    writeFileSync(`${folder}/cluster_nodes.config`, '{[rabbit@broker1],[rabbit@broker1]}.');
    assert.deepEqual(whats((await converge(box(), task)).changes), ['cookie']);
    assert.ok(!existsSync(marker()));
    writeFileSync(`${folder}/rabbit_serial`, '1.');
    restoreOldCookie();
    writeFileSync(box().path('unit'), 'active');
    const { reply } = await applyOnce(box(), task);
    assert.match(reply?.stderr ?? '', /It may contain data, so nothing was changed/);
  });

  it('waits for the end of a first boot before it stops the broker', async () => {
    writeFileSync(box().path('unit'), 'ActiveState=activating\nSubState=start\nJob=7');
    box().standIn('hostname', 'echo broker1; echo active >@ROOT@/unit');
    await converge(box(), task);
    assert.deepEqual(verbs(), ['stop', 'start']);
    assert.equal(readFileSync(box().path('unit-at-stop'), 'utf8').trim(), 'active');
  });
});

/** Simulates a machine with a running broker. The replaced programs keep their state in files. */
function machine(box: Sandbox): void {
  box.rebase('/var/lib/rabbitmq', '/var/lib/ts-play', '/var/log/rabbitmq');
  box.standIn('hostname', 'echo broker1');
  mkdirSync(box.path(FOLDER), { recursive: true });
  writeFileSync(`${box.path(FOLDER)}/rabbit_serial`, '1.');
  writeFileSync(box.path('unit'), 'active');
  writeFileSync(box.path('owner'), 'rabbitmq rabbitmq');
  box.standIn('id');
  box.standIn('chown', 'echo rabbitmq rabbitmq >@ROOT@/owner');
  box.standIn(
    'stat',
    `[ "$2" = '%a %U %G' ] || exec @ROOT@/.sandbox/tools/stat "$@"
echo "$(@ROOT@/.sandbox/tools/stat -c %a "$3") $(cat @ROOT@/owner)"`,
  );
  box.standIn(
    'systemctl',
    `cd @ROOT@
case $1 in
show) cat unit; exit ;;
is-active) grep -qx active unit; exit ;;
esac
[ ! -e "die-before-$1" ] || kill -9 0
cp -f var/lib/rabbitmq/.erlang.cookie "cookie-at-$1" 2>/dev/null
cp -f unit "unit-at-$1"
case $1 in
stop) echo inactive >unit ;;
start) [ ! -e broken ] || exit 1; echo active >unit ;;
esac
[ ! -e "die-after-$1" ] || kill -9 0`,
  );
}
