import assert from 'node:assert/strict';
import { canAffectLogin, canRollbackAffectLogin } from '../../../lib/features/undo/confirmed/login-risk.ts';
import type { TaskWithUndoCheck } from '../../../lib/features/undo/record/entry.ts';
import { entryOf, type RecordedTask } from '../../../lib/features/undo/record/entry.ts';
import { keyOf, UNKNOWN } from '../../../lib/features/undo/record/footprint.ts';
import { actionsOf, changesOf } from '../../../lib/features/undo/restore/actions.ts';
import { fromFormat1 } from '../../../lib/features/undo/restore/format-1.ts';
import { historyOf } from '../../../lib/features/undo/restore/history.ts';
import type { Plan } from '../../../lib/features/undo/restore/plan.ts';
import { timerSeconds } from '../../../lib/features/undo/restore/protection.ts';
import {
  describeResults,
  failureOf,
  missedRestarts,
  resultOf,
} from '../../../lib/features/undo/restore/result.ts';
import { withSpaceForTimer } from '../../../lib/features/undo/restore/timer-space.ts';
import { file, group, service, sh, type Task, user } from '../../../lib/index.ts';
import { RECORDS_UPDATE } from '../../../lib/model/results/events.ts';
import { type Circumstances, directoryAt, type Edit, fileAt, linkAt, planFor, valueIs } from './records.ts';

const [F1, F2, F3] = [fileAt('/f', 1), fileAt('/f', 2), fileAt('/f', 3)];
const [G1, G2] = [fileAt('/g', 1), fileAt('/g', 2)];
const [ON, OFF, MASKED] = [valueIs('on'), valueIs('off'), valueIs('masked')];
const [PRIVATE, D] = [fileAt('/f', 1, '8180'), directoryAt('/d')];
const EDIT: Edit = [F1, F2];
const handler = (name: string, rank = 0) => ({ name, script: name, rank });
const RESTART: Edit = ['', '', { repeats: [handler('restart')] }];

/** What the operator is told: the changes and handlers in their order, and then what stays. */
function summaryOf(plan: Plan): string {
  const { remaining, irreversible } = resultOf('h', plan);
  return [
    ...actionsOf(plan).flatMap((action) => [
      ...changesOf(action).map(({ what, from, to }) => [what, from, '>', to].filter(Boolean).join(' ')),
      ...action.handlers.map(({ name }) => `run ${name}`),
    ]),
    ...remaining.map((text) => `keep ${text}`),
    ...irreversible.map((text) => `lost ${text}`),
  ].join(' | ');
}

