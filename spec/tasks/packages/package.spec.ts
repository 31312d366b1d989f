import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { appendFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { type PackageWant, packages } from '../../../lib/tasks/packages/package.ts';
import { statesOf } from '../../resources.ts';
import { askJointly, sameVerdicts } from '../../support/joint.ts';
import { applyOnce, converge, inEveryShell, look, type Sandbox } from '../../support/sandbox.ts';

const assess = (want: PackageWant, stdout: string) =>
  packages(want).assess({ code: 0, stdout, stderr: '' }, []);
const changes = (want: PackageWant, stdout: string) =>
  assess(want, stdout).changes.map(({ what, from, to }) => `${what}: ${from} → ${to}`);

describe('package', () => {
  it('lets the host accept only the wanted state', () => {
    const row = (status: string, version = '1-1', arch = 'amd64', selected = 'install') =>
      `manager|apt\na|${arch}|${status}|ok|${version}|dpkg|${selected}|${arch === 'all' ? '' : 'same'}\ndpkg|amd64|installed|ok|1|dpkg|install|`;
    const outputs = [
      ...['installed', 'unpacked', 'config-files', 'not-installed'].map((status) => row(status)),
      row('installed', '1:2-1'),
      row('installed', '1', 'i386'),
      row('installed', '1', 'all', 'hold'),
      `${row('installed')}\nPackage: a\nArchitecture: amd64\nAuto-Installed: 1`,
      ...['1-1', '2'].map((newest) => `${row('installed')}\na:\n  Installed: 1-1\n  Candidate: ${newest}`),
      ...['package a is not installed', 'rpm|a|x86_64|2-1', 'rpm|a|x86_64|1-1\nrpm|a|x86_64|2-1'].map(
        (rows) => `manager|dnf\n${rows}`,
      ),
    ];
    const wants: readonly Omit<PackageWant, 'names'>[] = [
      {},
      { version: '2' },
      { hold: true },
      { hold: false },
      { state: 'latest' },
      { state: 'absent' },
      { state: 'absent', purge: true },
    ];
    for (const want of wants) {
      const accepted = outputs.filter((answer) => {
        const expected = assess({ names: 'a', ...want }, answer).expected?.();
        const test = expected && 'test' in expected ? expected.test.reveal() : 'false';
        return spawnSync('/bin/sh', ['-c', test], { env: { answer } }).status === 0;
      });
      assert.notDeepEqual(accepted, [], JSON.stringify(want));
      for (const answer of accepted) assert.deepEqual(changes({ names: 'a', ...want }, answer), [], answer);
    }
  });

  it('interprets the status words of dpkg', () => {
    const output = (status: string, flag = 'ok') => `manager|apt\ncurl|amd64|${status}|${flag}|7.88|dpkg`;
    assert.deepEqual(changes({ names: 'curl' }, output('installed')), []);
    assert.deepEqual(changes({ names: 'curl:amd64' }, output('installed')), []);
    assert.deepEqual(changes({ names: 'curl:i386' }, output('installed')), [
      'package curl:i386: absent → present',
    ]);
    for (const status of ['config-files', 'not-installed']) {
      assert.deepEqual(changes({ names: 'curl' }, output(status)), ['package curl: absent → present']);
      assert.deepEqual(changes({ names: 'curl', state: 'absent' }, output(status)), []);
    }
    for (const status of ['half-configured', 'unpacked', 'half-installed', 'triggers-pending']) {
      assert.deepEqual(changes({ names: 'curl' }, output(status)), [
        'package curl: half installed → present',
      ]);
    }
    assert.deepEqual(changes({ names: 'curl' }, output('installed', 'reinstreq')), [
      'package curl: half installed → present',
    ]);
    assert.deepEqual(changes({ names: 'curl', state: 'absent' }, output('installed')), [
      'package curl: 7.88 → absent',
    ]);
  });

  it('accepts a name that an installed package provides', () => {
    const provided = (status: string) =>
      `manager|apt\n\nprovides|${status}|default-mta, mail-transport-agent (= 1), x:any`;
    for (const names of ['mail-transport-agent', 'default-mta', 'x']) {
      assert.deepEqual(changes({ names }, provided('installed')), []);
      assert.equal(changes({ names }, provided('config-files')).length, 1);
    }
    assert.equal(changes({ names: 'mail-transport' }, provided('installed')).length, 1);
  });

  it('compares with a wanted version, with or without epoch and revision', () => {
    const output = (version: string) => `manager|apt\ncurl|amd64|installed|ok|${version}|dpkg|install`;
    for (const version of ['4.1.2', '1:4.1.2-1+deb1'])
      assert.deepEqual(changes({ names: 'curl', version }, output('1:4.1.2-1+deb1')), []);
    assert.deepEqual(changes({ names: 'curl', version: '4.1.2' }, output('4.1.2~rc.1-1')), [
      'package curl: 4.1.2~rc.1-1 → 4.1.2',
    ]);
    assert.deepEqual(changes({ names: 'curl', version: '4.1.2' }, 'manager|apt'), [
      'package curl: absent → 4.1.2',
    ]);
    assert.throws(() => packages({ names: 'curl', version: '4 1' }), /not the name of a version/);
    assert.throws(() => packages({ names: 'curl', version: '4', state: 'latest' }), /need the state present/);
  });

  it('holds installed packages, and releases them', () => {
    const output = (selected: string) => `manager|apt\ncurl|amd64|installed|ok|1|dpkg|${selected}`;
    assert.deepEqual(changes({ names: 'curl', hold: true }, output('install')), ['hold of curl: off → on']);
    assert.deepEqual(changes({ names: 'curl', hold: true }, output('hold')), []);
    assert.deepEqual(changes({ names: 'curl', hold: false }, output('hold')), ['hold of curl: on → off']);
    assert.deepEqual(changes({ names: 'curl' }, output('hold')), []);
  });

  it('compares with the newest available version', () => {
    const rows = (candidate: string) =>
      `manager|apt\ncurl|amd64|installed|ok|7|dpkg\ncurl:\n  Installed: 7\n  Candidate: ${candidate}\n  Version table:`;
    assert.deepEqual(changes({ names: 'curl', state: 'latest' }, rows('7')), []);
    assert.deepEqual(changes({ names: 'curl', state: 'latest' }, rows('(none)')), []);
    assert.deepEqual(changes({ names: 'curl', state: 'latest' }, rows('8')), ['package curl: 7 → 8']);
    assert.deepEqual(changes({ names: 'curl' }, rows('8')), []);
    assert.deepEqual(
      changes({ names: 'curl:amd64', state: 'latest' }, `${rows('8')}\ndpkg|amd64|installed|ok|1|dpkg`),
      ['package curl:amd64: 7 → 8'],
    );
    const stale = { names: 'curl', state: 'latest', updateCache: true } as const;
    assert.deepEqual(changes(stale, `${rows('7')}\nlists|stale`), ['package lists: old → fresh']);
  });

  it('parses the output of rpm', () => {
    const rows = 'manager|dnf\nrpm|curl|x86_64|8.5-1.el9\npackage vim is not installed\nprovided|mta';
    assert.deepEqual(changes({ names: ['curl', 'mta', 'vim'] }, rows), ['package vim: absent → present']);
    assert.deepEqual(changes({ names: ['curl.x86_64'] }, rows), []);
    assert.deepEqual(changes({ names: ['curl.i686'] }, rows), ['package curl.i686: absent → present']);
    assert.deepEqual(changes({ names: 'curl', version: '8.5' }, rows), []);
    assert.deepEqual(changes({ names: 'curl', version: '8.5-1.el9' }, rows), []);
    assert.deepEqual(changes({ names: 'curl', version: '8.6' }, rows), ['package curl: 8.5-1.el9 → 8.6']);
  });

  it('finds newer versions in the tables of dnf 4, dnf 5 and yum', () => {
    const long = 'a-package-with-a-very-long-name-that-needs-a-line';
    const tables = {
      'dnf 4': `
${long}.x86_64 2.0-1 updates 
curl.x86_64                                                       8.6-1 updates 
Obsoleting Packages
new.x86_64                                                        2-1                 updates 
    old.x86_64                                                    1-1                 @System`,
      'dnf 5': `Upgrades
${long}.x86_64 2.0-1 updates
curl.x86_64                                              8.6-1 updates

Obsoleting packages
new.x86_64                                               2-1   updates
    old.x86_64                                           1-1   updates`,
      yum: `
${long}.x86_64
                                       2.0-1                updates
curl.x86_64                            8.6-1                updates`,
    };
    for (const [name, table] of Object.entries(tables)) {
      const rows = ['curl', long, 'old', 'new'].map((each) => `rpm|${each}|x86_64|1-1`);
      const updates = table.split('\n').map((row) => `update|${row}`);
      assert.deepEqual(
        changes(
          { names: ['curl', long, 'old', 'new'], state: 'latest' },
          ['manager|dnf', ...rows, ...updates].join('\n'),
        ),
        ['package curl: 1-1 → 8.6-1', `package ${long}: 1-1 → 2.0-1`],
        name,
      );
    }
    assert.throws(
      () =>
        changes(
          { names: 'curl', state: 'latest' },
          'manager|dnf\nrpm|curl|x86_64|1\nfailed|dnf check-update',
        ),
      /dnf check-update failed/,
    );
  });

  it('finishes an upgrade that dnf did not finish, but accepts several kernels', () => {
    const rows = (name: string) => `manager|dnf\nrpm|${name}|x86_64|1-1\nrpm|${name}|x86_64|2-1`;
    assert.deepEqual(changes({ names: 'curl' }, rows('curl')), ['package curl: half installed → present']);
    assert.deepEqual(changes({ names: 'kernel-core' }, rows('kernel-core')), []);
    assert.deepEqual(changes({ names: 'kmod', version: '1' }, `${rows('kmod')}\nseveral|kmod`), []);
  });

  it('holds packages with the list of excluded packages of dnf', () => {
    const rows = (...excluded: readonly string[]) =>
      ['manager|dnf', 'rpm|erlang|x86_64|25-1', ...excluded.map((row) => `excluded|${row}`)].join('\n');
    const held = { names: 'erlang', hold: true } as const;
    assert.deepEqual(changes(held, rows()), ['hold of erlang: off → on']);
    assert.deepEqual(changes(held, rows('kernel', '  erlangs, erlang-*')), ['hold of erlang: off → on']);
    for (const row of ['erlang', 'kernel*,erl*', ' a erlang b'])
      assert.deepEqual(changes(held, rows(row)), []);
    assert.deepEqual(changes({ names: 'erlang', hold: false }, rows('erlang')), ['hold of erlang: on → off']);
  });

  // No lab has yum, or repositories of dnf with weak dependencies.
  it('gives dnf and yum their own options', () => {
    const script = (want: Omit<PackageWant, 'names'>, manager: string) =>
      String(
        assess({ names: ['curl', 'vim'], ...want }, `manager|${manager}\nrpm|curl|x86_64|8`).apply().script,
      );
    assert.match(
      script({ recommends: false, updateCache: true }, 'dnf'),
      /expire-cache.*install_weak_deps=False/s,
    );
    assert.doesNotMatch(script({ recommends: false }, 'yum'), /install_weak_deps/);
    assert.match(script({ state: 'absent' }, 'yum'), /--disableexcludes=main/);
  });

  it('names the other packages that the simulation removes', () => {
    const all = (manager: string, stdout: string, code = 0) =>
      assess({ names: 'new' }, `manager|${manager}`)
        .consequences?.()
        ?.parse({ code, stdout, stderr: 'E: no' })
        .changes.slice(1);
    const old = [{ what: 'package old.x', from: '1-1', to: 'absent' }];
    assert.deepEqual(all('apt', 'Remv old.x [1-1] [other:amd64 ]\nInst new (2 localhost [all])'), old);
    for (const row of [
      '     replacing  old.x.x86_64 1-1',
      '   replacing old.x x86_64 0:1-1 r 1 B',
      'Removing dependent packages:\n old.x x86_64 1-1 @r 1 k',
    ])
      assert.deepEqual(all('dnf', `Installing:\n new x86_64 2-1 r 1 k\n${row}\n\nTransaction Summary`), old);
    assert.throws(() => all('apt', '', 65), /apt rejects the change: E: no/);
  });

  it('marks a dependency as manual', () => {
    const rows =
      'manager|apt\ncurl|amd64|installed|ok|1|dpkg\nPackage: curl\nArchitecture: amd64\nAuto-Installed: 1';
    const want = { names: 'curl' };
    assert.deepEqual(changes(want, rows), ['mark of curl: automatic → manual']);
  });

  it('manages each package', () => {
    assert.deepEqual(statesOf(packages({ names: ['a1', 'b1'], state: 'absent' })), {
      'package a1': { exists: false },
      'package b1': { exists: false },
    });
  });

  it('refuses invalid names and hosts without a package manager', () => {
    for (const names of ['', '-y', 'a b', 'a*', 'curl=1', '$(x)', 'a|b', 'a\nb']) {
      assert.throws(() => packages({ names }), /not the name of a package/);
    }
    assert.throws(() => packages({ names: [] }), /at least one name/);
    assert.throws(
      () => changes({ names: 'curl' }, 'manager|none'),
      /no package manager: apt-get, dnf or yum is missing/,
    );
    assert.throws(
      () => changes({ names: 'curl', manager: 'dnf' }, 'manager|none'),
      /no package manager: dnf is missing/,
    );
  });
});

/** A dpkg whose status is a file with one package a line, and an apt-get that needs its lists to find packages. */
function fakeDebian(box: Sandbox): void {
  box.rebase('/var/lib/dpkg', '/var/lib/apt');
  mkdirSync(box.path('var/lib/dpkg/updates'), { recursive: true });
  mkdirSync(box.path('var/lib/apt/lists'), { recursive: true });
  writeFileSync(box.path('status'), 'postfix|amd64|installed|ok|3|dpkg\n');
  box.standIn(
    'dpkg-query',
    `if [ $# = 3 ]; then echo 'provides|installed|mail-transport-agent'; exit; fi
code=0; shift 3; for n do grep "^\${n%:*}|" @ROOT@/status || code=1; done; exit $code`,
  );
  box.standIn('dpkg');
  box.standIn(
    'apt-get',
    `cat
[ "$1" != -s ] || exit 0
while :; do case $1 in -o) shift 2 ;; -*) shift ;; *) break ;; esac; done
case $1 in
update) : >@ROOT@/lists ;;
install) [ -e @ROOT@/lists ] || { echo "E: Unable to locate package" >&2; exit 100; }
  shift; for n do case $n in -*) ;; *) echo "$n|amd64|installed|ok|1|dpkg" >>@ROOT@/status ;; esac; done ;;
esac`,
  );
}
const acts = (box: Sandbox) =>
  box
    .calls()
    .filter(
      ([name, first]) =>
        name !== 'dpkg-query' && first !== '--audit' && first !== '-s' && first !== 'pkgnames',
    )
    .map((call) => call.filter((word, i) => !word.startsWith('-') && call[i - 1] !== '-o').join(' '));

inEveryShell('package with apt', (box) => {
  beforeEach(() => fakeDebian(box()));

  it('needs one call if all packages are installed', async () => {
    assert.deepEqual((await look(box(), packages({ names: 'postfix' }))).changes, []);
    assert.equal(box().calls().length, 1);
    assert.deepEqual(
      (await look(box(), packages({ names: ['postfix', 'mail-transport-agent'] }))).changes,
      [],
    );
  });

  it('installs all missing packages with one call, and refreshes the lists only if needed', async () => {
    box().standIn('apt-cache', 'echo g++');
    const names = ['curl', 'postfix', 'g++'];
    await converge(box(), packages({ names }));
    assert.deepEqual(acts(box()), ['apt-get install curl g++', 'apt-get update', 'apt-get install curl g++']);
    await converge(box(), packages({ names: 'vim', recommends: false }));
    const calls = box()
      .calls()
      .filter(([name]) => name === 'apt-get');
    assert.equal(calls.length, 1);
    assert.ok(calls[0]?.includes('--no-install-recommends'));
    await converge(box(), packages({ names: 'less', updateCache: true }));
    assert.deepEqual(acts(box()), ['apt-get update', 'apt-get install less']);
  });

  it('installs the newest revision of a version, and keeps the holds of replaced packages', async () => {
    box().standIn('apt-cache', 'printf " curl | %s | repo\\n" 1:8.0-1 1:7.88-2 1:7.88-1 1:7.88~rc1-1');
    box().standIn('apt-mark', '[ "$1" != showhold ] || echo vim');
    writeFileSync(box().path('lists'), '');
    const { reply } = await applyOnce(box(), packages({ names: 'curl', version: '7.88' }));
    assert.equal(reply?.code, 0, reply?.stderr);
    const calls = acts(box()).filter((call) => !call.startsWith('apt-cache'));
    assert.deepEqual(calls, ['apt-mark showhold', 'apt-get install curl=1:7.88-2', 'apt-mark hold vim']);
    const missing = await applyOnce(box(), packages({ names: 'curl', version: '9' }));
    assert.notEqual(missing.reply?.code, 0);
    assert.match(
      missing.reply?.stderr ?? '',
      /no repository of this host has version 9 of curl; they have: 1:8/,
    );
  });

  it('returns the error of apt-get', async () => {
    box().standIn('apt-get', 'echo "E: nothing works" >&2; exit 100');
    const { reply } = await applyOnce(box(), packages({ names: 'curl' }));
    assert.equal(reply?.code, 100);
    assert.match(reply?.stderr ?? '', /E: nothing works/);
  });
});

inEveryShell('package with dnf', (box) => {
  it('reads and installs packages', async () => {
    box().standIn(
      'rpm',
      `[ "$2" != --whatprovides ] || { [ "$3" = mta ]; exit; }
code=0; shift 3; for n do
if grep -qx "$n" @ROOT@/db 2>/dev/null; then echo "rpm|$n|x86_64|1-1"; else echo "package $n is not installed"; code=1; fi
done; exit $code`,
    );
    box().rebase('/etc/dnf');
    mkdirSync(box().path('etc/dnf'), { recursive: true });
    writeFileSync(box().path('etc/dnf/dnf.conf'), '[main]\nexcludepkgs=kernel,\n  mta vim\nbest=True\n');
    box().standIn(
      'dnf',
      'cat; while [ "$1" != install ]; do shift; done; shift; for n do echo "$n" >>@ROOT@/db; done',
    );
    await converge(box(), packages({ names: ['curl', 'mta'] }));
    assert.deepEqual(
      box()
        .calls()
        .filter(([name]) => name === 'dnf'),
      [['dnf', '-y', 'install', 'curl']],
    );
    assert.deepEqual((await look(box(), packages({ names: 'curl', manager: 'dnf' }))).changes, []);
    const config = () => readFileSync(box().path('etc/dnf/dnf.conf'), 'utf8');
    assert.deepEqual((await look(box(), packages({ names: 'mta', hold: true }))).changes, []);
    await converge(box(), packages({ names: ['curl', 'mta'], hold: true }));
    assert.equal(config(), '[main]\nexcludepkgs=curl kernel,\n  mta vim\nbest=True\n');
    await converge(box(), packages({ names: ['curl', 'mta'], hold: false }));
    assert.equal(config(), '[main]\nexcludepkgs= kernel,\n   vim\nbest=True\n');
    writeFileSync(box().path('etc/dnf/dnf.conf'), '');
    await converge(box(), packages({ names: 'curl', hold: true }));
    assert.equal(config(), '[main]\nexcludepkgs=curl\n');
    await assert.rejects(
      look(box(), packages({ names: 'curl', manager: 'apt' })),
      /no package manager: apt is missing/,
    );
  });
});

inEveryShell('packages read together', (box) => {
  const tasks = (...names: readonly (string | readonly string[])[]) =>
    names.map((each) => packages({ names: each }));
  const counts = (verdicts: readonly unknown[]) => verdicts.map((changes) => (changes as []).length);

  it('give the same results as when read separately', async () => {
    fakeDebian(box());
    appendFileSync(
      box().path('status'),
      `tmux|amd64|half-configured|ok|3|dpkg
libc6|i386|installed|ok|2.36|dpkg
old|amd64|config-files|ok|1|dpkg
`,
    );
    const all = tasks(
      'postfix',
      'curl',
      'mail-transport-agent',
      ['postfix', 'vim', 'tmux'],
      'libc6:i386',
      'old',
    );
    assert.deepEqual(counts(await sameVerdicts(box(), all)), [0, 1, 0, 2, 0, 1]);
    await sameVerdicts(box(), all.toReversed());
    await sameVerdicts(box(), tasks('postfix', 'libc6:amd64', 'libc6'));
  });

  it('accept a provided name of a removed package that left its configuration', async () => {
    fakeDebian(box());
    const status = readFileSync(box().path('status'), 'utf8');
    writeFileSync(box().path('status'), `mail-transport-agent|amd64|config-files|ok|1|dpkg\n${status}`);
    const both = tasks('mail-transport-agent', 'postfix');
    assert.deepEqual(counts(await sameVerdicts(box(), both)), [0, 0]);
    await sameVerdicts(box(), both.toReversed());
  });

  it('are read with one call, each name once', async () => {
    fakeDebian(box());
    assert.equal((await askJointly(box(), tasks('postfix', ['postfix'], 'postfix')))?.length, 3);
    const calls = box().calls();
    assert.equal(calls.length, 1);
    assert.equal(calls[0]?.filter((word) => word === 'postfix').length, 1);
  });

  it('give the same results as when read separately, with dnf and without a package manager', async () => {
    const three = tasks('curl', 'mta', ['vim', 'curl']);
    const verdicts = await sameVerdicts(box(), three);
    assert.match(JSON.stringify(verdicts[0]), /no package manager: apt-get, dnf or yum is missing/);
    box().standIn('dnf');
    box().standIn(
      'rpm',
      `[ "$2" != --whatprovides ] || { [ "$3" = mta ]; exit; }
code=0; shift 3; for n do
if [ "$n" = curl ]; then echo "rpm|$n|x86_64|1-1"; else echo "package $n is not installed"; code=1; fi
done; exit $code`,
    );
    assert.deepEqual(counts(await sameVerdicts(box(), three)), [0, 0, 1]);
  });

  it('are only those with the same manager and the state present', () => {
    const joint = (...args: Parameters<typeof packages>) => packages(...args).probe.joint;
    assert.notEqual(joint({ names: 'a', manager: 'apt' })?.probe.name, joint({ names: 'a' })?.probe.name);
    assert.equal(joint({ names: 'a', state: 'present' })?.probe.name, joint({ names: 'a' })?.probe.name);
    for (const state of ['absent', 'latest'] as const) assert.equal(joint({ names: 'a', state }), undefined);
  });
});
