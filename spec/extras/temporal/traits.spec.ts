import assert from 'node:assert/strict';
import { join } from 'node:path';
import { traitsOf } from '../../../lib/extras/temporal/worker/code/traits.ts';
import { packageRoot } from '../../../lib/util/package.ts';
import { Workplace } from '../../cli/command.ts';

const HELPER = `export const seen = new Map<string, string>();
export function remember(text: string) { seen.set('last', text); }
export default function (text: string) { remember(text); }`;

/** A title, the code of a playbook, and the expected finding. */
const CASES = [
  ['a callback without side effects', 'withResult(t, ({ stdout }) => [file({ content: stdout })])', ''],
  [
    'a local list',
    'withResult(t, (r) => { const all = []; r.lines.forEach((x) => all.push(x)); return all; })',
    '',
  ],
  [
    'a variable of one host',
    'play({ tasks: () => { let v; return withResult(t, (r) => { v = r; }); } })',
    '',
  ],
  ['state that no callback uses', 'let n = 0; const open = () => n++; withResult(t, () => [])', ''],
  ['a shadowed variable', 'let v; withResult(t, (r) => { let v; v = r; })', ''],
  ['a module variable', 'let v; withResult(t, (r) => { ({ stdout: v } = r); })', 'sharedWrite'],
  ['a variable of make', 'p({ make() { let v; withResult(t, (r) => { v = r; }); } })', 'sharedWrite'],
  ['a global', 'withResult(t, (r) => { (globalThis as Vars).v = r; })', 'sharedWrite'],
  [
    'an alias',
    'const all = {}; withResult(t, (r) => { const own = all.a; Object.assign(own, r); })',
    'sharedWrite',
  ],
  [
    'an imported function',
    "import { remember as keep } from './helper.ts'; withResult(t, keep)",
    'sharedWrite',
  ],
  ['a default import', "import keep from './helper.ts'; withResult(t, (r) => keep(r))", 'sharedWrite'],
  ['a namespace', "import * as h from './helper.ts'; withResult(t, (r) => h.remember(r))", 'sharedWrite'],
  [
    'an instance',
    'class S { put(r) { this.r = r; } } const s = new S(); withResult(t, (r) => s.put(r))',
    'sharedWrite',
  ],
  ['a wrapper', 'let v; const ask = (next) => withResult(t, next); ask((r) => { v = r; })', 'sharedWrite'],
  [
    'a query',
    'const all = []; play({ tasks: async (host) => { all.push(await host.query(f)); } })',
    'sharedWrite',
  ],
  [
    'a handler',
    "const notify = { oneAtATime: 'x' }; withResult(t, () => file({}, { notify }))",
    'workerFeature',
  ],
  ['localhost', "withResult(t, () => action({}, { on: 'localhost' }))", 'workerFeature'],
] as const;

function findings(files: readonly string[]): string {
  return Object.entries(traitsOf(files))
    .flatMap(([name, text]) => (typeof text === 'string' ? name : []))
    .join();
}

describe('the analysis of callbacks for a run on Temporal @ci', () => {
  let place: Workplace;
  before(() => {
    place = new Workplace();
  });
  after(() => place.dispose());

  for (const [title, code, expected] of CASES)
    it(`finds ${expected || 'nothing'} for ${title}`, () => {
      place.write({ 'site.ts': code, 'helper.ts': HELPER });
      assert.equal(findings([place.path('site.ts'), place.path('helper.ts')]), expected);
    });

  it('finds nothing in the webapp template', () => {
    const names = ['site', 'build', 'database', 'prune', 'vars'];
    assert.equal(
      findings(names.map((name) => join(packageRoot, `playbooks/templates/webapp/${name}.ts`))),
      '',
    );
  });
});
