import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import {
  action,
  archive,
  block,
  command,
  download,
  fetchFile,
  file,
  type Play,
  packageFiles,
  type Script,
  sh,
  type Task,
  type TaskOptions,
  template,
  tree,
  withResult,
} from '../../lib/index.ts';
import { sha256Of } from '../../lib/tasks/files/support/checksum.ts';
import { TemplateSite } from '../facts/site.ts';
import { Site } from './site.ts';

describe('sources that an earlier task builds @ci', () => {
  let site: TemplateSite;
  beforeEach(() => {
    site = new TemplateSite();
  });
  afterEach(() => site.dispose());

  const read = (name: string): string => readFileSync(site.path(name), 'utf8');
  const local = (run: Script, options: TaskOptions = { once: true }): Task =>
    action({ title: 'build', cwd: site.path('.'), run }, { on: 'localhost', ...options });
  const build = (version: string, options?: TaskOptions): Task =>
    local(
      sh`rm -rf dist; sleep 0.2; mkdir dist; printf ${version} >dist/v; tar -cf app.tar -C dist v`,
      options,
    );
  const ship = (host: string): readonly Task[] => [
    file({ content: 'constant', path: site.path(`${host}-constant`) }),
    file({ source: site.path('dist/v'), path: site.path(`${host}-file`) }),
    template({ source: site.path('dist/v'), path: site.path(`${host}-template`) }),
    tree({ source: site.path('dist'), path: site.path(`${host}-tree`) }),
    download({ source: { path: site.path('dist/v') }, to: site.path(`${host}-download`) }),
    archive({ source: { path: site.path('app.tar') }, to: site.path(`${host}-archive`) }),
  ];
  const shipped = (host: string): string =>
    ['file', 'template', 'tree/v', 'download', 'archive/v'].map((name) => read(`${host}-${name}`)).join('');
  const onBoth = (first: Task): Partial<Play> => ({
    hosts: 'a,b',
    tasks: ({ name }) => [first, ...ship(name)],
  });

  it('reach all hosts, whether one host or each host runs the build', async () => {
    for (const [version, once, forks] of [
      ['1', true, 2],
      ['2', true, 2],
      ['3', false, 2],
      ['4', true, 1],
    ] as const) {
      const { exitCode } = await site.play(onBoth(build(version, { once })), '', { forks });
      assert.deepEqual([exitCode, shipped('a') + shipped('b')], [0, version.repeat(10)]);
    }
  });

  it('are not shipped by other hosts after the build has failed', async () => {
    await site.play({ tasks: [build('1')] });
    const { tasks } = await site.play(onBoth(local(sh`exit 1`)));
    assert.match(JSON.stringify(tasks), /runs only once, and has not succeeded/);
    assert.ok(!existsSync(site.path('b-file')));
  });

  it('do not prevent a rescue task from copying a file after the build has failed', async () => {
    const copy = (name: string) => file({ source: import.meta.filename, path: site.path(name) });
    await site.play({
      hosts: 'a,b',
      tasks: ({ name }) =>
        block({ tasks: [local(sh`exit 1`), copy(`${name}-new`)], rescue: [copy(`${name}-fallback`)] }),
    });
    assert.deepEqual(
      ['b-new', 'b-fallback'].map((name) => existsSync(site.path(name))),
      [false, true],
    );
  });

  it('are read again after a second build', async () => {
    const copy = file({ source: site.path('dist/v'), path: site.path('copy') });
    await site.play({ preTasks: [build('1', {})], tasks: [build('2', {}), copy] });
    assert.equal(read('copy'), '2');
  });

  it('include package files, whose checksum is verified after the build', async () => {
    await site.play({ tasks: [local(sh`printf deb >old_1_all.deb`)] });
    const files = ['old', 'new'].map((name) => ({
      path: site.path(`${name}_1_all.deb`),
      sha256: sha256Of('deb'),
    }));
    await assert.rejects(site.play({ tasks: [packageFiles({ files })] }), /can't read .*new_1_all/);
    const tasks = [local(sh`printf other >new_1_all.deb`), packageFiles({ files })];
    assert.equal((await site.play({ tasks }, '', { check: true })).tasks.at(-1)?.status, 'unknown');
    assert.match(JSON.stringify((await site.play({ tasks })).tasks), /new_1_all.deb has sha256/);
  });

  it('are unknown in check mode and in a drift check while they are missing', async () => {
    for (const options of [{ check: true }, { drift: true }]) {
      const { tasks } = await site.play(onBoth(build('1')), '', options);
      assert.equal(tasks.filter(({ status }) => status === 'unknown').length, 10);
    }
  });

  it('name the build in check mode, not an earlier local copy', async () => {
    const copy = (name: string) =>
      file({ source: site.path('dist/v'), path: site.path(name) }, { on: 'localhost' });
    const { tasks } = await site.play({ tasks: [build('1'), copy('x'), copy('y')] }, '', { check: true });
    assert.match(JSON.stringify(tasks.at(-1)), /"build\\" may create it/);
  });

  it('fail their task if the build does not create them', async () => {
    const { exitCode, tasks } = await site.play({ tasks: [local(sh`:`), ...ship('a')] });
    assert.equal(exitCode, 2);
    assert.match(JSON.stringify(tasks), /dist\/v on the controller: ENOENT/);
  });

  it('can be fetched files', async () => {
    site.write({ token: 'new' });
    const fetch = fetchFile({ path: site.path('token'), to: site.path('fetched') });
    await site.play({ tasks: [fetch, file({ source: site.path('fetched'), path: site.path('out') })] });
    assert.equal(site.output, 'new');
  });

  describe('after withResult on a remote host', () => {
    const query = action({ title: 'query', run: sh`echo 7`, changedWhen: false });
    const stop = () => file({ path: site.path('stopped'), content: '' });
    const copy = () => file({ source: site.path('dist/v'), path: site.path('out') });
    const warnings = () =>
      site.events.filter((event) => event.type === 'warning' && /dist\/v.*not known yet/.test(event.text));

    it('stop the host before its next change if the result adds no build', async () => {
      for (const rest of [[stop(), copy()], block({ tasks: [stop(), copy()], tags: ['app'] })]) {
        const { exitCode, tasks } = await site.play({ tasks: [...withResult(query, () => []), ...rest] });
        assert.deepEqual([exitCode, existsSync(site.path('stopped'))], [2, false]);
        assert.match(JSON.stringify(tasks), /dist\/v on the controller: ENOENT/);
      }
    });

    it('can be built by the tasks that follow from the result, after one warning', async () => {
      const built = withResult(query, ({ stdout }) => [build(stdout.trim(), {})]);
      const { exitCode } = await site.play({ tasks: [stop(), ...built, copy()] });
      assert.deepEqual([exitCode, site.output, warnings().length], [0, '7', 1]);
    });

    it('cause no warning if the play allows missing-source', async () => {
      const built = withResult(query, ({ stdout }) => [build(stdout.trim(), {})]);
      const { exitCode } = await site.play({ allow: ['missing-source'], tasks: [stop(), ...built, copy()] });
      assert.deepEqual([exitCode, site.output, warnings()], [0, '7', []]);
    });

    it('fail their task if no earlier task creates them', async () => {
      const result = await site.play({ tasks: [stop(), ...withResult(query, () => []), copy()] });
      assert.deepEqual([result.exitCode, result.warnings.map(({ code }) => code)], [2, ['missing-source']]);
      assert.match(result.errors[0]?.what ?? '', /dist\/v/);
    });

    it('cause a warning before the first change if a later step reads them', async () => {
      await site.play({ preTasks: [stop(), ...withResult(query, () => [])], tasks: [copy()] });
      const [warning] = warnings();
      assert.ok(warning);
      assert.ok(site.events.indexOf(warning) < site.events.findIndex(({ type }) => type === 'task'));
    });
  });

  it('cause a warning if only a script without `creates` may build them', async () => {
    const source = site.path('built');
    const copy = () => file({ source, path: site.path('out') });
    const warnings = () =>
      site.events.filter((event) => event.type === 'warning' && event.code === 'missing-source');
    const declared = command({ run: sh`touch ${source}`, creates: source }, { on: 'localhost' });
    await site.play({ tasks: [declared, copy()] }, '', { check: true });
    assert.equal(warnings().length, 0);
    await site.play({ tasks: [local(sh`:`), copy()] });
    assert.equal(warnings().length, 1);
  });

  it('are rejected before contact if no earlier task can create them', async () => {
    const unrelated = file({ path: site.path('other'), content: '' }, { on: 'localhost' });
    const remote = action({ title: 'remote', run: sh`:` });
    for (const task of ship('a').slice(1)) {
      await assert.rejects(site.play({ tasks: [unrelated, remote, task, build('1')] }), /dist|app\.tar/);
      assert.deepEqual(site.contacted, []);
    }
  });
});

describe('an error in the tasks function of a later play @ci', () => {
  const remote = action({ title: 'stop', run: sh`:` });
  const relative = (): readonly Task[] => [file({ path: 'srv/conf', content: '' })];

  it('is reported before contact', async () => {
    const site = new Site();
    await assert.rejects(site.run([{ tasks: [remote] }, { tasks: relative }]), /absolute/);
    await assert.rejects(site.run([{ tasks: [remote] }, { tasks: () => JSON.parse('{') }]), /JSON/);
    await assert.rejects(
      site.run([{ tasks: withResult(remote, () => []) }, { tasks: relative }]),
      /absolute/,
    );
    assert.deepEqual(site.connected, []);
  });

  it('is ignored before the run if earlier code may resolve it', async () => {
    let directory = 'unknown';
    const discover = withResult(remote, () => {
      directory = '/srv';
      return [];
    });
    const site = new Site(() => ({ code: 0, stdout: '' }));
    await site.run([
      { tasks: discover },
      { tasks: () => [file({ path: `${directory}/conf`, content: '' })] },
    ]);
    assert.ok(site.of('task').some(({ task }) => task === 'file /srv/conf'));
  });
});
