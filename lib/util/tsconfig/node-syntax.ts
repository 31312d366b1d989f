// Syntax that Node.js runs, but that jiti's transforms get wrong: a `using` at the top level would lose the exports of its
// module, and `import.meta` as an object would lose its properties.

interface Declaration {
  kind: string;
}

interface MetaPath {
  readonly node: { readonly meta: { readonly name: string } };
  readonly parent: {
    readonly type: string;
    readonly computed?: boolean;
    readonly property?: { name?: string };
  };
  replaceWith(node: unknown): void;
}

interface Babel {
  readonly template: { readonly expression: { ast(code: string): unknown } };
}

/** The properties of `import.meta` that jiti replaces where they are read by name. */
const REPLACED = ['url', 'dirname', 'filename', 'resolve', 'env'];
const META = `({ ${REPLACED.map((name) => `${name}: import.meta.${name}`)}, main: false })`;

/** A plugin of Babel. It shows each `using` to the other plugins as a `const`, so that Node.js gets it unchanged. */
export function nodeSyntax({ template }: Babel): object {
  const hidden = new Map<Declaration, string>();
  const visitor = {
    VariableDeclaration({ node }: { readonly node: Declaration }) {
      if (!node.kind.endsWith('using')) return;
      hidden.set(node, node.kind);
      node.kind = 'const';
    },
    MetaProperty(path: MetaPath) {
      const { type, computed, property } = path.parent;
      const isReplaced = type === 'MemberExpression' && !computed && REPLACED.includes(property?.name ?? '');
      if (path.node.meta.name === 'import' && !isReplaced) path.replaceWith(template.expression.ast(META));
    },
  };
  return {
    pre: ({ path }: { readonly path: { traverse(visitor: object): void } }) => path.traverse(visitor),
    post() {
      for (const [node, kind] of hidden) node.kind = kind;
      hidden.clear();
    },
  };
}
