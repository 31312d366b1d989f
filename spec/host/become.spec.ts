import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { becomeError, wantsPassword } from '../../lib/connection/become/become-error.ts';
import type { BecomeUser } from '../../lib/connection/become/become-user.ts';
import { HostSession } from '../../lib/host/session.ts';
import { uploadedPath } from '../../lib/model/task.ts';
import { PlayError } from '../../lib/util/errors.ts';
import { Redactor } from '../../lib/util/secrets/redact.ts';
import { secret } from '../../lib/util/secrets/secret.ts';
import { type Script, sh } from '../../lib/util/sh.ts';
import { APPLIES } from './hosts.ts';
import { type Machine, makeMachine, PASSWORD, whyNoMachine } from './machine.ts';

const SUDOERS = `Defaults lecture=never
ann ALL=(ALL) ALL
old ALL=(ALL) ALL`;
const METHODS = ['sudo', 'su', 'doas'] as const;

/** Searches the command lines and environments of all processes for the password, without having it in its own. */
const SEARCH = sh`grep -ls 'a [$]ecret' /proc/[0-9]*/cmdline /proc/[0-9]*/environ; echo searched`;

const reason = whyNoMachine();
describe(`becoming another user${reason ? ` (skipped: ${reason})` : ''} @ci`, () => {
  const open: HostSession[] = [];
  const machines: Machine[] = [];
  let usual: Machine;
  before(function () {
    if (reason) return this.skip();
    usual = machine({});
  });
  afterEach(async () => {
    for (const session of open.splice(0)) await session.close();
  });
  after(() => {
    for (const made of machines) made.dispose();
  });

  function machine(files: Readonly<Record<string, string>>): Machine {
    const made = makeMachine({ sudoers: SUDOERS, 'doas.conf': 'permit ann', ...files });
    machines.push(made);
    return made;
  }

  function session(become: BecomeUser | undefined, on = usual, user?: Parameters<Machine['login']>[0]) {
    const opened = new HostSession('h', on.login(user), new Redactor(), {
      become,
      sudoPassword: () => secret(PASSWORD),
    });
    open.push(opened);
    return opened;
  }

  async function ask(script: Script, ...given: Parameters<typeof session>): Promise<string> {
    const [answer] = await session(...given).ask([{ script }]);
    assert.ok(typeof answer === 'object', String(answer));
    return answer.stdout + answer.stderr;
  }

  async function refused(...given: Parameters<typeof session>): Promise<PlayError> {
    const error = await ask(sh`id -un`, ...given).then(assert.fail, (thrown: unknown) => thrown);
    assert.ok(error instanceof PlayError, String(error));
    assert.ok(!JSON.stringify(error.toTrouble()).includes('ecret'));
    return error;
  }

  for (const method of METHODS) {
    const root = { user: 'root', method, password: secret(PASSWORD) };
    const wrong = { ...root, password: secret('nonsense') };

    it(`works with ${method} and a password, which no other process sees`, async () => {
      assert.equal(await ask(sh`id -un; ${SEARCH}`, root), 'root\nsearched');
    });

    it(`reports a wrong password for ${method} at once`, async () => {
      const { kind, what, next } = await refused(wrong);
      assert.deepEqual([kind, what], ['failed', `${method} refused to start a shell: wrong password`]);
      assert.match(next ?? '', method === 'su' ? /password of root/ : /password of the login user/);
    });

    it(`transfers files with ${method}`, async () => {
      const folder = mkdtempSync(join(tmpdir(), 'ts-play-become-'));
      try {
        const bytes = Buffer.from(Array.from({ length: 100_000 }, (_, i) => i % 256));
        writeFileSync(join(folder, 'from'), bytes);
        const upload = {
          from: join(folder, 'from'),
          sha256: createHash('sha256').update(bytes).digest('hex'),
        };
        const script = sh`cat ${uploadedPath(upload)} >${join(folder, 'there')}; chmod 600 ${join(folder, 'there')}`;
        const connected = session(root);
        const { reply } = await connected.apply(
          { title: APPLIES, apply: { script, uploads: [upload] }, onLine: () => {} },
          [],
        );
        assert.deepEqual(reply, { code: 0, stdout: '', stderr: '' });
        await connected.download(join(folder, 'there'), join(folder, 'back'));
        assert.ok(readFileSync(join(folder, 'back')).equals(bytes));
      } finally {
        rmSync(folder, { recursive: true });
      }
    });
  }

  it('never runs a password as a command when nobody asks for it', async () => {
    const open = machine({ sudoers: 'ann ALL=(ALL) NOPASSWD: ALL', 'doas.conf': 'permit nopass ann' });
    for (const method of ['sudo', 'doas'] as const) {
      const become = { user: 'bob', method, password: secret('touch /tmp/pwned') };
      assert.equal(await ask(sh`id -un`, become, open), 'bob');
      assert.equal(await ask(sh`id -un`, { user: 'bob', method }, open), 'bob');
    }
  });

  it('lets a single task run as another user, with sudo’s password', async () => {
    const asked = async (become?: BecomeUser, on?: Machine) => {
      const [answer] = await session(become, on).ask([{ script: sh`id -un; cat; echo $#`, as: 'bob' }]);
      return answer;
    };
    const bob = { code: 0, stdout: 'bob\n0', stderr: '' };
    assert.deepEqual(await asked(), bob);
    assert.deepEqual(await asked({ user: 'root', password: secret(PASSWORD) }), bob);
    assert.deepEqual(await asked(undefined, machine({ sudoers: 'ann ALL=(ALL) NOPASSWD: ALL' })), bob);
  });

  it('reports why a host refuses', async () => {
    const root = { user: 'root', password: secret(PASSWORD) };
    const withTty = machine({ sudoers: `Defaults requiretty\n${SUDOERS}` });
    const cases: readonly (readonly [RegExp, RegExp, Parameters<typeof refused>])[] = [
      [/^sudo refused .*: it asks for a password/, /-K/, [{ user: 'root' }]],
      [/^su refused .*: it asks for a password/, /-K/, [{ user: 'root', method: 'su' }]],
      [/^doas refused .*: it asks for a password/, /-K/, [{ user: 'root', method: 'doas' }]],
      [/^sudo refused .*: the login user may not do this/, /become root/, [root, usual, 'bob']],
      [
        /^doas refused .*: the login user may not/,
        /become root/,
        [{ ...root, method: 'doas' }, usual, 'bob'],
      ],
      [/only users on a terminal \(requiretty\)/, /sudoers/, [root, withTty]],
      [/^sudo refused .*: the password has expired/, /passwd/, [root, usual, 'old']],
      [/^sudo refused .*: the user to become does not exist/, /create/, [{ ...root, user: 'eve' }]],
      [/^sudo is not installed/, /ansible_become_method/, [{ ...root, program: '/opt/sudo' }]],
    ];
    for (const [what, next, given] of cases) {
      const error = await refused(...given);
      assert.match(error.what, what, JSON.stringify(error.toTrouble()));
      assert.match(error.next ?? '', next);
    }
  });
});