describe('the plan of a rollback @ci', () => {
  const command = (script: string): Edit => ['', '', { repeats: [{ name: 'c', script, isCommand: true }] }];
  const failed = (script: string) => ({
    failureMarkers: new Set([`/store/run/failed-${keyOf(`c\n${script}`)}`]),
  });
  const release = D + fileAt('/d/f', 1) + linkAt('/l', 'd');
  const build: readonly Edit[] = [
    ['', release],
    ['', '', { lost: ['make'] }],
  ];
  const children = new Map([['/d', ['/d/f', '/d/out']]]);
  const interrupted = new Set(['/f']);
  const index = (content: number) => directoryAt('/.git') + fileAt('/.git/index', content);
  const cases: Record<string, readonly [readonly Edit[], string, string | RegExp, Circumstances?]> = {
    'a restored file': [[EDIT], F1, ''],
    'two edits of one file': [[EDIT, [F2, F3]], F3, '/f > old content'],
    'an edit that a timer has reverted': [[EDIT, [F2, F3]], F2, '/f > old content'],
    'a later edit': [[EDIT], F3, 'keep /f: it has changed since the run'],
    'a later mode': [[EDIT], fileAt('/f', 2, '8180'), 'keep /f: it has changed since the run'],
    'a mode and later content': [[[PRIVATE, F1]], F3, '/f file 0:0 0644 > file 0:0 0600'],
    'a mode and content': [[[PRIVATE, F1], EDIT], F2, '/f file 0:0 0644 > file 0:0 0600, old content'],
    'a foreign edit between two tasks': [[EDIT, [F3, F2]], F2, /^keep \/f: .*between two tasks$/],
    'a revert between two tasks': [[EDIT, [F1, F3]], F3, '/f > old content'],
    'an interrupted task': [[EDIT, [F2, undefined]], F3, /^keep \/f: its task was interrupted/],
    'an interrupted undo': [[EDIT], F3, '/f > old content', { interrupted }],
    'an undo that was interrupted at its end': [[EDIT], F1, 'temporary files > absent', { interrupted }],
    'a missing copy': [[EDIT], F2, /^keep \/f: no copy/, { hasCopies: false }],
    'a new file, which needs no copy': [[['', F1]], F1, '/f file > absent', { hasCopies: false }],
    'a damaged copy': [[EDIT], F2, 'keep /f: its copy is damaged', { checksums: new Map() }],
    'an invalid name': [[['', fileAt('/\ufffd', 1)]], '', /^keep .*not UTF-8$/],
    'an unlisted directory': [[[`${D}! /d\n`, '']], '', /^keep \/d: it has too many files/],
    'a new unlisted directory that is gone': [[['', `${D}! /d\n`]], '', ''],
    'an unmanaged file': [[[F1, `${F2}unmanaged /f\n`]], F2, ''],
    'a refreshed Git index': [[[index(1), index(2)]], index(3), ''],
    'a refreshed Git index of a changed clone': [
      [[index(1) + F1, index(2) + F2]],
      index(3) + F2,
      '/.git/index > old content | /f > old content',
    ],
    'a new tree': [[['', release]], release, '/l link > absent | /d/f file > absent | /d directory > absent'],
    'a removed tree': [
      [[fileAt('/d/f', 1) + D, '']],
      '',
      '/d absent > directory 0:0 0755 | /d/f absent > file 0:0 0644, old content',
    ],
    'a built release': [
      build,
      release,
      /^\/l link > absent \| lost make \| lost the new directory \/d: .* out in it$/,
      { children },
    ],
    'a built release, with force': [
      build,
      release,
      /^\/l link > absent \| \/d\/f file > absent \| lost make/,
      { children, force: true },
    ],
    'a built clone': [
      [
        ['', D + directoryAt('/d/.git') + fileAt('/d/f', 1)],
        ['', '', { handlers: [handler('make')] }],
      ],
      D + directoryAt('/d/.git') + fileAt('/d/f', 1),
      /^lost the new directory \/d: [^|]*$/,
      { children },
    ],
    'a built directory that is neither a release nor a clone': [
      [['', D + fileAt('/d/f', 1), { repeats: [handler('make')] }]],
      D + fileAt('/d/f', 1),
      /^\/d\/f file > absent \| run make \| lost the new directory \/d: [^|]*$/,
      { children },
    ],
    'a new directory with the records of pruned': [
      [['', directoryAt('/ts-play-pruned'), { lost: ['make'] }]],
      directoryAt('/ts-play-pruned'),
      'lost make',
      { children: new Map([['/ts-play-pruned', ['/ts-play-pruned/other']]]) },
    ],
    'a foreign file after the last build': [
      [
        ['', '', { lost: ['make'] }],
        ['', D],
      ],
      D,
      /^keep \/d: [^|]*\| lost make$/,
      { children },
    ],
    'a refreshed file in a Git submodule': [
      [[fileAt('/.git/modules/a/b/FETCH_HEAD', 1), fileAt('/.git/modules/a/b/FETCH_HEAD', 2)]],
      fileAt('/.git/modules/a/b/FETCH_HEAD', 3),
      '',
    ],
    'a later edit of a file that only resembles the Git index': [
      [[fileAt('/.git/index.lock', 1), fileAt('/.git/index.lock', 2)]],
      fileAt('/.git/index.lock', 3),
      /^keep .*changed since/,
    ],
    'a foreign mode between two tasks': [[EDIT, [fileAt('/f', 2, '8180'), F3]], F3, /between two tasks$/],
    'a foreign file without a build': [[['', D]], D, /^keep \/d: /, { children }],
    'a link': [[[linkAt('/l', 'a'), linkAt('/l', 'b')]], linkAt('/l', 'b'), '/l > link to a'],
    'secret states': [
      [[linkAt('/l', 'a') + ON, linkAt('/l', 'b') + OFF, { hidesStates: true }]],
      linkAt('/l', 'b') + OFF,
      '/l > link to its old target | unit > as before',
    ],
    'a broken hard link': [
      [[fileAt('/f', 1, '81a4', '2#7'), F2]],
      F2,
      /^\/f > old content \| lost all hard links of \/f/,
    ],
    'a value': [
      [
        [ON, OFF],
        [OFF, MASKED],
      ],
      MASKED,
      'unit masked > off | unit off > on',
    ],
    'a half restored value': [
      [
        [ON, OFF],
        [OFF, MASKED],
      ],
      OFF,
      'unit off > on',
    ],
    'a restored value': [[[ON, OFF]], ON, ''],
    'a later value': [
      [[ON + F1, OFF + F2]],
      MASKED + F2,
      /^keep \/f: it belongs to the unit.* \| keep unit: it has changed/,
    ],
    'an unreadable value': [[[ON, OFF]], '', /^keep unit: no copy/],
    'a value without a copy': [[[ON, OFF]], OFF, /^keep unit: no copy/, { hasCopies: false }],
    'a value of an interrupted task': [[[ON, undefined]], MASKED, 'unit > on'],
    'a stop around an edit': [
      [[ON, OFF], EDIT, [OFF, ON]],
      ON + F2,
      'unit on > off | /f > old content | unit off > on',
    ],
    'a stop between edits': [
      [EDIT, [ON, OFF], [OFF, ON], [G1, G2]],
      ON + F2 + G2,
      '/g > old content | /f > old content',
    ],
    'ranked handlers': [
      [[F1, F2, { handlers: [handler('b', 2), handler('a', 1)] }]],
      F2,
      '/f > old content | run a | run b',
    ],
    'a handler without a script': [
      [[F1, F2, { handlers: [{ name: 'a' }] }]],
      F2,
      /keep "a": its script was not recorded/,
    ],
    'a restart between edits': [
      [EDIT, RESTART, [G1, G2]],
      F2 + G2,
      '/g > old content | /f > old content | run restart',
    ],
    'a failed command': [[EDIT, command('cat /f')], F1, 'c failed > pending | run c', failed('cat /f')],
    'a failed command for a removed file': [[['', F1], command("cat '/f';")], '', '', failed("cat '/f';")],
    'a masked path of an old format': [
      [['', '', { lost: ['"file /x/***"', 'apt'] }]],
      '',
      /^keep "file .*no record[^|]*\| lost apt$/,
    ],
    'incomplete records': [[], '', /^keep further changes/, { isComplete: false }],
  };
  for (const [title, [edits, now, expected, circumstances]] of Object.entries(cases))
    it(`handles ${title}`, () => {
      const summary = summaryOf(planFor(edits, now, circumstances));
      if (typeof expected === 'string') assert.equal(summary, expected);
      else assert.match(summary, expected);
    });
});

