import assert from 'node:assert/strict';
import { defineFact, defineTask, sh } from '../../lib/index.ts';
import { Generated } from './generated.ts';
import { hasShellcheck, shellcheck } from './shellcheck.ts';
import { allTemplates, templatesIn } from './templates.ts';

/** Rules against what these scripts do on purpose. */
const DELIBERATE = [
  1007, // `name= other=` empties variables.
  2010, // `ls | grep` of names that ts-play has chosen.
  2034, // Shared code sets variables that not every script needs.
  2043, // A loop over a list that has one item.
  2044, // A loop over the output of `find`, for paths without spaces.
  2050, // A condition whose values are known when the script is made,
  2157, // also for `-n`,
  2194, // and for `case`.
  2125, // A variable has a glob for later.
  2163, // `export "$line"`.
  2164, // `cd` under `set -e`.
  2174, // `mkdir -p -m`.
  2238, // A file has the name of a command.
  3013, // dash, bash and BusyBox have `-nt` and `-ef`.
];

/** Rules that can't be decided for a part of a script, or that judge the word that stands for a value. */
const IN_PARTS = [2105, 2140, 2154, 2170, 2182, 2211, 2215, 2242, 2288];

/** Syntax errors in files that put a construct together from halves. */
const HALVES =
  /^lib\/tasks\/(commands\/script-context|packages\/managers\/(managers|rpm))\.ts:\d+: SC1|^lib\/model\/rename\.ts:\d+: SC2188/;

describe('ShellCheck @full', function () {
  this.timeout('15m');
  before(function () {
    if (hasShellcheck()) return;
    console.log('SKIPPED: ShellCheck is not installed');
    this.skip();
  });

  it('finds nothing in the scripts that task types and roles generate', async () => {
    const generated = new Generated();
    generated.addExamples();
    await generated.addRoles();
    assert.equal((await shellcheck(generated.scripts, DELIBERATE)).join('\n'), '');
    for (const origin of ['apply of file', 'apply of service', 'probe of git', 'probe of erlang-cookie'])
      assert.ok(generated.origins.includes(origin), origin);
  });

  it('finds nothing in any template of the product @ci', async () => {
    const templates = allTemplates();
    assert.ok(templates.length > 400);
    const found = await shellcheck(templates, [...DELIBERATE, ...IN_PARTS]);
    assert.equal(found.filter((each) => !HALVES.test(each)).join('\n'), '');
  });

  it('finds a fault in the change of a new task type', async () => {
    const planted = defineTask<object, string>({
      name: 'planted',
      title: () => 'planted',
      fact: () => defineFact({ name: 'state', script: sh`echo absent`, parse: ({ stdout }) => stdout }),
      diff: (state) => (state === 'absent' ? [{ what: 'state' }] : []),
      apply: () => sh`folder=/srv/app; [[ -d "$folder" ]] || mkdir "$fodler"`,
    });
    const generated = new Generated();
    generated.addTask(planted({}));
    const found = (await shellcheck(generated.scripts, DELIBERATE)).join('\n');
    assert.match(found, /apply of planted: SC3010/);
    assert.match(found, /apply of planted: SC2154 fodler/);
  });

  it('finds a fault in a template, and names its place @ci', async () => {
    const templates = templatesIn(
      'a.ts',
      'lines(sh`if true; then`, body, sh`fi`);\nsh`if true; then :`;\nsh`rm $path`;',
    );
    const found = await shellcheck(templates, [...DELIBERATE, ...IN_PARTS]);
    assert.deepEqual([...new Set(found.map((each) => each.split(': ')[0]))].sort(), ['a.ts:2', 'a.ts:3']);
  });
});
