import assert from 'node:assert/strict';
import {
  chmodSync,
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { file } from '../../../lib/tasks/files/file.ts';
import { sha256Of } from '../../../lib/tasks/files/support/checksum.ts';
import { secret } from '../../../lib/util/secrets/secret.ts';
import { sh } from '../../../lib/util/sh.ts';
import { resourcesOf, statesOf } from '../../resources.ts';
import { applyOnce, converge, HOSTILE, inEveryShell, look, Sandbox, whats } from '../../support/sandbox.ts';

const reply = (stdout: string) => ({ code: 0, stdout, stderr: '' });
const asRoot = process.getuid?.() === 0;

describe('file @quick', () => {
  const motd = file({ path: '/etc/motd', content: 'hello\n', mode: '0644', owner: 'root' });
  const sum = sha256Of('hello\n');

  it('has no changes if content, owner and mode are equal', () => {
    assert.deepEqual(motd.assess(reply(`6:81a4:0:0:root:root\n${sum}`), []).changes, []);
  });

  it('lists the differences, with both texts', () => {
    const old = Buffer.from('bye\n').toString('base64');
    const { changes } = motd.assess(reply(`4:8180:1000:0:ann:root\n${sha256Of('bye\n')}\n${old}`), []);
    assert.deepEqual(changes, [
      { what: 'content', text: { before: 'bye\n', after: 'hello\n', path: '/etc/motd', isPrivate: true } },
      { what: 'owner', from: 'ann', to: 'root' },
      { what: 'mode', from: '0600', to: '0644' },
    ]);
  });

  it('masks both texts of a diff as the caller says', () => {
    const shown = (text: string) => text.replace(/pass .*/, 'pass ***');
    const task = file({ path: '/f', content: 'pass new\n', shown });
    const old = Buffer.from('a\npass old\n').toString('base64');
    const text = (stdout: string) => task.assess(reply(stdout), []).changes[0]?.text;
    assert.deepEqual(text(`11:81a4:0:0:root:root\n${sha256Of('a\npass old\n')}\n${old}`), {
      before: 'a\npass ***\n',
      after: 'pass ***\n',
      path: '/f',
    });
    assert.equal(text('absent')?.after, 'pass ***\n');
  });

  it('compares numeric owners with the uid', () => {
    const task = file({ path: '/f', content: 'hello\n', owner: '1000', group: '0' });
    assert.deepEqual(task.assess(reply(`6:81a4:1000:0:ann:root\n${sum}`), []).changes, []);
    assert.deepEqual(whats(task.assess(reply(`6:81a4:0:5:root:UNKNOWN\n${sum}`), []).changes), [
      'owner',
      'group',
    ]);
  });

  it('shows no text for binary or missing content', () => {
    const { changes } = motd.assess(reply(`9:81a4:0:0:root:root\n${sha256Of('x')}`), []);
    assert.deepEqual(changes, [{ what: 'content' }]);
  });

  it('refuses another type of file at the path', () => {
    assert.throws(() => motd.assess(reply('4096:41ed:0:0:root:root'), []), /\/etc\/motd is a directory/);
    assert.throws(() => motd.assess(reply('0:11a4:0:0:root:root'), []), /not a regular file/);
    assert.throws(() => motd.assess(reply('denied'), []), /no permission/);
    assert.throws(() => motd.assess(reply(''), []), /unexpected output/);
    assert.throws(() => motd.assess(reply('6:81a4:0:0:root:root\n'), []), /can't read \/etc\/motd/);
  });

  it('needs the parent directory, or an earlier task that creates it', () => {
    const task = file({ path: '/srv/a/b', content: '' });
    assert.throws(() => task.assess(reply('orphan'), []), /the directory \/srv\/a doesn't exist/);
    const other = [{ task: 'x', resources: resourcesOf({ 'file /srv/b': 'directory' }) }];
    assert.throws(() => task.assess(reply('orphan'), other), /doesn't exist/);
    const parent = [{ task: 'directory /srv/a', resources: resourcesOf({ 'file /srv/a': 'directory' }) }];
    assert.deepEqual(whats(task.assess(reply('orphan'), parent).changes), ['file']);
  });

  it('refuses invalid arguments', () => {
    assert.throws(() => file({ path: 'etc/motd', content: '' }), /not an absolute path/);
    assert.throws(() => file({ path: '/etc/../motd', content: '' }), /'\.\.'/);
    assert.throws(() => file({ path: '/etc/motd', content: '', mode: '644x' }), /octal/);
    assert.throws(() => file({ path: '/etc/motd', content: '', owner: '-R' }), /not a valid name/);
    assert.throws(
      () => file({ path: '/etc/motd', source: '/nowhere/at-all' }).assess(reply(''), []),
      /can't read \/nowhere\/at-all/,
    );
    assert.throws(
      () => file({ path: '/k', content: secret('x'), mode: '0644' }),
      /gives permissions to all users/,
    );
    // @ts-expect-error: neither content nor source
    assert.throws(() => file({ path: '/etc/motd' }), /either content or source/);
  });

  it('manages its normalised path, with a value that depends on the content', () => {
    const state = (content: string) => statesOf(file({ path: '//etc//motd', content }))['file /etc/motd'];
    assert.deepEqual(state('a'), state('a'));
    assert.notDeepEqual(state('a'), state('b'));
  });

  it('reveals a secret only in the script', () => {
    const task = file({ path: '/k', content: secret('s3cret value') });
    const { changes, apply } = task.assess(reply('absent'), []);
    const { script } = apply();
    assert.deepEqual(changes, [{ what: 'file', from: 'absent', to: 'present' }]);
    assert.doesNotMatch(
      JSON.stringify([changes, script, statesOf(task), task.title, task.probe.script]),
      /s3cret/,
    );
    for (const text of [String(script), task.probe.script.reveal()])
      assert.ok(!text.includes(sha256Of('s3cret value')));
    assert.match(script.reveal(), /printf %s 's3cret value' \| cat >"\$candidate"/);
  });

  it("refuses a secret for a file that others can read, and keeps a group's access", () => {
    const task = file({ path: '/k', content: secret('x') });
    const assess = (mode: string) => task.assess(reply(`1:${mode}:0:0:root:root\n${sha256Of('x')}`), []);
    assert.throws(() => assess('81a4'), /all users can read \/k, which contains a secret: set mode/);
    assert.deepEqual(assess('81a0').changes, []);
  });

  it('uploads a large local file, and sends a short one in the script', () => {
    const box = new Sandbox();
    try {
      writeFileSync(box.path('large'), Buffer.alloc(300_000, 'x'));
      writeFileSync(box.path('short'), 'text');
      const large = file({ path: '/f', source: box.path('large') })
        .assess(reply('absent'), [])
        .apply();
      assert.deepEqual(large.uploads, [{ from: box.path('large'), sha256: sha256Of('x'.repeat(300_000)) }]);
      const short = file({ path: '/f', source: box.path('short') })
        .assess(reply('absent'), [])
        .apply();
      assert.equal(short.uploads, undefined);
    } finally {
      box.dispose();
    }
  });
});

inEveryShell(
  'file @quick',
  (box) => {
    it('creates, changes and keeps a file', async () => {
      const path = box().path('motd');
      const task = file({ path, content: 'hello\n' });
      assert.deepEqual(whats((await converge(box(), task)).changes), ['file']);
      assert.equal(readFileSync(path, 'utf8'), 'hello\n');
      assert.equal(statSync(path).mode & 0o7777, 0o644);
      assert.deepEqual((await converge(box(), task)).changes, []);
      chmodSync(path, 0o750);
      const { changes } = await converge(box(), file({ path, content: 'bye' }));
      assert.deepEqual(changes, [
        { what: 'content', text: { before: 'hello\n', after: 'bye', path, isPrivate: true } },
      ]);
      assert.equal(statSync(path).mode & 0o7777, 0o750, 'the mode has changed');
      assert.deepEqual(readdirSync(box().root), ['.sandbox', 'motd']);
    });

    it('accepts any name and any content', async () => {
      for (const [i, value] of [...HOSTILE, '', 'nul\0byte\\0101', '\r\n', '\n\n', '\ufeffbom'].entries()) {
        const name = value.replaceAll(/[/\0]/g, '') || 'empty';
        mkdirSync(box().path(`${i} ${name}`));
        const path = box().path(`${i} ${name}`, name);
        await converge(box(), file({ path, content: i % 2 ? value : secret(value) }));
        assert.equal(readFileSync(path, 'utf8'), value);
        await converge(box(), file({ path, state: 'absent' }));
        assert.equal(existsSync(path), false);
      }
      assert.equal(existsSync(box().path('pwned')), false);
    });

    it('shows the old text, with any line ending', async () => {
      const path = box().path('f');
      for (const before of ['a\n', 'a', 'a\n\n', '']) {
        writeFileSync(path, before);
        const { changes } = await look(box(), file({ path, content: 'after' }));
        assert.equal(changes[0]?.text?.before, before);
      }
      writeFileSync(path, Buffer.from([0xff, 0xfe, 0]));
      const { changes } = await look(box(), file({ path, content: 'after' }));
      assert.deepEqual(changes, [{ what: 'content' }]);
    });

    it('installs an uploaded file', async () => {
      const from = box().path('from');
      writeFileSync(from, Buffer.alloc(40_000, 255));
      const path = box().path('to');
      await converge(box(), file({ path, source: from, mode: '0600' }));
      assert.deepEqual(readFileSync(path), Buffer.alloc(40_000, 255));
    });

    it('does not change the file if `validate` fails', async () => {
      const path = box().path('conf');
      writeFileSync(path, 'good\n');
      const check = (candidate: ReturnType<typeof sh>) => sh`grep -q good ${candidate}
echo after`;
      const { reply } = await applyOnce(box(), file({ path, content: 'bad\n', validate: check }));
      assert.notEqual(reply?.code, 0);
      assert.match(reply?.stderr ?? '', /failed its check: the file was not changed/);
      assert.equal(readFileSync(path, 'utf8'), 'good\n');
      assert.deepEqual(readdirSync(box().root), ['.sandbox', 'conf']);
      await converge(box(), file({ path, content: 'good, too\n', validate: check }));
      assert.equal(readFileSync(path, 'utf8'), 'good, too\n');
    });

    it('never makes a secret readable, not even the temporary file', async () => {
      box().standIn('chmod', `ls -l @ROOT@/.k* >@ROOT@/seen; exec @ROOT@/.sandbox/tools/chmod "$@"`);
      await converge(box(), file({ path: box().path('k'), content: secret('x'), mode: '0640' }));
      assert.match(readFileSync(box().path('seen'), 'utf8'), /^-rw------- /);
      assert.equal(statSync(box().path('k')).mode & 0o7777, 0o640);
    });

    it('gives a new secret file to its owner alone', async () => {
      await converge(box(), file({ path: box().path('k'), content: secret('x') }));
      assert.equal(statSync(box().path('k')).mode & 0o7777, 0o600);
    });

    it('keeps a backup with the old permissions', async () => {
      const path = box().path('k');
      writeFileSync(path, 'old', { mode: 0o600 });
      await converge(box(), file({ path, content: 'new', backup: true }));
      const [copy = ''] = readdirSync(box().root).filter((name) => /^k\.\d{8}-\d{6}~$/.test(name));
      assert.equal(readFileSync(box().path(copy), 'utf8'), 'old');
      assert.equal(statSync(box().path(copy)).mode & 0o7777, 0o600);
    });

    it("keeps with backup 'foreign' only what others wrote or changed", async () => {
      box().rebase('/var/lib/ts-play');
      const path = box().path('k');
      const copies = () =>
        readdirSync(box().root)
          .filter((name) => /^k\.\d{8}-\d{6}~$/.test(name))
          .map((name) => readFileSync(box().path(name), 'utf8'));
      const write = (content: string) => converge(box(), file({ path, content, backup: 'foreign' }));
      await write('first');
      await write('second');
      assert.deepEqual(copies(), []);
      writeFileSync(path, 'by hand');
      await write('third');
      assert.deepEqual(copies(), ['by hand']);
      await write('fourth');
      assert.deepEqual(copies(), ['by hand']);
    });

    it("keeps with backup 'foreign' a copy of what others wrote, but none of its own, when it removes a file", async () => {
      box().rebase('/var/lib/ts-play');
      const absent = (name: string) =>
        converge(box(), file({ path: box().path(name), state: 'absent', backup: 'foreign' }));
      await converge(box(), file({ path: box().path('ours'), content: 'x', backup: 'foreign' }));
      writeFileSync(box().path('theirs'), 'by hand');
      await absent('ours');
      await absent('theirs');
      assert.match(readdirSync(box().root).sort().join(), /^(?!.*ours).*theirs\.\d{8}-\d{6}~/);
    });

    it('writes to the target of a symbolic link, even if it is missing; absent removes the link', async () => {
      mkdirSync(box().path('real dir'));
      symlinkSync(box().path('real dir', 'target'), box().path('link'));
      const path = box().path('link');
      await converge(box(), file({ path, content: 'one' }));
      await converge(box(), file({ path, content: 'two' }));
      assert.equal(readFileSync(box().path('real dir', 'target'), 'utf8'), 'two');
      assert.equal(readlinkSync(path), box().path('real dir', 'target'));
      await converge(box(), file({ path, state: 'absent' }));
      assert.equal(lstatSync(path, { throwIfNoEntry: false }), undefined);
      assert.ok(existsSync(box().path('real dir', 'target')));
    });

    it("fails if the target of a link can't be created", async () => {
      const path = box().path('link');
      for (const to of [box().path('no/such/dir'), path]) {
        symlinkSync(to, path);
        const problem = await applyOnce(box(), file({ path, content: 'x' })).then(
          ({ reply: result }) => (result?.code === 0 ? 'none' : result?.stderr),
          String,
        );
        assert.match(problem ?? '', /dangling symbolic link|doesn't exist/);
        await converge(box(), file({ path, state: 'absent' }));
      }
    });

    it('refuses directories', async () => {
      mkdirSync(box().path('d'));
      await assert.rejects(look(box(), file({ path: box().path('d'), content: '' })), /is a directory/);
      await assert.rejects(look(box(), file({ path: box().path('d'), state: 'absent' })), /is a directory/);
      await assert.rejects(look(box(), file({ path: box().path('no/f'), content: '' })), /doesn't exist/);
      assert.deepEqual((await look(box(), file({ path: box().path('no/f'), state: 'absent' }))).changes, []);
    });

    it('is never partial, and converges after a crash at any step', async () => {
      const path = box().path('f');
      for (const step of ['mktemp', 'sha256sum', 'chmod', 'sync', 'mv'] as const) {
        for (const when of ['before', 'after'] as const) {
          writeFileSync(path, 'old');
          const task = file({ path, content: 'new\n', mode: '0640' });
          const { apply } = await look(box(), task);
          box().crashAt(step, when);
          const { code } = await box().run(apply().script, { setE: true });
          box().remove(step);
          assert.notEqual(code, 0, `${step} ${when}`);
          assert.match(readFileSync(path, 'utf8'), /^(old|new\n)$/);
          await converge(box(), task);
          await converge(box(), file({ path, content: 'newer' }));
          assert.deepEqual(readdirSync(box().root), ['.sandbox', 'f'], `${step} ${when}`);
        }
      }
    });

    it('fails if the content was not written completely', async () => {
      const task = file({ path: box().path('f'), content: 'x' });
      const { apply } = await look(box(), task);
      box().standIn('sha256sum', 'echo 0000  -');
      const { code, stderr } = await box().run(apply().script, { setE: true });
      assert.equal(code, 1);
      assert.match(stderr, /was not written completely/);
      assert.deepEqual(readdirSync(box().root), ['.sandbox']);
    });

    it('keeps the SELinux label, and sets that of a new file', async () => {
      for (const name of ['selinuxenabled', 'chcon', 'restorecon']) box().standIn(name);
      const path = box().path('f');
      await converge(box(), file({ path, content: 'x' }));
      assert.deepEqual(
        box()
          .calls()
          .filter(([name]) => name !== 'selinuxenabled'),
        [['restorecon', path]],
      );
      await converge(box(), file({ path, content: 'y' }));
      const [label = []] = box()
        .calls()
        .filter(([name]) => name !== 'selinuxenabled');
      assert.deepEqual(label.slice(0, 2), ['chcon', `--reference=${path}`]);
    });

    it('sets owner and group @ci', async function () {
      if (!asRoot) this.skip();
      const path = box().path('f');
      await converge(box(), file({ path, content: 'x', owner: '65534', group: '12' }));
      assert.deepEqual([statSync(path).uid, statSync(path).gid], [65534, 12]);
      await converge(box(), file({ path, content: 'y' }));
      assert.deepEqual([statSync(path).uid, statSync(path).gid], [65534, 12]);
      await converge(box(), file({ path, content: 'y', group: '0', mode: '4755' }));
      assert.equal(statSync(path).mode & 0o7777, 0o4755);
    });

    it('starts two programs to read a file, and none if it is missing', async () => {
      const task = file({ path: box().path('f'), content: 'x' });
      writeFileSync(box().path('f'), 'x');
      box().recordTools();
      const asked = async () => {
        await look(box(), task);
        return box()
          .calls()
          .map(([name]) => name)
          .filter((name) => name !== 'cat');
      };
      assert.deepEqual(await asked(), ['stat', 'sha256sum']);
      rmSync(box().path('f'));
      assert.deepEqual(await asked(), []);
    });
  },
  '@ci',
);
