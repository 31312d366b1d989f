import assert from 'node:assert/strict';
import { actionsOf, pathCalls, valueCall } from '../../../lib/features/undo/restore/actions.ts';
import { archiveTimeCalls } from '../../../lib/features/undo/restore/archive-times.ts';
import { commandScript } from '../../../lib/features/undo/restore/commands.ts';
import { currentFact } from '../../../lib/features/undo/restore/current.ts';
import { isRemovedWithoutCopy } from '../../../lib/features/undo/restore/history.ts';
import { noteRestored, noteStart, readStart } from '../../../lib/features/undo/restore/milestones.ts';
import type { Plan } from '../../../lib/features/undo/restore/plan.ts';
import { undoPlays } from '../../../lib/features/undo/restore/playbook.ts';
import { footprintOfAction } from '../../../lib/features/undo/restore/protection.ts';
import { recordsFact, storeFact } from '../../../lib/features/undo/restore/read.ts';
import {
  findLaterRefs,
  findMissingTargets,
  gitDirectoryOf,
} from '../../../lib/features/undo/restore/references.ts';
import { failureOf, missedRestarts, resultOf } from '../../../lib/features/undo/restore/result.ts';
import { pathsIn } from '../../../lib/features/undo/restore/rules/rule.ts';
import { tasksOf } from '../../../lib/features/undo/restore/tasks.ts';
import { withSpaceForTimer } from '../../../lib/features/undo/restore/timer-space.ts';
import { inRunOrder } from '../../../lib/features/undo/store/handler-order.ts';
import { parseSnapshot, typeOf } from '../../../lib/features/undo/store/parse-snapshot.ts';
import { LISTS } from '../../../lib/features/undo/store/snapshot.ts';
import { notified } from '../../../lib/model/handler.ts';
import { STAMP } from '../../../lib/tasks/transfers/replace-tree.ts';
import { lines, type Script, sh } from '../../../lib/util/sh.ts';
import { directoryAt, type Edit, fileAt, linkAt, planFor, valueIs } from './records.ts';
import { eachWorld } from './world.ts';

const reply = (stdout: string, code = 0) => ({ code, stdout, stderr: 'denied' });
const [F1, F2] = [fileAt('/f', 1), fileAt('/f', 2)];
/** The plan for one task, on a host that has not changed since. */
const after = (...edit: Edit) => planFor([edit], edit[1] ?? '');

