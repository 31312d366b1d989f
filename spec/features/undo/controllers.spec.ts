import assert from 'node:assert/strict';
import { mock } from 'node:test';
import type { UndoOptions } from '../../../lib/adhoc/index.ts';
import { newestFirst } from '../../../lib/features/undo/restore/run-order.ts';
import { file, PlayError, type RunEvent, type RunRequest } from '../../../lib/index.ts';
import { resumeRun, runRequest, undoRun } from '../../../lib/request/index.ts';
import { eachWorld, type Replacements, rewriting, saidIn } from './world.ts';

describe('undo with several controllers @full', () => {
  const world = eachWorld();
  const down = new Set<string>();
  const replaced = new Map<string, Replacements>();
  beforeEach(() => {
    down.clear();
    replaced.clear();
    world().sh(`for f in a b c; do echo old | tee $f.good >$f.bad; done
      echo 'all: { hosts: { a: , b: , c: }, vars: { ansible_connection: local } }' | tee ../hosts.yml >../other.yml`);
  });
  afterEach(() => mock.restoreAll());

  /** Each host has its own records. */
  const connect = async ({ name }: { readonly name: string }) => {
    if (down.has(name)) throw new PlayError({ kind: 'unreachable', what: 'no route' });
    return rewriting(world(), [
      [`${world().top}/HOST`, `${world().store}-${name}`],
      ...(replaced.get(name) ?? []),
    ]);
  };
  const on = (controller: string) => ({
    journal: `${world().top}/${controller}`,
    undo: `${world().top}/HOST`,
  });

  /** The laptop changes the files HOST.good, and CI the files HOST.bad. */
  async function deploy(controller: 'laptop' | 'ci', hosts: string, request = {}, play = {}) {
    const tasks = ({ name }: { readonly name: string }) => [
      file({ path: world().at(`${name}.${controller === 'ci' ? 'bad' : 'good'}`), content: 'new\n' }),
    ];
    const { exitCode } = await runRequest(
      { playbook: `${controller}.ts`, inventory: 'hosts.yml', ...on(controller), ...request },
      { connect, cwd: world().top, playbook: { plays: [{ name: 'p', hosts, tasks, ...play }] } },
    );
    assert.equal(exitCode, 0);
  }

  async function undo(run?: number | string, request: Partial<RunRequest> = {}) {
    const events: RunEvent[] = [];
    let runs: Parameters<NonNullable<UndoOptions['onSelected']>>[0][] = [];
    const { exitCode } = await undoRun(
      run,
      { ...on('laptop'), ...request },
      {
        connect,
        cwd: world().top,
        onEvent: (event) => void events.push(event),
        onSelected(selected, newer) {
          runs = [selected, ...newer];
        },
      },
    );
    const left = world().sh('grep -l new * | xargs');
    return { outcome: `${exitCode} ${left}`.trim(), runs, events, said: saidIn(events) };
  }

  for (const [laptop, ci, left, tier = ''] of [
    ['a', 'a', 'a.good'],
    ['a,b', 'b', 'a.good b.good'],
    ['a,b', 'b,c', 'a.good b.good', ' @ci'],
    ['a', 'c', 'a.good'],
  ] as const)
    it(`rolls back CI's run on ${ci} after the laptop's run on ${laptop}, also if repeated${tier}`, async () => {
      await deploy('laptop', laptop);
      await deploy('ci', ci);
      for (const request of [{}, { inventory: 'hosts.yml' }]) {
        const { outcome, runs, said } = await undo(undefined, request);
        assert.deepEqual([outcome, runs.map(({ playbook }) => playbook)], [`0 ${left}`, ['ci.ts']], said);
      }
    });

  it("rolls back the laptop's run after CI's run", async () => {
    await deploy('ci', 'all');
    await deploy('laptop', 'b');
    assert.equal((await undo()).outcome, '0 a.bad b.bad c.bad');
  });

  for (const hosts of ['a', 'c'])
    for (const journal of [{}, { journal: false, inventory: 'hosts.yml' }] as const)
      it(`ignores the clocks of the controllers: ${hosts}, ${JSON.stringify(journal)}`, async () => {
        await deploy('laptop', 'a');
        mock.method(Date.prototype, 'toISOString', () => '2020-01-01T00:00:00.000Z');
        await deploy('ci', hosts);
        mock.restoreAll();
        assert.equal((await undo(undefined, journal)).outcome, '0 a.good');
      });

  it('ignores the clocks of the hosts', async () => {
    await deploy('laptop', 'a');
    await deploy('ci', 'c');
    world().sh(`for f in ../store-c/*/run; do touch -r $f -d '-1 day' $f; done`);
    replaced.set('c', [['\ndate ', '\ndate --date=-1day ']]);
    assert.equal((await undo()).outcome, '0 a.good');
  });

  it("selects CI's run after the laptop's records have expired", async () => {
    await deploy('laptop', 'a');
    world().sh('rm -r ../store-a/*');
    await deploy('ci', 'a');
    assert.equal((await undo()).outcome, '0 a.good');
  });

  it("selects no older run if the laptop's records are missing", async () => {
    await deploy('ci', 'a');
    await deploy('laptop', 'b');
    world().sh('rm -r ../store-b/*');
    assert.equal((await undo()).outcome, '2 a.bad b.good');
  });

  it('selects the last run on the hosts of a limit', async () => {
    await deploy('laptop', 'a,b');
    await deploy('ci', 'b,c');
    assert.equal((await undo(undefined, { limit: 'b' })).outcome, '0 a.good b.good c.bad');
    assert.equal((await undo(undefined, { limit: 'a' })).outcome, '0 b.good c.bad');
  });

  it('rolls back a run that is named, and tells of the newer run', async () => {
    await deploy('laptop', 'a,b');
    await deploy('ci', 'b');
    const { outcome, runs } = await undo(1);
    assert.deepEqual([outcome, runs.map(({ playbook }) => playbook)], ['0 b.bad', ['laptop.ts', 'ci.ts']]);
    assert.equal((await undo(runs[1]?.id)).outcome, '0');
  });

  it('takes the inventory from a run that has changed nothing', async () => {
    await deploy('laptop', 'a', { check: true });
    await deploy('ci', 'b');
    assert.equal((await undo()).outcome, '0');
  });

  it('fails for an unreachable host only if the selected run may have changed it', async () => {
    await deploy('laptop', 'a');
    down.add('c');
    assert.equal((await undo()).outcome, '0');
    await deploy('ci', 'b');
    assert.equal((await undo()).outcome, '4');
  });

  it("takes one host at a time after CI's rolling run", async () => {
    await deploy('laptop', 'a');
    await deploy('ci', 'b,c', {}, { serial: 1 });
    const { outcome, events } = await undo();
    const order = events.flatMap((event) =>
      event.type === 'role' && event.role === 'undo' ? event.host : event.type === 'report' ? 'done' : [],
    );
    assert.deepEqual([outcome, order], ['0 a.good', ['b', 'done', 'c', 'done']]);
  });

  it('leaves a later run of this controller with another inventory', async () => {
    await deploy('laptop', 'a');
    await deploy('ci', 'a', { ...on('laptop'), inventory: 'other.yml' });
    assert.equal((await undo(undefined, { inventory: 'hosts.yml' })).outcome, '0 a.bad');
  });

  it('does not roll back another project on localhost', async () => {
    world().sh('echo old >localhost.good');
    await deploy('laptop', 'localhost');
    await deploy('ci', 'localhost');
    assert.equal((await undo()).outcome, '0 localhost.bad');
    world().sh('rm localhost.bad');
    await deploy('ci', 'localhost', { playbook: 'laptop.ts' });
    await assert.rejects(undo(), { what: /newer run has changed localhost/, next: /ts-play undo 1$/ });
  });

  it('skips a package with another name on localhost, also if its playbook has the same name @ci', async () => {
    const request = { inventory: '../local.yml', ...on('laptop') };
    world().sh(`cd ..; echo 'all: { hosts: { localhost: { ansible_connection: local } } }' >local.yml
      for p in a b c; do mkdir $p; echo '{"name":"'$p'"}' >$p/package.json; done`);
    const inPackage = (name: string) => ({ connect, cwd: `${world().top}/${name}` });
    for (const name of ['a', 'b']) {
      const tasks = [file({ path: world().at(`${name}.good`), content: 'new\n' })];
      const playbook = { plays: [{ name: 'p', hosts: 'localhost', tasks }] };
      await runRequest({ playbook: 'site.ts', ...request }, { ...inPackage(name), playbook });
    }
    const undoIn = async (name: string) =>
      `${(await undoRun(undefined, request, inPackage(name))).exitCode} ${world().sh('grep -l new * | xargs').trim()}`;
    await assert.rejects(undoIn('c'), /only other projects/);
    assert.equal(await undoIn('a'), '0 b.good');
  });

  const FORMAT_3 = `sed -i 's/"version":4/"version":3/; s/"project":"team",//' $(grep -l team ../store-a/*/run)`;
  const [NAMED, UNNAMED] = [/belongs to the project "team"/, /may belong to another project/];
  for (const [how, journal, named, edit, what] of [
    ['another controller', 'ci', 'shop team', ':', NAMED],
    ['this controller, in format 3', 'laptop', 'shop team', FORMAT_3, NAMED],
    ['another controller, in format 3', 'ci', 'shop team', FORMAT_3, UNNAMED],
    ['another controller, if only it has a name', 'ci', 'team', ':', NAMED],
    ['another controller, if only it has no name', 'ci', 'shop', ':', UNNAMED],
    ['this controller, if neither has a name', 'laptop', '', ':', UNNAMED],
  ] as const)
    it(`asks which run is meant after a run of another project from ${how} @ci`, async () => {
      world().sh(
        `cd ..; mkdir shop team; for p in ${named}; do echo '{"name":"'$p'"}' >$p/package.json; done`,
      );
      const inPackage = (name: string) => ({ connect, cwd: `${world().top}/${name}` });
      const requestOf = (controller: string) => ({ inventory: '../hosts.yml', ...on(controller) });
      for (const [name, controller] of [
        ['shop', 'laptop'],
        ['team', journal],
      ] as const) {
        const tasks = [file({ path: world().at(name), content: 'new\n' })];
        const playbook = { plays: [{ name: 'p', hosts: 'a', tasks }] };
        await runRequest({ playbook: 'site.ts', ...requestOf(controller) }, { ...inPackage(name), playbook });
      }
      world().sh(edit);
      const undoInShop = (run?: number) => undoRun(run, requestOf('laptop'), inPackage('shop'));
      await assert.rejects(undoInShop(), { what, next: /ts-play undo 1$/ });
      assert.equal((await undoInShop(1)).exitCode, 0);
      assert.equal(world().sh('grep -l new *').trim(), 'team');
    });

  it('changes nothing if the newest records have a later format', async () => {
    await deploy('laptop', 'a');
    await deploy('ci', 'b');
    world().sh(`sed -i 's/"version":[0-9]*/"version":99/' ../store-b/*/run`);
    await assert.rejects(undo(), /format 99/);
  });

  it('succeeds if a resumed run was refused before it wrote a record @ci', async () => {
    const tasks = [
      file({ path: world().at('a.good'), content: 'new\n' }),
      file({ path: world().at('missing/f'), content: 'new\n' }),
    ];
    const plays = tasks.map((task, i) => ({ name: `p${i}`, hosts: 'a', tasks: [task] }));
    const context = { connect, cwd: world().top, playbook: { plays } };
    const refused = async (run: () => Promise<unknown>) => {
      world().sh('ls ../store-a >../kept');
      await run();
      world().sh('cd ../store-a; ls | grep -vxFf ../kept | xargs rm -r');
    };
    await runRequest({ playbook: 'site', inventory: 'hosts.yml', ...on('laptop') }, context);
    world().sh('mkdir missing');
    replaced.set('a', [['mv -f', 'false']]);
    await refused(() => resumeRun(1, on('laptop'), context));
    replaced.clear();
    world().sh('rmdir missing');
    const { outcome, said } = await undo();
    assert.equal(outcome, '0', said);
  });
});

describe('the order of recorded runs @ci', () => {
  const order = (...hosts: readonly Record<string, number>[]) => {
    const run = { version: 3, playbook: 'site', who: 'me', since: '' };
    const stores = hosts.map((times) => ({
      runs: Object.entries(times).map(([id, began]) => ({ ...run, id, began })),
    }));
    return [...newestFirst(stores)].map(({ id }) => id).join('');
  };

  it('follows a shared host, even if a slow run reaches another host later', () =>
    assert.equal(order({ x: 1, y: 2 }, { x: 3 }), 'yx'));
  it('follows the age if the hosts disagree', () =>
    assert.equal(order({ x: 1, y: 2 }, { y: 3, x: 4 }), 'xy'));
});
