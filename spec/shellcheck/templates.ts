import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Node, parseSync, Visitor } from 'oxc-parser';
import { packageRoot } from '../../lib/util/package.ts';
import type { Code } from './shellcheck.ts';

/** Stands for a value, or for code from elsewhere. It is valid as a word, as a command and as a name. */
const HOLE = 'HOLE';

/** Every `sh` template of the product, also those for states that no example reaches. */
export function allTemplates(): readonly Code[] {
  return ['lib', 'roles']
    .flatMap((top) =>
      readdirSync(join(packageRoot, top), { recursive: true, encoding: 'utf8' }).map((file) =>
        join(top, file),
      ),
    )
    .filter((file) => file.endsWith('.ts'))
    .flatMap((file) => templatesIn(file, readFileSync(join(packageRoot, file), 'utf8')));
}

/** The arguments of one `lines(…)` are one script, because a construct may begin in one and end in another. */
export function templatesIn(file: string, source: string): readonly Code[] {
  if (!source.includes('sh`')) return [];
  const found: Code[] = [];
  const used = new Set<Node>();
  const textOf = (node: Node): string | undefined => {
    used.add(node);
    if (node.type === 'LogicalExpression') return textOf(node.right);
    if (node.type === 'ConditionalExpression') return textOf(node.consequent);
    if (node.type === 'CallExpression' && isNamed(node.callee, 'lines'))
      return node.arguments.map((each) => textOf(each) ?? HOLE).join('\n');
    if (node.type !== 'TaggedTemplateExpression' || !isNamed(node.tag, 'sh')) return undefined;
    const { quasis, expressions } = node.quasi;
    return quasis
      .map(({ value }, at) => {
        const inner = expressions[at];
        return value.raw.replace(/\\(`|\$\{)/g, '$1') + (inner ? (textOf(inner) ?? `${HOLE}${at}`) : '');
      })
      .join('')
      .replace(/\(\) HOLE\d+/g, `() { ${HOLE}; }`);
  };
  const visit = (node: Node) => {
    const text = used.has(node) ? undefined : textOf(node);
    if (text) found.push({ origin: `${file}:${source.slice(0, node.start).split('\n').length}`, text });
  };
  new Visitor({ CallExpression: visit, TaggedTemplateExpression: visit }).visit(
    parseSync(file, source).program,
  );
  return found;
}

function isNamed(node: Node, name: string): boolean {
  return node.type === 'Identifier' && node.name === name;
}
