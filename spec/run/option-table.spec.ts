import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { API } from 'typescript/sync';
import { runProgram } from '../../lib/cli/options/program.ts';
import { requestFields } from '../../lib/cli/options/request.ts';
import { optionsOf, withSettings } from '../../lib/job/options.ts';
import type { RunOptions } from '../../lib/run/options.ts';
import { PlayError } from '../../lib/util/errors.ts';
import { packageRoot } from '../../lib/util/package.ts';
import { checkOptions } from '../../lib/util/shapes/check-options.ts';
import { OPTION_SHAPES } from '../../lib/util/shapes/option-shapes.ts';

const INTERNAL = ['basis', 'basisOf', 'finished', 'hashKey', 'made', 'refuse'];

function optionsFor(line: string, settings: object = {}): Partial<RunOptions> {
  const flags = runProgram([])
    .action(() => {})
    .parse(['site.ts', ...line.split(' ')], { from: 'user' })
    .opts();
  const request = withSettings({ playbook: 'site.ts', ...requestFields(flags) }, settings);
  const { cacheDir: _, ...options } = optionsOf(request, settings);
  return options;
}

describe('the options of a run', () => {
  it('reach the engine from flags and from settings', () => {
    const line = '-l web --role a --role b -t x,y -C -f 3 -b --become-user app --no-write -i hosts -e a=1';
    assert.deepEqual(optionsFor(line, { forks: 9, user: 'me', output: 'json' }), {
      playbookName: 'site.ts',
      limit: 'web',
      roles: ['a', 'b'],
      tags: ['x', 'y'],
      check: true,
      forks: 3,
      become: 'app',
      write: false,
      diff: false,
      user: 'me',
    });
  });

  it('include the login key, and each tag of a list to skip', () => {
    const { privateKeyFile, skipTags } = optionsFor('--private-key id --skip-tags a,b --skip-tags c');
    assert.deepEqual([privateKeyFile, skipTags], ['id', ['a', 'b', 'c']]);
  });

  it('are not set by an absent --no-NAME', () => {
    assert.equal('write' in optionsFor('-C'), false);
  });

  it('are suggested in errors unless they are internal', () => {
    const inventory = { sources: [], hosts: new Map(), groups: new Map() };
    checkOptions({ inventory, basis: true }, 'a run', OPTION_SHAPES.RunOptions);
    assert.throws(
      () =>
        checkOptions<object>(
          Object.assign({ inventory }, { unheardOf: 1 }),
          'a run',
          OPTION_SHAPES.RunOptions,
        ),
      (error) => {
        assert.ok(error instanceof PlayError);
        const listed = /the options are: (.*)/.exec(error.next ?? '')?.[1]?.split(', ') ?? [];
        const omitted = Object.keys(OPTION_SHAPES.RunOptions.fields).filter((name) => !listed.includes(name));
        assert.deepEqual(omitted.sort(), INTERNAL);
        return true;
      },
    );
  });

  it('are completed by editors unless they are internal, which still pass the type check', function () {
    this.timeout(120_000);
    const folder = mkdtempSync(join(tmpdir(), 'ts-play-options-'));
    const [config, file] = [join(folder, 'tsconfig.json'), join(folder, 'program.mts')];
    const program = `import { type Inventory, type Playbook, prepare, run } from '${packageRoot}/dist/lib/index.js';
      import { convergeTwice } from '${packageRoot}/dist/lib/testing/index.js';
      declare const playbook: Playbook, inventory: Inventory;
      run(playbook, { inventory,  });
      prepare(playbook, { inventory,  });
      convergeTwice(playbook, { inventory,  });
      // @ts-expect-error
      run(playbook, {  });
      run(playbook, { inventory: 'hosts.yml', basis: true, refuse: (host) => void host.length });
      prepare(playbook, { inventory, finished: (play) => play.length });
      // @ts-expect-error
      run(playbook, { inventory, basis: 'yes' });
      // @ts-expect-error
      run(playbook, { inventory, unheardOf: true });`;
    const typeRoots = [join(packageRoot, 'node_modules/@types')];
    const compilerOptions = { strict: true, module: 'nodenext', lib: ['es2023'], types: ['node'], typeRoots };
    writeFileSync(config, JSON.stringify({ compilerOptions }));
    writeFileSync(file, program);
    const api = new API({ cwd: folder });
    try {
      const project = api.createSnapshot({ openProjects: [config] }).getConfiguredProject(config);
      assert.deepEqual(project?.program.getSemanticDiagnostics(file), []);
      for (const { index } of program.matchAll(/ {2}\}/g)) {
        const { entries = [] } = project?.languageService.getCompletionsAtPosition(file, index + 1) ?? {};
        const offered: readonly string[] = entries.map(({ name }) => name.replace('?', ''));
        assert.deepEqual(
          ['limit', ...INTERNAL].filter((name) => offered.includes(name)),
          ['limit'],
        );
      }
    } finally {
      api.close();
      rmSync(folder, { recursive: true });
    }
  });
});
