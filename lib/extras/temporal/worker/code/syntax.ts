// The syntax trees of a project, with enough scope analysis to follow a name to its declaration.
import { readFileSync } from 'node:fs';
import { withBabel } from '../../../../util/tsconfig/transpile.ts';

/** A node of Babel's syntax tree. */
export interface Syntax {
  readonly type: string;
  /** The name of an identifier, the value of a literal, or an operator. */
  readonly text: string;
  /** The property of the parent that holds this node. */
  readonly key: string;
  readonly parent: Syntax | undefined;
  readonly children: Syntax[];
  readonly place: string;
}

interface BabelNode extends Readonly<Record<string, unknown>> {
  readonly type: string;
  readonly loc?: { readonly start: { readonly line: number } } | null;
}

/** The declaration of a variable. */
export interface Binding {
  /** The function or the file in which it is visible. */
  readonly scope: Syntax;
  readonly declaration: Syntax;
  readonly isParameter: boolean;
}

const isNode = (value: unknown): value is BabelNode =>
  typeof value === 'object' && value !== null && 'type' in value;

export const isFunction = ({ type }: Syntax): boolean =>
  /Function(?:Expression|Declaration)$|Method$/.test(type);

export function child(node: Syntax | undefined, key: string): Syntax | undefined {
  return node?.children.find((each) => each.key === key);
}

export function descendants(node: Syntax): readonly Syntax[] {
  return [node, ...node.children.flatMap(descendants)];
}

/** The enclosing functions from the innermost one, followed by the file. */
export function scopesOf({ parent }: Syntax): readonly Syntax[] {
  if (parent === undefined) return [];
  return isFunction(parent) || !parent.parent ? [parent, ...scopesOf(parent)] : scopesOf(parent);
}

/** The variables and properties to which a pattern assigns. */
export function targetsOf(pattern: Syntax | undefined): readonly Syntax[] {
  if (pattern === undefined) return [];
  if (!/Pattern$|^RestElement$|^ObjectProperty$/.test(pattern.type)) return [pattern];
  return pattern.children.filter(({ key }) => key !== 'key' && key !== 'right').flatMap(targetsOf);
}

/** The code files of a project. */
export class Sources {
  readonly nodes: readonly Syntax[];
  readonly #bindings = new Map<string, Binding[]>();

  constructor(files: readonly string[]) {
    this.nodes = files.flatMap(parse).flatMap(descendants);
    for (const node of this.nodes) {
      const { key, parent = node } = node;
      const isParameter = key === 'params';
      const isDeclared = isParameter || key === 'id' || (key === 'local' && parent.type.startsWith('Import'));
      if (!isDeclared && node.type !== 'ExportDefaultDeclaration') continue;
      const declaration = isDeclared && !isParameter ? parent : node;
      const [scope = node] = scopesOf(declaration);
      for (const name of isDeclared ? targetsOf(node).map(({ text }) => text) : ['default'])
        this.#bindings.getOrInsertComputed(name, () => []).push({ scope, declaration, isParameter });
    }
  }

  /** The declarations that an identifier may refer to. An import refers to the top-level variables of that name in all files. */
  bindingsOf(identifier: Syntax): readonly Binding[] {
    const local = this.#visible(identifier);
    if (!local[0]?.declaration.type.startsWith('Import')) return local;
    return (this.#bindings.get(this.nameOf(identifier)) ?? []).filter(({ scope }) => !scope.parent);
  }

  /** The name of a property or a variable. An imported variable has the name of its export. */
  nameOf(node: Syntax | undefined): string {
    if (node?.type !== 'Identifier') return child(node, 'property')?.text ?? '';
    const declaration = this.#visible(node)[0]?.declaration;
    if (declaration?.type === 'ImportDefaultSpecifier') return 'default';
    if (declaration?.type === 'ImportNamespaceSpecifier') return this.nameOf(node.parent);
    return (child(declaration, 'imported') ?? node).text;
  }

  #visible(identifier: Syntax): readonly Binding[] {
    const named = this.#bindings.get(identifier.text) ?? [];
    const nearest = scopesOf(identifier).find((each) => named.some(({ scope }) => scope === each));
    return named.filter(({ scope }) => scope === nearest);
  }
}

function parse(filename: string): readonly Syntax[] {
  const convert = (node: BabelNode, key: string, parent?: Syntax): Syntax => {
    const { type, loc, name, operator, value, expression } = node;
    if (type.startsWith('TS') && isNode(expression)) return convert(expression, key, parent);
    const text = [name, operator, value].find((each) => typeof each === 'string') ?? '';
    const syntax: Syntax = { type, text, key, parent, children: [], place: `${filename}:${loc?.start.line}` };
    for (const [field, content] of Object.entries(node))
      if (!/^type|Type$|omments$/.test(field))
        for (const each of [content].flat())
          if (isNode(each)) syntax.children.push(convert(each, field, syntax));
    return syntax;
  };
  const trees: Syntax[] = [];
  const source = readFileSync(filename, 'utf8');
  withBabel({ source, filename, ts: /tsx?$/.test(filename), async: true }, (node: unknown) => {
    if (trees.length === 0 && isNode(node)) trees.push(convert(node, ''));
  });
  return trees;
}
