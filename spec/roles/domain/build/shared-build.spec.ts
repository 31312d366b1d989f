import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import {
  type HostView,
  PlayError,
  type RoleHost,
  type StepContext,
  type Task,
} from '../../../../lib/index.ts';
import { Handoffs, handoffContext } from '../../../../lib/run/prepare/steps/handoffs.ts';
import { cachePath, keep, lookUp } from '../../../../roles/domain/build/cache.ts';
import { artifactPath, fingerprint } from '../../../../roles/domain/build/recipe.ts';
import { sharedBuild } from '../../../../roles/domain/build/shared-build.ts';
import { knownHost } from '../../../known-host.ts';
import { statesOf } from '../../../resources.ts';
import { bookworm, toolRecipe } from './recipes.ts';

const PLATFORM = 'platform|debian|12|x86_64|glibc 2.36';
const recipe = toolRecipe();
const print = fingerprint(recipe, bookworm);
const sum = (text: string) => createHash('sha256').update(text).digest('hex');

interface FakeHost {
  installed?: boolean;
  /** The content of its archive. */
  archive?: string;
  /** How its trial of a download ends: messages, then the program and its exit code. */
  trial?: string;
}

/** A play on hosts that only answer queries. */
class FakePlay {
  readonly cacheDir = mkdtempSync(join(tmpdir(), 'ts-play-shared-'));
  readonly warnings: string[] = [];
  readonly asked: string[] = [];
  readonly downloads: string[] = [];
  readonly hosts: Record<string, FakeHost>;
  readonly gone = new Set<string>();
  check = false;
  readonly #known: readonly HostView[];
  readonly #handoffs = handoffContext(new Handoffs());

  constructor(hosts: Record<string, FakeHost>) {
    this.hosts = hosts;
    this.#known = Object.keys(hosts).map((name) => knownHost(name));
  }

  get context(): StepContext<null> {
    const inPlay: readonly RoleHost<null>[] = this.#known
      .filter(({ name }) => !this.gone.has(name))
      .map((host) => ({ ...host, vars: null }));
    return {
      hosts: inPlay,
      playHosts: this.#known,
      check: this.check,
      pending: () => [],
      cacheDir: this.cacheDir,
      group: () => [],
      warn: (text) => void this.warnings.push(text),
      report: () => {},
      ...this.#handoffs,
      query: async (hosts, question) =>
        new Map(
          hosts.map(({ name }) => {
            this.asked.push(`${name}: ${question.name}`);
            return [
              name,
              question.parse({
                code: 0,
                stderr: this.hosts[name]?.trial ?? '',
                stdout: this.#answer(name, question.name),
              }),
            ];
          }),
        ),
      download: async ({ name }, path, to) => {
        const { archive } = this.hosts[name] ?? {};
        assert.equal(path, artifactPath(print));
        if (archive === undefined) throw new PlayError({ kind: 'failed', what: 'could not read it' });
        mkdirSync(dirname(to), { recursive: true });
        writeFileSync(to, archive);
        this.downloads.push(name);
        return sum(archive);
      },
    };
  }

  #answer(name: string, question: string): string {
    const { installed, archive } = this.hosts[name] ?? {};
    if (question.startsWith('installed builds'))
      return installed ? `${PLATFORM}\nbuild|${print}|1.0-${print}` : PLATFORM;
    return archive === undefined ? 'none' : sum(archive);
  }

  async inCache(text: string): Promise<void> {
    mkdirSync(join(this.cacheDir, 'builds'), { recursive: true });
    writeFileSync(cachePath(this.cacheDir, print), text);
    await keep(this.cacheDir, print, { name: 'tool', version: '1.0', platform: 'p', sha256: sum(text) });
  }
}

const titles = (tasks: readonly Task[]) => tasks.map(({ title }) => title);