describe('the scripts of a rollback @ci', () => {
  const world = eachWorld();
  const run = (...scripts: readonly (Script | false)[]) => world().sh(lines(...scripts).reveal());

  it('keep read-only directories writable until their contents are back', () => {
    const { restored } = after(
      directoryAt('/d', '416d') + directoryAt('/d/e', '4140') + fileAt('/d/e/f', 1) + directoryAt('/w'),
      '',
    );
    assert.deepEqual(
      run(sh`restore() { echo "$1 $2 $apart$acls$5"; acls=; }`, ...pathCalls(pathsIn(restored)))
        .replaceAll('/store/run/e0', '')
        .split('\n'),
      [
        '/d 41ed .acls',
        '/d/e 41c0 .acls',
        '/d/e/f 81a4 1.old/d/e/f',
        '/w 41ed .acls',
        '/d/e 4140 .acls',
        '/d 416d .acls',
      ],
    );
  });

  it('save a value before they restore it', () => {
    const [value] = actionsOf(after(valueIs('on'), valueIs('off'))).flatMap(({ values }) => values);
    assert.ok(value);
    assert.equal(
      run(
        sh`echo on >old; echo off >now; trash=t; open_trash() { :; }`,
        valueCall({ ...value, read: 'cat now', restore: 'cat >now', copy: 'old' }),
        sh`cat now t.k`,
      ),
      'on\noff',
    );
  });

  it('give only the unchanged members of an archive their old time', () => {
    const timeOf = (year: number) => `${year}-01-01 00:00:00.000000000 +0000`;
    const names = ['a/same', 'a/changed', 'outside'];
    const snapshot = (year: number, stamp: string) =>
      [...names, `a/${stamp}`]
        .map((name) =>
          fileAt(world().at(name), /same|outside/.test(name) ? 1 : year % 10).replace(
            '5:100',
            `0:${timeOf(year)} `,
          ),
        )
        .join('');
    const calls = (stamp: string) =>
      archiveTimeCalls(
        pathsIn(
          after(snapshot(2001, stamp), snapshot(2002, stamp)).history.paths.map((each) => ({
            ...each,
            kind: 'path',
            name: each.path,
            now: each.final,
            isReplaced: true,
            obstacle: undefined,
            tasks: each.edits.map(({ task }) => task),
          })),
        ),
      );
    assert.deepEqual(calls('other'), []);
    assert.equal(
      run(
        sh`export TZ=UTC; mkdir a; touch -d ${timeOf(2002)} ${names}`,
        LISTS,
        ...calls(STAMP),
        sh`stat -c %.4y ${names}`,
      ),
      '2001\n2002\n2002',
    );
  });

  it('remember a failed command until it succeeds', () => {
    const command = { name: 'c', script: 'test -e ready', isCommand: true };
    const plan = after('', '', { repeats: [command] });
    const history = { ...plan.history, store: world().top, id: 'root' };
    const fact = currentFact(history);
    const remaining = () =>
      resultOf(
        'h',
        { ...plan, history },
        fact.parse(reply(run(sh`exec 2>&1`, commandScript(command, history), sh`set +e`, fact.script))),
      ).remaining.join();
    assert.match(remaining(), /^"c": it failed/);
    world().sh(': >ready');
    assert.equal(remaining(), '');
  });

  it('tell a check when the rollback began, but not a handler', () => {
    const script = 'echo began $undo_began';
    const plan = after(F1, F2, { handlers: [{ name: 'h', script }], checks: [{ name: 'c', script }] });
    world().sh('touch -d @5 undo-began');
    const history = { ...plan.history, store: world().top, id: 'root' };
    const execution = { check: true, isRolling: false, confirmation: undefined, verify() {} };
    const handlers = tasksOf({ ...plan, history }, [], execution).flatMap(notified);
    assert.deepEqual(
      handlers.map((each) => run(each.script)),
      ['began', 'began 5'],
    );
  });

  it('note their first start and their end', () => {
    const { history: plain } = after(F1, F2);
    const history = {
      ...plain,
      store: world().top,
      id: 'root',
      checks: [{ name: 'c' }],
      entries: plain.entries.map((entry) => ({ ...entry, prefix: world().at('e') })),
    };
    assert.equal(noteStart(plain), false);
    assert.equal(
      run(
        noteStart(history),
        sh`touch -c -d @5 undo-began`,
        noteStart(history),
        readStart(history),
        noteRestored(history),
        sh`echo "$undo_began" *`,
      ),
      '5 undo-began undone-root',
    );
  });

  it('find a working link whose old target has disappeared without a record', () => {
    world().sh('touch new kept; ln -s new l');
    const link = (target: string) => `${linkAt(world().at('l'), target)}resolves\n`;
    const olds = [
      link('gone'),
      link('kept'),
      link(world().at('kept')),
      linkAt(world().at('l'), 'gone'),
      link('gone') + fileAt(world().at('gone'), 1),
    ];
    assert.deepEqual(
      olds.map((old) => run(...findMissingTargets(after(old, link('new')).history))),
      [`dangling ${world().at('l')}`, '', '', '', ''],
    );
  });

  it('find the Git refs that are newer than the run', () => {
    world().sh(
      'mkdir -p .git/refs .git/worktrees; touch -d @5 e.after .git/refs/old; cd .git; touch refs/new packed-refs worktrees/HEAD config',
    );
    const [script, ...others] = findLaterRefs(
      after('', F1 + fileAt(world().at('.git/objects/a'), 1)).history,
    );
    assert.deepEqual(
      [world().sh(String(script).replace('/store/run/e0', 'e')).split('\n'), others],
      [['refs/new', 'packed-refs', 'worktrees/HEAD'].map((name) => `ref ${world().at('.git')}/${name}`), []],
    );
    assert.deepEqual(['/a/.git/modules/lib/objects/x', '/a/objects/x'].map(gitDirectoryOf), [
      '/a/.git/modules/lib',
      undefined,
    ]);
  });
});

