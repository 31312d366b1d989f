import assert from 'node:assert/strict';
import { existsSync, mkdirSync } from 'node:fs';
import { type UserWant, user } from '../../../lib/tasks/accounts/user.ts';
import { applyOnce, converge, inEveryShell, look, whats } from '../../support/sandbox.ts';

const ann = `ann:x:1000:1000:Ann Example:/home/ann:/bin/bash
uid=1000(ann) gid=1000(ann) groups=1000(ann),27(sudo),100(users)
home`;
const assess = (want: Omit<UserWant, 'name'>, stdout = ann) =>
  user({ name: 'ann', ...want }).assess({ code: 0, stdout, stderr: '' }, []);

describe('user', () => {
  it('compares each given property', () => {
    assert.deepEqual(assess({}).changes, []);
    const same = { uid: 1000, group: 'ann', home: '/home/ann', shell: '/bin/bash', comment: 'Ann Example' };
    assert.deepEqual(assess({ ...same, groups: ['sudo'], createHome: true }).changes, []);
    assert.deepEqual(assess({ uid: 5, shell: '/bin/false', comment: '', group: 'app' }).changes, [
      { what: 'uid', from: '1000', to: '5' },
      { what: 'group', from: 'ann', to: 'app' },
      { what: 'shell', from: '/bin/bash', to: '/bin/false' },
      { what: 'comment', from: 'Ann Example', to: '' },
    ]);
  });

  it('compares the expiry date, given as a date or as a time', () => {
    const changes = (expires: string | number, days: string) =>
      assess({ expires }, `${ann}\nexpires ${days}`).changes;
    assert.deepEqual(changes('2030-01-01', ''), [{ what: 'expires', from: 'never', to: '2030-01-01' }]);
    assert.deepEqual(changes(-1, '21915'), [{ what: 'expires', from: '2030-01-01', to: 'never' }]);
    for (const same of ['2030-01-01', 1_893_499_200]) assert.deepEqual(changes(same, '21915'), []);
    assert.throws(() => changes('never', 'unreadable'), /needs root/);
    for (const wrong of ['2030-02-30', '1.1.2030', '', 1_893_499_200_000])
      assert.throws(() => changes(wrong, ''), /expires must be a date/);
  });

  it('reads an expiry date without dashes, and rejects other small numbers', () => {
    const of = (expires: string | number) => assess({ expires }, `${ann}\nexpires `);
    for (const date of [20301231, '20301231']) assert.equal(of(date).changes[0]?.to, '2030-12-31');
    for (const right of [20301231, 1924905600, 1, -1, 'never']) assert.deepEqual(of(right).warnings, []);
    for (const mistake of [2030, 22279, 20300231, 31122030]) assert.throws(() => of(mistake), /means 1970-/);
  });

  it('never sets the expiry to day 0, which some programs read as never', () => {
    assert.deepEqual(assess({ expires: 0 }, `${ann}\nexpires `).changes, [
      { what: 'expires', from: 'never', to: '1970-01-02' },
    ]);
  });

  it('keeps other groups unless onlyGroups is set', () => {
    assert.deepEqual(assess({ groups: ['adm'] }).changes, [
      { what: 'groups', from: 'sudo,users', to: 'adm,sudo,users' },
    ]);
    assert.deepEqual(assess({ groups: ['sudo'], onlyGroups: true }).changes, [
      { what: 'groups', from: 'sudo,users', to: 'sudo' },
    ]);
    assert.deepEqual(assess({ groups: ['sudo', 'users', 'ann'], onlyGroups: true }).changes, []);
  });

  it('takes a group by its number, and a home with a final slash', () => {
    assert.deepEqual(assess({ group: '1000', home: '/home/ann/' }, `${ann}\ngid 1000 1000`).changes, []);
  });

  it('refuses to remove the home of somebody else', () => {
    assert.throws(
      () => assess({ state: 'absent', removeHome: true }, `${ann}\nforeign home`),
      /does not belong to ann/,
    );
  });

  it('creates a missing home directory', () => {
    const homeless = ann.replace(/home$/, 'homeless');
    assert.deepEqual(whats(assess({ createHome: true }, homeless).changes), ['home directory']);
    assert.deepEqual(assess({}, homeless).changes, []);
  });

  it('refuses invalid arguments and unexpected output', () => {
    for (const name of ['', '-r', 'a ', '1000', 'a:b', '$(x)'])
      assert.throws(() => user({ name }), /not the name/);
    assert.throws(() => user({ name: 'a', groups: ['x,y'] }), /not the name of a group/);
    assert.throws(() => user({ name: 'a', comment: 'x:y' }), /colon/);
    assert.throws(() => user({ name: 'a', home: 'x' }), /absolute/);
    assert.throws(() => assess({}, 'getent: command not found'), /unexpected output for user ann/);
  });
});

inEveryShell('user', (box) => {
  beforeEach(() => {
    box().standIn(
      'getent',
      'case "$1 $2" in "group ann") [ -e @ROOT@/group ]; exit ;; "group app") exit ;; esac; cat @ROOT@/passwd 2>/dev/null || exit 2',
    );
    box().remove('id');
  });

  it('looks for the new home directory, not for the old one', async () => {
    box().standIn('getent', 'echo ann:x:5:5::/:/bin/sh');
    box().standIn('id', 'echo "uid=5(ann) gid=5(ann) groups=5(ann)"');
    box().standIn('usermod');
    const { changes } = await look(box(), user({ name: 'ann', home: box().path('new'), createHome: true }));
    assert.deepEqual(
      changes.map(({ what }) => what),
      ['home', 'home directory'],
    );
  });

  it('passes hostile values unchanged', async () => {
    const comment = `it's $(touch pwned) "x" \`y\` %s \\n -r`;
    box().standIn('useradd', `printf '%s\\n' 'ann:x:5:5:'"$5"':@ROOT@/home:/bin/sh' >@ROOT@/passwd`);
    box().standIn('id', 'echo "uid=5(ann) gid=5(ann) groups=5(ann)"');
    mkdirSync(box().path('group'));
    await converge(box(), user({ name: 'ann', comment, group: 'ann' }));
    assert.ok(!existsSync(box().path('pwned')));
  });

  it('never leaves a partial home directory', async () => {
    box().standIn('getent', `echo 'ann:x:5:5::@ROOT@/home/ann:/bin/sh'`);
    box().standIn('id', 'echo "uid=5(ann) gid=5(ann) groups=5(ann)"');
    box().standIn('chown');
    const task = user({ name: 'ann', createHome: true });
    const { apply } = await look(box(), task);
    box().crashAt('mv', 'before');
    await box().run(apply().script, { setE: true });
    box().remove('mv');
    assert.ok(!existsSync(box().path('home/ann')));
    await converge(box(), task);
    assert.ok(existsSync(box().path('home/ann')));
    assert.ok(!existsSync(box().path('home/ann.ts-play')));
  });

  it('returns the error of useradd', async () => {
    box().standIn('useradd', 'echo "useradd: group app does not exist" >&2; exit 6');
    const { reply } = await applyOnce(box(), user({ name: 'ann', group: 'app' }));
    assert.deepEqual([reply?.code, reply?.stderr], [6, 'useradd: group app does not exist']);
  });
});
