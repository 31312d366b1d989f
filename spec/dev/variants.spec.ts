import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Node, parseSync, Visitor } from 'oxc-parser';
import { packageRoot } from '../../lib/util/package.ts';

/** The lines of conditions around specs that leave no trace if they don't hold. */
function silentConditions(source: string): readonly number[] {
  // Parsing all specs takes seconds.
  if (!/\bif \(.*\)\s+(\{\s+)?(\/\/.*\s+)?(it|describe|inEveryShell|for)\b/.test(source)) return [];
  const found: number[] = [];
  const code = ({ start, end }: Node) => source.slice(start, end);
  const check = (node: Node) => {
    const hasSpecs = /(?<![\w.])(it|describe|inEveryShell)\(['`]/.test(code(node));
    if (hasSpecs && !/\b(leftOut|skip)\(|\bbox\.canReplaceTools/.test(code(node)))
      found.push(source.slice(0, node.start).split('\n').length);
  };
  new Visitor({ IfStatement: check, ConditionalExpression: check }).visit(parseSync('a.ts', source).program);
  return found;
}

describe('a spec that depends on a condition @ci', () => {
  it('shows that it is left out', () => {
    const folder = join(packageRoot, 'spec');
    const silent = readdirSync(folder, { recursive: true, encoding: 'utf8' })
      .filter((file) => file.endsWith('.ts') && !file.includes('node_modules'))
      .flatMap((file) =>
        silentConditions(readFileSync(join(folder, file), 'utf8')).map((line) => `spec/${file}:${line}`),
      );
    assert.deepEqual(silent, [], 'add a branch with leftOut(), or call this.skip() in the spec');
  });

  it('is found if it does not', () => {
    assert.deepEqual(silentConditions("if (a) it('x', f); else leftOut('x', 'y');\nif (b) it('z', f);"), [2]);
  });
});
