import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import {
  action,
  archive,
  command,
  directory,
  download,
  file,
  git,
  group,
  service,
  sh,
  type Task,
  tree,
  user,
  waitForPort,
} from '../../lib/index.ts';
import { checkPrograms } from '../../lib/model/programs.ts';
import { eachWorld, rewriting } from '../features/undo/world.ts';
import { makeRemote } from '../support/git-remote.ts';

const PATH = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';
const BASE =
  `sh cat stat sha256sum base64 readlink mktemp cut date head id tail tee tr wc grep timeout sed sort od ls rm mv cp ln mkdir
  chmod chown sync sleep getent mkfifo setsid`.split(/\s+/);

describe('the reply of a probe that lacks its own program @quick', () => {
  it('is refused before it is read', () => {
    const reply = { code: 0, stdout: '', stderr: 'ts-play lacks program 0' };
    assert.throws(() => checkPrograms([{ name: 'find' }], reply), /the host has no find/);
  });
});

describe('on a host that lacks a program @quick', () => {
  const world = eachWorld();
  const at = (name: string) => world().at(name);
  const connect = async () => rewriting(world(), [[`PATH=${PATH}`, `PATH=${world().top}/bin`]]);
  const install = (...names: readonly string[]) =>
    world().sh(
      `mkdir -p ../bin; for name in ${names.join(' ')}; do ln -s "$(command -v $name)" ../bin/; done`,
    );
  const fake = (name: string, code: string) =>
    writeFileSync(`${world().top}/bin/${name}`, `#!/bin/sh\n${code}`, { mode: 0o755 });
  beforeEach(() => install(...BASE));
  const each = { ignoreFailure: true };

  async function results(tasks: readonly Task[], check: boolean): Promise<readonly string[]> {
    const { events } = await world().play(tasks, { connect, check, undo: false });
    return events.flatMap((event) =>
      event.type === 'task' ? (event.error?.what.replace(/: add pack.*/, '') ?? event.status) : [],
    );
  }

  async function lack(cases: Readonly<Record<string, Task>>): Promise<void> {
    const before = world().state();
    for (const check of [true, false])
      assert.deepEqual(
        await results(Object.values(cases), check),
        Object.keys(cases).map((name) => `the host has no ${name}`),
      );
    assert.equal(world().state(), before);
  }

  it('a task names it, also in check mode, and changes nothing', async () => {
    world().sh('mkdir s; touch s/f; tar -cf a.tar s');
    fake('nc', 'echo "nc: invalid option -- z" >&2; exit 1');
    await lack({
      tar: archive({ source: { path: at('a.tar') }, to: at('a') }, each),
      find: tree({ source: at('s'), path: at('t') }, each),
      'curl or wget': download({ source: { url: 'http://127.0.0.1:1/' }, to: at('d') }, each),
      useradd: user({ name: 'ts-play-no-user' }, each),
      groupadd: group({ name: 'ts-play-no-group' }, each),
      systemctl: service({ name: 'ts-play-none@', enabled: false }, each),
      'bash, and its nc has no -z': waitForPort({ port: 1, state: 'closed' }, each),
    });
  });

  it('archive names what its format or its arguments need', async () => {
    install('find');
    fake('tar', 'case $* in --version) echo GNU ;; *) exit 1 ;; esac');
    world().sh(String.raw`printf 'PK\3\4' >zip; printf '\50\265\57\375' >zstd; : >plain`);
    fake('curl', 'exit 1');
    await lack({
      unzip: archive({ source: { path: at('zip') }, to: at('a') }, each),
      zstd: archive({ source: { onHost: at('zstd') }, to: at('b') }, each),
      xz: archive({ source: { url: 'http://127.0.0.1:1/a.tar.xz' }, to: at('c') }, each),
      'tar with --exclude': archive({ source: { path: at('plain') }, to: at('d'), exclude: 'x' }, each),
    });
  });

  it('git names gpg for a signature that it would verify, unless another kind is configured @ci', async () => {
    install('git');
    world().sh(makeRemote(at('remote')).reveal());
    const clone = (verify: boolean | readonly string[], ref = 'main') =>
      git({ repo: at('remote'), path: at('clone'), ref, verify }, each);
    const namesGpg = async (ref?: string) => {
      const said = async (task: Task) => (await world().play([task], { connect, check: true })).said;
      const both = [await said(clone(true, ref)), await said(clone(['0'.repeat(40)], ref))];
      return both.map((text) => /the host has no gpg: .*gnupg/.test(text));
    };
    await lack({ gpg: clone(['0'.repeat(40)]) });
    assert.deepEqual(await results([clone(true)], true), ['would change']);
    assert.deepEqual(await namesGpg(), [true, true]);
    await world().change([clone(false)]);
    assert.deepEqual(await namesGpg(), [false, false]);
    assert.deepEqual(await namesGpg('next'), [true, true]);
    world().sh('git -C clone config gpg.ssh.allowedSignersFile signers');
    assert.deepEqual(await namesGpg('next'), [false, false]);
  });

  it('no task runs without sed, whose silence a probe would take for an answer', async () => {
    world().sh('rm ../bin/sed');
    const { events } = await world().play([group({ name: 'root' })], { connect, undo: false });
    assert.match(JSON.stringify(events), /it lacks sed.*install sed/);
  });

  it('archive gives tar no option for zstd', async () => {
    install('find', 'tar');
    fake('zstd', 'tail -c +5');
    world().sh(String.raw`echo 1 >f; { printf '\50\265\57\375'; tar -cf - f; } >a`);
    assert.deepEqual(await results([archive({ source: { onHost: at('a') }, to: at('b') })], false), [
      'changed',
    ]);
    assert.equal(world().sh('cat b/f'), '1');
  });

  it('check mode leaves the task open only after one that may bring the program', async () => {
    const add = group({ name: 'ts-play-no-group' });
    const script = action({ title: 'install', run: sh`:` });
    for (const [first, result] of [
      [file({ path: at('f'), content: '' }), 'the host has no groupadd'],
      [directory({ path: at('bin') }), 'unknown'],
      [script, 'unknown'],
    ] as const)
      assert.deepEqual(await results([first, add], true), ['would change', result]);
  });

  it('a task without a change does not need it, and a script that ends with it names it', async () => {
    const tasks = [group({ name: 'root' }), action({ title: 'run', run: sh`no-such-program` })];
    assert.deepEqual(await results(tasks, false), [
      'ok',
      'the change failed with exit code 127: the host has no no-such-program',
    ]);
  });

  it('a refusal to switch the user is no answer of a probe', async () => {
    for (const [said, error] of [
      ['Sorry, try again.', /can't run as other: .*wrong password/],
      ['unknown user other', /the host has no user other/],
    ] as const) {
      for (const name of ['sudo', 'runuser']) fake(name, `echo ${said} >&2; exit 1`);
      const options = { ...each, as: 'other' };
      const tasks = [
        file({ path: at('f'), content: '' }, options),
        command({ run: sh`:`, unless: sh`:` }, options),
      ];
      const all = await results(tasks, true);
      assert.deepEqual(
        all.map((text) => error.test(text)),
        [true, true],
        String(all),
      );
    }
  });
});
