import assert from 'node:assert/strict';
import { type AuthorizedKeyWant, authorizedKey } from '../../../lib/tasks/accounts/authorized-key.ts';
import { withReservedIds } from '../../../lib/tasks/accounts/former-users.ts';
import { group } from '../../../lib/tasks/accounts/group.ts';
import { type UserWant, user } from '../../../lib/tasks/accounts/user.ts';
import { assessed, decides, entry, scriptOf } from '../../support/decisions.ts';
import { publicKey } from '../../support/local-contract.ts';

describe('what authorizedKey decides', () => {
  const [mine, other] = [`${publicKey(1)} mine`, `${publicKey(2)} other`];
  const task = (want: Partial<AuthorizedKeyWant>) => authorizedKey({ user: 'app', key: mine, ...want });
  const [folder, file] = [entry('directory', 0o700, 7), entry('file', 0o600, 7)];
  const host = (ssh: string, keys: string, text = mine) =>
    ['7:7::/home/app:/bin/sh', ssh, keys, btoa(text)].join('\n');
  const MENDED = 'permissions private to app';
  const open = entry('file', 0o666, 7);

  decides(task, [
    ['refuses a wrong user', { user: '-r' }, '', /not the name of a user/],
    ['refuses a relative path', { path: 'keys', state: 'absent' }, '', /not an absolute path/],
    [
      'keeps other keys with exclusive and absent',
      { key: other, exclusive: true, state: 'absent' },
      host(folder, file),
      '',
    ],
    ['never removes all keys for an empty text', { key: [''], exclusive: true }, '', /is empty/],
    ['needs exclusive for an empty list', { key: [] }, '', /is empty: .* exclusive: true/],
    [
      'needs no home to remove all keys',
      { key: [], exclusive: true },
      '7:7::/home/app:/bin/sh\norphan\norphan',
      '',
    ],
    ['needs the home', {}, '7:7::/home/app:/bin/sh\norphan\norphan', /\/home\/app doesn't exist/],
    ['needs the parent of another file', { path: '/k/app' }, '\nabsent\norphan', /\/k doesn't exist/],
    ['leaves what is private', { state: 'present' }, host(folder, file), ''],
    ['mends a file that the group can write', {}, host(folder, entry('file', 0o620, 7)), MENDED],
    ['mends a folder that others can write', {}, host(entry('directory', 0o702, 7), file), MENDED],
    ['mends the file of another user', {}, host(folder, entry('file', 0o644, 8)), MENDED],
    ['leaves a file of root that all can read', {}, host(folder, entry('file', 0o604)), ''],
    [
      'leaves a file of root that the user’s group can read',
      {},
      host(folder, entry('file', 0o640, 0, 7)),
      '',
    ],
    ['mends a file of root that another group can read', {}, host(folder, entry('file', 0o640)), MENDED],
    ['leaves a folder of root that all can enter', {}, host(entry('directory', 0o711), file), ''],
    ['mends a folder of root that all can only list', {}, host(entry('directory', 0o744), file), MENDED],
    ['mends nothing for absent', { key: other, state: 'absent' }, host(folder, open), ''],
    ['mends nothing outside of the home', { path: '/k' }, host('absent', open), ''],
  ]);

  for (const [title, want, expected] of [
    ['keeps other keys', {}, ''],
    ['removes other keys with exclusive', { exclusive: true }, '-other'],
    ['keeps all of several with exclusive', { exclusive: true, key: [mine, other] }, ''],
    ['removes only its key', { state: 'absent' }, '-mine'],
    ['adds a key', { key: `${publicKey(3)} new` }, '+new'],
  ] as const)
    it(title, () => {
      const { changes } = assessed(task(want), host(folder, file, `# ours\n${mine}\n${other}\n`));
      const names = changes.map(
        ({ from = '', to = '' }) => `${to === 'absent' ? '-' : '+'}${/mine|other|new/.exec(from + to)}`,
      );
      assert.equal(names.join(), expected);
    });
});

describe('what user decides', () => {
  const task = (want: Partial<UserWant>) => user({ name: 'ann', ...want });
  const host = (rest = 'home', home = '/home/ann') =>
    `ann:x:5:5:Ann:${home}:/bin/sh\nuid=5(ann) gid=5(ann) groups=5(ann),100(users),27(sudo)\n${rest}`;
  const purge = { state: 'absent', removeHome: true } as const;
  const passwordHash = '!';

  decides(task, [
    ['removes a user', purge, host(), 'user present → absent'],
    ['leaves a missing one', purge, 'absent', ''],
    ['keeps a mount in the home', purge, host('home\n./data'), /ann\/data is a mount point/],
    ['keeps a foreign home', purge, host('home\nforeign home'), /does not belong/],
    ['creates a user', {}, 'absent', 'user absent → present'],
    ['needs the group', { group: 'adm' }, 'absent\nmissing adm', /no group adm/],
    [
      'takes the group of an earlier task',
      { group: 'adm' },
      'absent\nmissing adm',
      'user absent → present',
      () => [group({ name: 'adm' })],
    ],
    [
      'needs no group that is removed',
      { groups: ['users'], onlyGroups: true },
      host(),
      '',
      () => [group({ name: 'sudo', state: 'absent' })],
    ],
    [
      'counts neither primary group as another',
      { group: 'users', groups: ['sudo'], onlyGroups: true },
      host(),
      'group ann → users',
    ],
    ['takes a home with more slashes', { home: '/home/ann//' }, host('home', '/home/ann/'), ''],
    ['takes a home with fewer slashes', { home: '/home/ann' }, host('home', '/home/ann//'), ''],
    ['keeps other groups', { groups: ['adm'] }, host(), 'groups sudo,users → adm,sudo,users'],
    ['takes the primary group among the others', { groups: ['ann'] }, host(), ''],
    [
      'creates a changed home',
      { home: '/h' },
      host('homeless'),
      'home /home/ann → /h; home directory absent → present',
    ],
    [
      'does not create /nonexistent',
      { home: '/nonexistent' },
      host('homeless'),
      'home /home/ann → /nonexistent',
    ],
    ['obeys createHome: false', { home: '/h', createHome: false }, host('homeless'), 'home /home/ann → /h'],
    ['leaves a missing home', {}, host('homeless'), ''],
    ['changes the password', { passwordHash }, host('home\npassword other'), 'password'],
    ['creates a missing home', { createHome: true }, host('homeless'), 'home directory absent → present'],
  ]);

  const USERADD = `${withReservedIds('useradd', 'ann').reveal().replaceAll("'", '')}useradd -m -g adm ann`;
  const LOCK = 'usermod -p ! ann';
  const COMMANDS: readonly (readonly [Partial<UserWant>, string, string | RegExp])[] = [
    [{ state: 'absent' }, host(), /^userdel ann \|\|/],
    [purge, host(), /^userdel -r ann \|\|/],
    [purge, host('homeless'), /^userdel ann \|\|/],
    [{ group: 'adm' }, 'absent', USERADD],
    [{ group: 'adm', passwordHash }, 'absent', `${USERADD}\n${LOCK}`],
    [
      { uid: 6, group: 'adm', home: '/h', shell: '/s', comment: 'A' },
      host(),
      'usermod -u 6 -g adm -d /h -s /s -c A ann',
    ],
    [{ groups: ['sudo', 'adm', 'lp'], uid: 6 }, host(), 'usermod -u 6 -a -G adm,lp ann'],
    [{ groups: ['sudo', 'adm'], onlyGroups: true }, host(), 'usermod -G sudo,adm ann'],
    [{ groups: ['sudo', 'users'], onlyGroups: true, uid: 6 }, host(), 'usermod -u 6 ann'],
    [{ group: 'adm', groups: ['sudo'] }, host(), 'usermod -g adm ann'],
    [{ group: 'adm', groups: ['ann'] }, host(), 'usermod -g adm -a -G ann ann'],
    [
      { group: 'adm', groups: ['sudo', 'users'], onlyGroups: true },
      host(),
      'usermod -g adm -G sudo,users ann',
    ],
    [{ passwordHash }, host('home\npassword other'), LOCK],
    [{ passwordHash, uid: 6 }, host('home\npassword other'), `usermod -u 6 ann\n${LOCK}`],
    [{ passwordHash, uid: 6 }, host('home\npassword same'), 'usermod -u 6 ann'],
    [{ createHome: true }, host('homeless'), /^rm -rf -- \/home\/ann\.ts-play\n/],
    [{ createHome: true, home: '/h' }, host('homeless'), /^usermod -d \/h ann\n.*mv -- \/h\.ts-play \/h\n/s],
  ];
  for (const [want, stdout, expected] of COMMANDS)
    it(`runs the right commands for ${JSON.stringify(want)} if the host says ${stdout.split('\n').at(-1)}`, () => {
      const script = scriptOf(task(want), stdout).replaceAll("'", '');
      if (expected instanceof RegExp) assert.match(script, expected);
      else assert.equal(script, expected);
    });
});