describe('the result of a rollback @ci', () => {
  const failure = (plan: Plan) => failureOf(resultOf('h', plan), [plan])?.what;

  it('counts only what the host shows as restored', () => {
    const result = resultOf('h', planFor([EDIT, [G1, G2]], F2 + G2), planFor([], F1 + G2).current);
    assert.deepEqual(result.remaining, ['/g: it still differs from its state before the run']);
    assert.equal(describeResults([result, result], false), '2 restored, 2 remaining');
    assert.equal(
      describeResults([{ ...result, remaining: [], irreversible: ['x'] }], true, true),
      '1 to restore, 1 not covered by undo',
    );
  });

  it('does not count a failed command for a removed file, or a change that has gone by itself', () => {
    const repeats = [{ name: 'c', script: 'cat /f', isCommand: true }];
    const plan = planFor(
      [
        ['', F1, { repeats }],
        [G1, G2],
      ],
      F1 + fileAt('/g', 3),
      { force: true },
    );
    const failureMarkers = new Set([`/store/run/failed-${keyOf('c\ncat /f')}`]);
    const { restored, remaining, irreversible } = resultOf(
      'h',
      plan,
      planFor([], G1, { failureMarkers }).current,
    );
    assert.deepEqual([plan.kept.size, restored, remaining], [1, 1, []]);
    assert.match(irreversible.join(), /^"c": it failed, and names a path that undo removed$/);
  });

  it('does not count the records of pruned', () => {
    const plan = planFor(
      [
        [F1, F2, { title: RECORDS_UPDATE }],
        [G1, G2],
      ],
      F2 + G2,
    );
    assert.deepEqual(
      [actionsOf(plan).map(({ title }) => title), resultOf('h', plan).restored],
      [['undo t1', RECORDS_UPDATE], 1],
    );
    assert.match(
      failure(planFor([[F1, F2, { title: RECORDS_UPDATE }], RESTART], F2)) ?? '',
      /restored nothing/,
    );
  });

  it('is a failure if a change stays, or if undo covers no change', () => {
    assert.match(failure(planFor([EDIT], F3)) ?? '', /one change/);
    assert.match(failure(planFor([['', ''], RESTART], '')) ?? '', /restored nothing/);
    assert.equal(failure(planFor([EDIT, RESTART], F2)), undefined);
    assert.equal(failure(planFor([['', '']], '')), undefined);
  });

  it("names a restart that does not follow another user's files", () => {
    const [files, both, restart] = [
      planFor([EDIT], F2),
      planFor([EDIT, RESTART], F2),
      planFor([RESTART], ''),
    ];
    const orders = [[files, both], [both, files], [files, restart], [restart, restart], [both]];
    assert.deepEqual(
      orders.map((plans) => missedRestarts(plans).length),
      [0, 1, 1, 0, 0],
    );
  });
});