describe('the answers of a host to undo @ci', () => {
  it('tell the permissions and the free space of the user', () => {
    const parse = (uid: number) =>
      currentFact(after('', '').history).parse(
        reply(
          `user ${uid} 7 8\ndevice 9 /a b\nfree 2:3:512 /a b\nlater 640 /l\ninterrupted /i\nref /r\nunwritable /w\nunreadable /u\ndangling /d`,
        ),
      );
    const { uid, gids, disks, laterFiles, interrupted, laterRefs, unwritable, unreadable, withoutOldTarget } =
      parse(5);
    assert.deepEqual(
      [uid, gids, disks.get('/a b'), parse(0).disks.get('/a b')?.free, laterFiles.get('/l')],
      ['5', ['7', '8'], { device: '9', free: 1024 }, 1536, 0o640],
    );
    assert.deepEqual(
      [...interrupted, ...laterRefs, ...unwritable, ...unreadable, ...withoutOldTarget],
      ['/i', '/r', '/w', '/u', '/d'],
    );
  });

  it('list the complete runs, and whether root has records', () => {
    const { parse } = storeFact(undefined);
    const times =
      'time root 7 1970-01-01 00:00:07\ntime a/run 5 1970-01-01 00:00:05.250000000 +0000\ntime now 9 0.%N';
    const {
      runs,
      rootsChanged = 0,
      ...rest
    } = parse(reply(`/s\nid\n{"id":"a"}\n{"id":\n{}x\nx{}\n${times}`));
    assert.deepEqual(rest, { directory: '/s', identity: 'id', hasRoots: true });
    assert.deepEqual(
      runs.map(({ id, began }) => [id, rootsChanged - began]),
      [['a', 1750]],
    );
    assert.equal(parse(reply('/s\nid\n')).hasRoots, false);
    assert.throws(() => parse(reply('', 1)), /denied/);
  });

  it('show interrupted tasks and incomplete records', () => {
    const run = { version: 2, id: 'r', playbook: '', who: '', since: '' };
    const {
      entries: [entry],
      isComplete,
    } = recordsFact('/s', run).parse(reply(`./incomplete\n\n== e\n{}\nc/f\n#\na/g\n#\n${F1}end\n${F2}`));
    assert.deepEqual(
      [isComplete, entry?.lists, entry?.after, entry?.before.nodes.get('/f')?.sha256],
      [false, [['c/f'], ['a/g'], []], undefined, '1'.repeat(64)],
    );
  });

  it('may have format 1, whose entries list no tasks', () => {
    const run = { version: 1, id: 'r', playbook: '', who: '', since: '' };
    const about = { title: 't', count: 1, values: [], handlers: [{ name: 'n' }], lost: [] };
    const { entries } = recordsFact('/s', run).parse(
      reply(`\n== e\n${JSON.stringify(about)}\nc/f\nc/g\nend\nend`),
    );
    assert.deepEqual(
      entries.map(({ lists, about }) => [lists, about.tasks]),
      [[[['c/f', 'c/g']], [{ values: [], handlers: ['n'] }]]],
    );
  });

  it('may name a path twice, and escape its name', () => {
    const [path, sum] = ['/a\\b\r', '1'.repeat(64)];
    const { nodes } = parseSnapshot([
      `c:81a4:10:20:5:100 #12#34 ${path}`,
      `\\${sum}  /a\\\\b\\r`,
      `a:8180:10:20:5:100 ${path}`,
      'a:11a4:0:0:0:1 /pipe',
      'to x',
      'resolves',
    ]);
    assert.deepEqual(nodes.get(path), {
      ...nodes.get(path),
      mode: '8180',
      uid: '10',
      gid: '20',
      hasContent: true,
      inode: '34',
      sha256: sum,
    });
    assert.deepEqual([typeOf(nodes.get('/pipe')), nodes.get('/pipe')?.hasContent], ['special file', false]);
  });
});