describe('messages of other versions @ci', () => {
  const become = { user: 'root', password: secret('x') };
  const cases: readonly (readonly [string, string, RegExp])[] = [
    ['sudo-rs', 'sudo: Authentication failed, try again.', /wrong password/],
    ['sudo-rs', 'sudo: Maximum 3 incorrect authentication attempts', /wrong password/],
    ['sudo-rs', "sudo: I'm sorry ann. I'm afraid I can't do that", /may not do this/],
    ['sudo-rs', 'sudo: interactive authentication is required', /asks for a password/],
    ['sudo-rs', "sudo: user 'eve' not found", /does not exist/],
    ['sudo-rs 0.2.5', 'sudo-rs: PAM error: Authentication token manipulation error', /asks for a password/],
    ['dash', 'sh: 1: exec: sudo: not found', /sudo is not installed/],
    ['sshd', 'Password change required but no TTY available.', /^the password of the login user has expired/],
    ['csh', 'sudo: Command not found.', /sudo is not installed/],
  ];
  for (const [program, text, what] of cases) {
    it(`are known: "${text}" of ${program}`, () => {
      assert.match(becomeError(become, text, 1).what, what);
    });
  }

  it('tell a question from a message', () => {
    const questions = [
      '[sudo] password for ann: ',
      '[sudo: authenticate] Password: ',
      '\rdoas (ann@h) password: ',
    ];
    for (const question of questions) {
      assert.equal(wantsPassword(question), true);
      assert.equal(wantsPassword(`${question}\n`), false);
    }
  });
});
