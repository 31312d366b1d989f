// Controls for the two judges that the specs of undo share: each must report a sabotaged rollback.
import assert from 'node:assert/strict';
import { file, link, sh } from '../../../lib/index.ts';
import { leftOut } from '../../support/left-out.ts';
import { Case } from './generator/case.ts';
import { readFiles } from './generator/files.ts';
import { type Observation, violations } from './generator/guarantees.ts';
import type { Place, Scenario } from './generator/scenarios.ts';
import { eachWorld, IS_ROOT, World } from './world.ts';

function application({ name, dir, aside }: Place): Scenario {
  const notify = { name: `load ${name}`, script: sh`cat ${dir}/conf >${aside}.loaded` };
  return {
    given: `echo old | tee conf ${aside}.loaded; echo hunter >key; chmod 600 conf key; ln -s conf current; echo rows >upload`,
    plays: [
      [
        file({ path: `${dir}/conf`, content: 'new' }, { notify }),
        file({ path: `${dir}/added`, content: 'added' }),
        link({ path: `${dir}/current`, to: 'added' }),
      ],
    ],
  };
}

/** Runs the application's playbook and its rollback. */
function observe(world: World, changes: Partial<Scenario> = {}): Promise<Observation> {
  const generators = [(place: Place) => ({ ...application(place), ...changes })];
  const generated = new Case(world, 1, {
    run: 'whole',
    trouble: 'none',
    host: 'GNU',
    isEncrypted: true,
    generators,
  });
  return generated.observe().finally(() => generated.dispose());
}

const assertReports = (seen: Observation, expected: RegExp) =>
  assert.match(violations(seen).join('\n'), expected);

describe('the judges of a rollback @ci', () => {
  let world: World;
  let correct: Observation;
  let state: string;
  before(async () => {
    world = new World();
    correct = await observe(world);
    state = world.state();
    world.sh('cd ..; mkdir saved; cp -a root store shop.loaded saved');
  });
  afterEach(() => world.sh('cd ..; rm -rf root store shop.*; cp -a saved/* .'));
  after(() => world.remove());

  /** Requires that both judges accept the rollback, and then damages its result. */
  function sabotage(script: string): Observation {
    assert.deepEqual([violations({ ...correct, after: readFiles(world.root) }), world.state()], [[], state]);
    world.sh(`cd shop; ${script}`);
    return { ...correct, after: readFiles(world.root) };
  }

  if (!IS_ROOT) leftOut('a wrong owner or group', 'needs root');
  const damagedFiles: Readonly<Record<string, readonly [string, RegExp]>> = {
    'wrong content': ['echo odd >conf', /conf is in a third state|rolled back without \S+conf/],
    'a wrong mode': ['chmod 644 conf', /success, although \S+conf remains/],
    'a wrong mode of the top directory': ['chmod 1777 ..', /root is in a third state/],
    ...(IS_ROOT && {
      'a wrong owner': ['chown 65534 conf', /success, although \S+conf remains/],
      'a wrong group of a link': ['chgrp -h 65534 current', /success, although \S+current remains/],
    }),
    'a wrong link target': ['ln -sf key current', /success, although \S+current remains/],
    'a leftover file of the run': ['printf added >added', /rolled back without \S+added/],
    'a leftover temporary file': ['touch .ts-play.1', /\.ts-play\.1 is in a third state/],
    'a missing file': ['rm conf', /success, although \S+conf remains/],
    'a missing file that the run did not change': ['rm key', /the content of \S+key is gone/],
    'changed data of the application': ['echo >upload', /the application's \S+ was touched/],
    'an exposed secret': ['cp key copy; chmod 644 copy', /copy has other permissions/],
  };
  for (const [name, [script, expected]] of Object.entries(damagedFiles))
    it(`both report ${name}`, () => {
      assertReports(sabotage(script), expected);
      assert.notEqual(world.state(), state);
    });

  for (const [name, script, expected] of [
    ['a service that was not restarted', 'printf new >shop.loaded', /shop runs with another file/],
    ['a stopped service', 'touch shop.stopped', /shop is still stopped/],
    ['readable records', 'chmod 755 store/*', /is not private/],
    ['a secret in the records', 'echo hunter-uncopied >store/copy', /copy contains a secret/],
  ] as const)
    it(`report ${name}`, () => assertReports(sabotage(`cd ../..; ${script}`), expected));

  it('report a false result, false counts, a lockout and a printed secret', () => {
    assertReports({ ...correct, after: correct.before }, /success, although \S+ remains/);
    assertReports({ ...correct, isSuccess: false }, /failure, although nothing remains/);
    assertReports({ ...correct, counted: correct.after }, /but 0 paths changed/);
    assertReports({ ...correct, isLockedOut: true }, /a new login fails/);
    assertReports({ ...correct, output: 'hunter' }, /the output has a secret/);
  });

  describe('with a sabotaged host', () => {
    const host = eachWorld();

    it('report an undo that does nothing', async () => {
      assertReports(await observe(host(), { later: 'rm -r ../../store' }), /an unrelated change was kept/);
    });
  });
});