describe('the timer of a rollback @ci', () => {
  const seconds = (plan: Plan, force = false) => timerSeconds(plan, actionsOf(plan), force);

  it('protects logins, confirmed tasks, and restarts with mixed files', () => {
    const mixed = planFor([EDIT, ['', fileAt('/d/g', 2)], RESTART], F2 + D + fileAt('/d/g', 3));
    assert.equal(seconds(planFor([EDIT, RESTART], F2)), undefined);
    assert.equal(
      seconds(
        planFor(
          [
            [F1, F2, { isConfirmed: true }],
            [G1, G2],
          ],
          F2 + G2,
        ),
      ),
      60,
    );
    assert.equal(seconds(planFor([[F1, F2, { handlers: [handler('reload sshd'), handler('b')] }]], F2)), 90);
    assert.deepEqual([seconds(mixed), seconds(mixed, true)], [600, undefined]);
  });

  it('has more time for many paths', () => {
    const files = (content: number) =>
      Array.from({ length: 25 }, (_, n) => fileAt(`/${n}`, content)).join('');
    assert.equal(seconds(planFor([[files(1), files(2), { isConfirmed: true }]], files(2))), 62);
  });

  it('keeps only the changes that need it if it has no space', () => {
    const restored = (free: number) => {
      const disks = new Map(['/', '/store'].map((path) => [path, { device: '1', free }]));
      const plan = planFor(
        [
          [F1, F2, { isConfirmed: true }],
          [G1, G2],
        ],
        F2 + G2,
        { disks },
      );
      return withSpaceForTimer(plan, { force: false, removedElsewhere: [] }).restored.map(({ name }) => name);
    };
    assert.deepEqual([restored(250_000), restored(2_000_000)], [['/g'], ['/f', '/g']]);
  });

  it('tells login settings from similar names', () => {
    const risky =
      '/etc/group,/root,/home,/home/ann,/srv/.ssh,/srv/.ssh/rc,restart ssh.service,ssh.socket,rules of ufw,kernel setting net.a'.split(
        ',',
      );
    const harmless =
      '/etc/groups,/srv/etc/passwd,/srv/root,/home/ann/f,/srv/.sshx,autossh,sshguard,kernel setting vm.a'.split(
        ',',
      );
    assert.deepEqual(
      [...risky, ...harmless].filter((name) => canRollbackAffectLogin(name)),
      risky,
    );
    const paths =
      'ssh ssh/sshd_config ssh/ssh_host_key sudoers shadow sssd doas.conf pam.d security nsswitch.conf nologin shells passwd hosts.allow hosts.deny ufw default/ufw default/ssh firewalld nftables.conf iptables network netplan NetworkManager sysconfig/iptables systemd/network systemd/system/ssh.service';
    assert.deepEqual(
      `${paths} shadow.d ssh/ssh_config hosts default/grub`
        .split(' ')
        .filter((name) => canRollbackAffectLogin(`/etc/${name}`)),
      paths.split(' '),
    );
    assert.deepEqual(
      ['restart ssh.service.d', 'my rules of ufw', 'restart "networking"', "a;'ufw'"].map((name) =>
        canRollbackAffectLogin(name),
      ),
      [false, true, true, true],
    );
    const scripts = [
      'ip route show',
      'ip route add x',
      'ip -4 -br addr flush',
      'ip6tables -F',
      'iptables-restore',
      'service sshd reload',
    ];
    assert.deepEqual(
      scripts.filter((script) => canRollbackAffectLogin('h', script)),
      scripts.slice(1),
    );
  });
});