describe('a rollback @ci', () => {
  it('tells files without checksums apart by their inode', () => {
    const [old, fresh] = ['c:81a4:0:0:5:100#1#1 /f\n', 'c:81a4:0:0:5:100#1#2 /f\n'];
    const kept = (final: string, now: string) => planFor([[old, final]], now, { hasCopies: false }).kept.size;
    assert.deepEqual([kept(fresh, fresh), kept(fresh, old), kept(old, fresh)], [1, 0, 0]);
    assert.deepEqual(after(F1, fileAt('/f', 1, '81a4', '1#2')).history.paths, []);
  });

  it('knows which removed files have no copy', () => {
    const plans = [
      planFor([[F1, '']], '', { hasCopies: false }),
      after(`${directoryAt('/d')}! /d`, ''),
      planFor([[F1, F2]], '', { hasCopies: false }),
      after(F1, ''),
    ];
    assert.deepEqual(
      plans.map(({ history }) => history.paths.some(isRemovedWithoutCopy)),
      [true, true, false, false],
    );
  });

  it('runs checks after a restart, and repeats only a task that completes its value', () => {
    const checks = [{ name: 'check' }];
    const names = (plan: Plan) =>
      actionsOf(plan)
        .flatMap(({ handlers }) => handlers.map(({ name }) => name))
        .join();
    const repeats = [{ name: 'restart' }, { name: 'start', completesValues: true }] as const;
    assert.deepEqual(
      [
        after(F1, F2, { checks }),
        after(F1, F2, { checks, repeats }),
        after(valueIs('on'), valueIs('off'), { checks, repeats }),
      ].map(names),
      ['', 'restart,start,check', 'start'],
    );
  });

  it('orders handlers by their last run, and keeps their marker', () => {
    const [a, b] = [
      { name: 'a', rank: 0 },
      { name: 'b', rank: 1 },
    ];
    assert.deepEqual(
      inRunOrder(
        [[a], [b], [{ ...a, marker: 'm' }], [a]].map((handlers, at) => ({
          phase: `${at}`,
          handlers,
          repeats: [],
        })),
      ),
      [b, { ...a, marker: 'm' }],
    );
  });

  it('names a command of another user only if it may restart something', () => {
    assert.deepEqual(
      ['nginx -s reload', 'curl app'].map(
        (script) =>
          missedRestarts([
            after('', '', { repeats: [{ name: 'c', script, isCommand: true }] }),
            after(F1, F2),
          ]).length,
      ),
      [1, 0],
    );
  });

  it('lists at most 50 remaining changes, and the directories with their copies', () => {
    const plan = after(F1, F2);
    for (const [count, rest] of [
      [50, []],
      [52, ['and 2 more']],
    ] as const) {
      const error = failureOf({ ...resultOf('h', plan), remaining: Array(count).fill('x') }, [plan, plan]);
      assert.deepEqual([error?.kind, error?.why?.split('\n')], ['failed', [...Array(50).fill('x'), ...rest]]);
      assert.match(
        `${error?.what} ${error?.next}`,
        new RegExp(`${count} changes .* /store/run and /store/run$`),
      );
    }
  });

  it('lets its timer record the outermost paths, and the zones of firewalld', () => {
    for (const [name, zones, scripts] of [
      ['unit', [], /^eval get,eval put$/],
      ['rules of firewalld x', [['/etc/firewalld/zones', false]], /--list-all-zones,.*--reload/],
    ] as const) {
      const plan = after(
        directoryAt('/d') + fileAt('/d/f', 1) + F1 + valueIs('on'),
        fileAt('/f', 1, '81ed') + valueIs('off'),
        { values: [{ key: 'k', name, read: 'get', restore: 'put' }] },
      );
      const [{ files = [], values = [] } = {}] = actionsOf(plan).map(footprintOfAction);
      assert.deepEqual(
        files.map(({ id, state }) => [id, Object(state).exists]),
        [['/d', false], ['/f', undefined], ...zones],
      );
      assert.match(values.map(({ read, restore }) => [read, restore]).join(), scripts);
    }
  });

  it('needs space for three copies in the store and two in the directory if it has a timer', () => {
    const large = (text: string) => text.replace(':5:', ':10000000:');
    const restored = (store: number, root: number, isConfirmed = true) => {
      const disks = new Map([
        ['/store', { device: '1', free: store * 1e6 }],
        ['/', { device: '2', free: root * 1e6 }],
      ]);
      return withSpaceForTimer(planFor([[large(F1), large(F2), { isConfirmed }]], large(F2), { disks }), {
        force: false,
        removedElsewhere: [],
      }).restored.length;
    };
    assert.deepEqual(
      [restored(31, 21), restored(30.1, 21), restored(31, 20), restored(11, 11, false)],
      [1, 0, 0, 1],
    );
  });

  it('reads the records of later users first, and needs all hosts before its first batch', () => {
    const plays = (serial?: number) =>
      undoPlays([{ hosts: 'a' }, { hosts: 'b' }], { serial }).plays.map(
        ({ name, maxFailed, order, anyErrorsFatal }) => [name, maxFailed, order, anyErrorsFatal].join(),
      );
    assert.deepEqual(plays(), ['read records 2,,,', 'undo,,,', 'undo 2,,,']);
    assert.deepEqual(plays(1).slice(0, 3), ['read records 2,0,,', 'prepare undo,0,,', 'undo,,sorted,true']);
    assert.throws(() => undoPlays([], { within: 1 }), /within/);
  });
});
