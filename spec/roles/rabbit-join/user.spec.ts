import assert from 'node:assert/strict';
import { existsSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { secret } from '../../../lib/index.ts';
import { brokerUser } from '../../../roles/rabbit-join/user.ts';
import { statesOf } from '../../resources.ts';
import { HOSTILE, inEveryShell, whats } from '../../support/sandbox.ts';
import { callsIn } from '../domain/rabbitmq/calls.ts';
import { answer, appStopped, running, user } from '../domain/rabbitmq/nodes.ts';

const PASSWORD = 'pa$$w0rd `id` "x"';
const all = (name: string, vhost = '/') => ({ user: name, vhost, configure: '.*', write: '.*', read: '.*' });
const admin = brokerUser({ name: 'admin', password: secret(PASSWORD), update: true });
const good = { users: [user('admin', PASSWORD)], permissions: [all('admin')] };

describe("a broker's administrator", () => {
  const changes = (state: Parameters<typeof running>[1]) =>
    admin.assess(answer(running('a', state)), []).changes;

  it('is not changed if everything is right', () => {
    assert.deepEqual(changes(good), []);
  });

  it('keeps its permissions if it exists and the variable says so', () => {
    const kept = brokerUser({ name: 'admin', password: secret(PASSWORD), permissions: 'keep' });
    const diff = (state: Parameters<typeof running>[1]) =>
      whats(kept.assess(answer(running('a', state)), []).changes);
    assert.deepEqual(diff({ ...good, permissions: [] }), []);
    assert.deepEqual(diff({}), ['user', 'tags', 'permissions on /']);
  });

  it('is created with tags and permissions on every virtual host', () => {
    assert.deepEqual(whats(changes({ vhosts: ['/', 'v'] })), [
      'user',
      'tags',
      'permissions on /',
      'permissions on v',
    ]);
  });

  it('changes only what differs', () => {
    assert.deepEqual(changes({ ...good, users: [user('admin', 'other')] }), [{ what: 'password' }]);
    assert.deepEqual(changes({ ...good, users: [user('admin', PASSWORD, ['monitoring'])] }), [
      { what: 'tags', from: 'monitoring', to: 'monitoring administrator' },
    ]);
    assert.deepEqual(whats(changes({ ...good, permissions: [{ ...all('admin'), write: '^x' }] })), [
      'permissions on /',
    ]);
    assert.deepEqual(whats(changes({ ...good, permissions: [all('other')] })), ['permissions on /']);
  });

  it('keeps other tags', () => {
    const tagged = { ...good, users: [user('admin', PASSWORD, ['impersonator', 'administrator'])] };
    assert.deepEqual(changes(tagged), []);
    const without = { ...good, users: [user('admin', PASSWORD, ['monitoring'])] };
    const { script } = admin.assess(answer(running('a', without)), []).apply();
    const edit = { do: 'tags', user: 'admin', tags: ['administrator', 'monitoring'] };
    assert.deepEqual(callsIn(script), [['edits:make', [edit]]]);
  });

  it('keeps the password of an existing user unless the update is confirmed', () => {
    const unconfirmed = brokerUser({ name: 'admin', password: secret(PASSWORD) });
    const other = answer(running('a', { ...good, users: [user('admin', 'other')] }));
    assert.throws(() => unconfirmed.assess(other, []), /add: -e rabbit_admin_password_update=true/);
    assert.deepEqual(unconfirmed.assess(answer(running('a', good)), []).changes, []);
    const guest = brokerUser({ name: 'guest', password: secret(PASSWORD) });
    assert.throws(() => guest.assess(answer(running('a')), []), /add: -e rabbit_admin_password_update=true/);
  });

  it('never reveals the password', () => {
    const assessment = admin.assess(answer(running('a')), []);
    const shown = `${admin.title}${admin.probe.script}${JSON.stringify([statesOf(admin), assessment.changes])}`;
    assert.ok(!`${shown}${assessment.apply().script}`.includes(PASSWORD));
    assert.ok(!admin.probe.script.reveal().includes(PASSWORD));
  });

  it('causes an error if the broker does not run', () => {
    assert.throws(() => admin.assess(answer(appStopped('a')), []), /the broker is not running/);
    assert.throws(() => changes({ users: null }), /did not list its users/);
  });

  it('can be removed, like any other user', () => {
    const gone = brokerUser({ name: 'guest', state: 'absent' });
    assert.deepEqual(gone.assess(answer(running('a')), []).changes, [
      { what: 'user', from: 'present', to: 'absent' },
    ]);
    assert.deepEqual(gone.assess(answer(running('a', { users: [] })), []).changes, []);
  });
});

inEveryShell("a broker's user", (box) => {
  const DIGEST = 'ab'.repeat(32);
  const RECORD = 'var/lib/ts-play/rabbitmq/passwords/-admin';
  /** Arguments and environment, which a process list could show, go to one file, and stdin to another. */
  const broker = (answer: string) =>
    box().standIn(
      'erl_call',
      `cd @ROOT@; printf '%s\\n' "$*" >>argv; env >>argv; code=$(cat); printf '%s\\n' "$code" >>stdin
case $code in *Words@password_digest*) echo '${answer}' ;; *) echo '{ok, ts_play_done}' ;; esac`,
    );
  const apply = async (password: string, users: ReturnType<typeof user>[]) => {
    writeFileSync(box().path('stdin'), '');
    const task = brokerUser({ name: '-admin', password: secret(password), update: true });
    const { script } = task.assess(answer(running('a', { users, permissions: [all('-admin')] })), []).apply();
    assert.equal((await box().run(script, { setE: true })).code, 0);
    return callsIn(readFileSync(box().path('stdin'), 'utf8'));
  };
  beforeEach(() => {
    box().rebase('/var/lib/ts-play');
    box().standIn('hostname', 'echo a');
    broker(`{ok, "TSPLAY=${DIGEST}:END"}`);
  });

  for (const password of [PASSWORD, ...HOSTILE.filter((text) => text.length > 3), ' with blanks\t']) {
    it(`gets the password ${JSON.stringify(password)} only on stdin`, async () => {
      const users = [{ name: '-admin', tags: 'administrator', password }];
      assert.deepEqual(await apply(password, [user('-admin', 'old')]), [
        ['edits:make', [{ do: 'import', definitions: { users } }]],
        ['words:password_digest', '-admin'],
      ]);
      assert.ok(!readFileSync(box().path('argv'), 'utf8').includes(password));
    });
  }

  it('has a private record of the password that was set', async () => {
    await apply(PASSWORD, []);
    assert.equal(readFileSync(box().path(RECORD), 'utf8'), `${DIGEST}\n`);
    assert.equal(statSync(box().path(RECORD)).mode & 0o777, 0o600);
  });

  it('has no record if the password is unchanged, or the broker reports no hash', async () => {
    await apply(PASSWORD, [user('-admin', PASSWORD, ['monitoring'])]);
    broker('{ok, "TS-PLAY FAILED: badmatch"}');
    await apply(PASSWORD, []);
    assert.ok(!existsSync(box().path(RECORD)));
  });
});