describe('a shared build @ci', () => {
  let play = new FakePlay({});
  afterEach(() => rmSync(play.cacheDir, { recursive: true, force: true }));

  function playOn(hosts: Record<string, FakeHost>): void {
    rmSync(play.cacheDir, { recursive: true, force: true });
    play = new FakePlay(hosts);
  }

  /** Titles by host: of the first step, and of the second after `between`. */
  async function run(between: () => void = () => {}, wanted = recipe) {
    const shared = sharedBuild<null>('tool', () => wanted);
    const make = await shared.make(play.context);
    const first = Object.fromEntries(play.context.hosts.map((host) => [host.name, titles(make(host))]));
    between();
    const install = await shared.install(play.context);
    const tasks = Object.fromEntries(play.context.hosts.map((host) => [host.name, install(host)]));
    const second = Object.fromEntries(Object.entries(tasks).map(([name, list]) => [name, titles(list)]));
    return { first, second, tasks };
  }

  const LINK = `link /usr/app/tool/current → 1.0-${print}`;

  it('is made by one host and downloaded from it for all', async () => {
    playOn({ a: {}, b: {} });
    const { first, second, tasks } = await run(() => {
      play.hosts['a'] = { archive: 'built' };
    });
    assert.deepEqual(first, { a: ['packages to build tool', 'build tool 1.0'], b: [] });
    // The building host already has the libraries, as dependencies of the build packages.
    assert.deepEqual(second, {
      a: ['install tool 1.0', LINK],
      b: ['libraries of tool', 'install tool 1.0', LINK],
    });
    assert.deepEqual(play.downloads, ['a']);
    const found = await lookUp(play.cacheDir, print);
    assert.deepEqual(found, { path: cachePath(play.cacheDir, print), sha256: sum('built') });
    const made = tasks['b']?.[1]?.assess({ code: 0, stdout: '', stderr: '' }, []).apply();
    assert.deepEqual(made?.uploads, [{ from: cachePath(play.cacheDir, print), sha256: sum('built') }]);
  });

  it('reaches all hosts if the cache cannot be written, and is downloaded once', async () => {
    playOn({ a: { archive: 'built' }, b: {} });
    writeFileSync(join(play.cacheDir, 'builds'), '');
    const { tasks } = await run();
    const [upload] = tasks['b']?.[1]?.assess({ code: 0, stdout: '', stderr: '' }, []).apply().uploads ?? [];
    assert.equal(readFileSync(upload?.from ?? '', 'utf8'), 'built');
    await run();
    assert.deepEqual(play.downloads, ['a']);
  });

  it('has the same titles in check mode, and downloads nothing', async () => {
    playOn({ a: {}, b: {} });
    play.check = true;
    const { first, second } = await run();
    assert.deepEqual(first['a'], ['packages to build tool', 'build tool 1.0']);
    assert.deepEqual(second, {
      a: ['install tool 1.0', LINK],
      b: ['libraries of tool', 'install tool 1.0', LINK],
    });
    assert.deepEqual(play.downloads, []);
    assert.equal(existsSync(cachePath(play.cacheDir, print)), false);
  });

  it('needs no second query when all hosts have it', async () => {
    playOn({ a: { installed: true }, b: { installed: true } });
    const { first, second } = await run();
    assert.deepEqual(first, { a: [], b: [] });
    assert.deepEqual(second['a'], ['libraries of tool', 'install tool 1.0', LINK]);
    assert.deepEqual(play.asked, ['a: installed builds of tool', 'b: installed builds of tool']);
  });

  it("comes from the controller's cache if it is there", async () => {
    playOn({ a: {}, b: {} });
    await play.inCache('kept');
    const { first } = await run();
    assert.deepEqual(first, { a: [], b: [] });
    assert.deepEqual(play.downloads, []);
  });

  it('is made again when the cached copy is damaged', async () => {
    playOn({ a: {}, b: {} });
    await play.inCache('kept');
    writeFileSync(cachePath(play.cacheDir, print), 'damaged');
    const { first } = await run(() => {
      play.hosts['a'] = { archive: 'built' };
    });
    assert.deepEqual(first['a'], ['packages to build tool', 'build tool 1.0']);
    assert.match(play.warnings.join(), /is damaged: it is built again/);
    assert.deepEqual(await lookUp(play.cacheDir, print), {
      path: cachePath(play.cacheDir, print),
      sha256: sum('built'),
    });
  });

  it('is packed, not compiled, when a host has it installed', async () => {
    playOn({ a: {}, b: { installed: true } });
    assert.deepEqual((await run()).first, { a: [], b: ['pack tool 1.0'] });
  });

  it('is only downloaded when a host has the archive', async () => {
    playOn({ a: {}, b: { archive: 'built before' } });
    assert.deepEqual((await run()).first, { a: [], b: [] });
    assert.deepEqual(play.downloads, ['b']);
  });

  describe('from a URL', () => {
    const url = 'http://mirror.invalid/tool.tar.gz';
    const fromUrl = toolRecipe({ source: { url } });
    const trial = 'curl: (7) refused\n\ncurl 7';
    const firstTasks = async () => {
      const make = await sharedBuild<null>('tool', () => fromUrl).make(play.context);
      return play.context.hosts.flatMap(make);
    };
    const namesAlternatives = ({ why, next = '' }: PlayError) =>
      why === 'curl: (7) refused' && /tool_install: package.*tool_source/s.test(next);

    it('fails before any package if the download does not work', async () => {
      playOn({ a: { trial }, b: {} });
      const tasks = await firstTasks();
      assert.deepEqual(titles(tasks), ['download the source of tool']);
      assert.throws(() => tasks[0]?.assess({ code: 0, stdout: '', stderr: '' }, []), namesAlternatives);
    });

    it('fails the host in check mode, where a failed task could count as unknown', async () => {
      playOn({ a: { trial }, b: {} });
      play.check = true;
      await assert.rejects(firstTasks(), namesAlternatives);
    });

    it('gets curl with the compilers on a host that can not download yet', async () => {
      playOn({ a: { trial: 'bash 0' } });
      const [packages] = await firstTasks();
      assert.match(Object.keys(statesOf(packages)).join(), /gcc.*curl/);
    });

    it('is not tried if a host or the cache has the build', async () => {
      for (const b of [{ installed: true }, { archive: 'built before' }, undefined]) {
        playOn({ a: { trial }, b: b ?? {} });
        if (b === undefined) await play.inCache('kept');
        await run(() => {}, fromUrl);
        assert.doesNotMatch(play.asked.join(), /download/);
      }
    });
  });

  it('does not block other hosts when it failed, and names the host that failed', async () => {
    playOn({ a: {}, b: {} });
    const { tasks } = await run(() => play.gone.add('a'));
    assert.deepEqual(Object.keys(tasks), ['b']);
    const assessment = tasks['b']?.[1]?.assess({ code: 0, stdout: '', stderr: '' }, []);
    assert.throws(
      () => assessment?.apply(),
      (error: PlayError) => error.kind === 'failed' && error.why === 'a should have built it, but failed',
    );
  });
});
