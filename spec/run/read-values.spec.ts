// biome-ignore-all lint/suspicious/noTemplateCurlyInString: the code of playbooks
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { packageRoot } from '../../lib/util/package.ts';
import { Workplace } from '../cli/command.ts';

const TASKS = '({ vars }) => [t.file({ path: out, content: text(vars) })]';

describe('a value that a program of run() reads @ci', () => {
  let place: Workplace;
  beforeEach(() => {
    place = new Workplace();
  });
  afterEach(() => place.dispose());

  /** @param text the expression of an imported function, whose parameter `v` has the variables */
  function run(text: string, tasks = TASKS) {
    mkdirSync(place.path('node_modules'));
    symlinkSync(packageRoot, place.path('node_modules/ts-play'));
    place.write({
      hosts: 'one ansible_connection=local release=1.10 java=11.0\n',
      'state.mjs': "export const state = (options) => (options.clean ? 'on' : 'off');",
      'text.mjs': `import { state } from './state.mjs';\nexport const text = (v) => ${text};`,
      'main.mjs': `import * as t from 'ts-play';
import { text } from './text.mjs';
const out = process.cwd() + '/out';
const playbook = t.definePlaybook({ plays: [{ name: 'p', hosts: 'all', tasks: ${tasks} }] });
const onEvent = (event) => console.error(JSON.stringify(event));
await t.run(playbook, { inventory: 'hosts', extraVars: ['wipe=false'], onEvent }).then(
  ({ exitCode }) => console.log('exit', exitCode),
  (error) => console.log('refused', t.formatError(error)),
);`,
    });
    const { options } = place.commandLine();
    const { stdout, stderr } = spawnSync(process.execPath, ['main.mjs'], { ...options, encoding: 'utf8' });
    const out = existsSync(place.path('out')) ? readFileSync(place.path('out'), 'utf8') : undefined;
    return { out, output: stdout + stderr };
  }

  for (const [text, message] of [
    ['`${v.release}`', /1\.10 becomes 1\.1/],
    ["`${v['ja' + 'va']}`", /11\.0 becomes 11/],
    ["(v.wipe ? 'on' : 'off')", /wipe .*is the text "false"/],
    ['state({ clean: v.wipe })', /wipe .*is the text "false"/],
    ['{ const { wipe } = v; return [wipe].filter(Boolean).join(); }', /wipe .*is the text "false"/],
  ] as const)
    it(`is refused before any change: ${text}`, () => {
      const { out, output } = run(text);
      assert.equal(out, undefined, output);
      assert.match(output, /^refused .*variable-value/s);
      assert.match(output, message);
    });

  it('fails the host if only the function for a result reads it', () => {
    const { out, output } = run(
      "(v.wipe ? 'on' : 'off')",
      '({ vars }) => [t.withResult(t.action({ title: "a", run: t.sh`true` }), () => [t.file({ path: out, content: text(vars) })])]',
    );
    assert.equal(out, undefined, output);
    assert.match(output, /^exit 2.*counts as true in a condition/s);
  });

  it('is accepted in a copy that does not use it', () => {
    const { out, output } = run(
      "{\nconst {\na = 'x',\n...others\n} = v;\nconst all = {\n...v,\na,\n};\nreturn all.a;\n}",
    );
    assert.equal(out, 'x', output);
  });

  it('is accepted as a text', () => {
    const { out, output } = run("`${v.wipe} ${v.wipe === 'false'}`");
    assert.equal(out, 'false true', output);
  });
});