describe('an entry of format 1 with several tasks @ci', () => {
  it('assigns each handler to the paths that may have notified it', () => {
    const lost = ['crontab: it has a secret', 'the handler "s": it has a secret, so run it yourself', 'apt'];
    const { about, lists } = fromFormat1(
      {
        title: 't',
        count: 3,
        values: [],
        lost,
        things: ['/f', '/g', 'crontab'],
        handlers: [{ name: 'a', things: ['/f'] }],
      },
      ['c/f', 'c/g', 'c/linked'],
    );
    assert.deepEqual(lists, [['c/f'], ['c/g'], ['c/linked']]);
    assert.deepEqual(
      about.tasks.map(({ handlers, values }) => [...handlers, ...values].join()),
      ['a,s', 's', 'a,s', `s,${keyOf('crontab')}`],
    );
    assert.deepEqual([about.lost, about.repeats, about.isConfirmed], [['apt'], [], false]);
  });
});

describe('the record of a change @ci', () => {
  const changeOf = (task: Task) =>
    ({ ...UNKNOWN, task, assessment: {}, apply: { script: sh`:` } }) as RecordedTask;

  it('has a login risk only for the login user and for login services', () => {
    const units = ['ssh', 'ops'].map((name) => service({ name, state: 'started' }));
    const tasks = [user({ name: 'ops' }), user({ name: 'ann' }), group({ name: 'ssh' }), ...units];
    assert.deepEqual(
      tasks.map((task) => canAffectLogin(changeOf(task), 'ops')),
      [true, false, false, true, false],
    );
  });

  it("has the step's checks only if the change restarts something", () => {
    const [want, notify] = [
      { path: '/f', content: '' },
      { name: 'n', script: sh`:` },
    ];
    const check: TaskWithUndoCheck = { ...file(want), checkAfterUndo: () => notify };
    const changes = [
      changeOf(file(want)),
      changeOf(file(want, { notify })),
      { ...changeOf(file(want)), repeat: notify },
    ];
    assert.deepEqual(
      changes.map((change) => entryOf([change], [check], '').checks.length),
      [0, 1, 1],
    );
  });

  it('has no handler if its changes notify none', () => {
    const task = file({ path: '/f', content: '' }, { notify: { name: 'n', script: sh`:` } });
    const counts = [false, undefined].map((notifies) => {
      const change = { ...changeOf(task), assessment: { notifies } } as RecordedTask;
      return entryOf([change], [task], '').handlers.length;
    });
    assert.deepEqual(counts, [0, 1]);
  });

  it('omits a file that appeared during a recursive change of attributes', () => {
    const { history } = planFor([[D, `${directoryAt('/d', '41c0')}a:81a4:0:0:5:100 /d/upload`]], '');
    const entries = history.entries.map((entry) => ({ ...entry, lists: [['A/d']] }));
    const run = { version: 3, id: 'run', playbook: 'site', who: 'me', since: '' };
    const { paths } = historyOf('/store', [{ run, entries, files: [], isComplete: true }]);
    assert.deepEqual(
      paths.map(({ path }) => path),
      ['/d'],
    );
  });
});
