// @ts-check
// Rewrites esbuild's bundle so that a module's constants are evaluated on first use. A run then pays only for the task types,
// scripts and schemas that its hosts need. esbuild gives each top-level name a unique spelling, so no scope analysis is needed.
import { parseSync, visitorKeys } from 'oxc-parser';

/**
 * @typedef {import('oxc-parser').Node} Node
 * @typedef {{ node: Node, path: string, statements: Node[], previous: Node | undefined }} Module `node` is its call of
 *   esbuild's wrapper `__esm`, and `previous` is the preceding variable of the same declaration
 * @typedef {{ start: number, end: number, text: () => string }} Edit
 * @typedef {{ start: number, end: number, isShorthand: boolean, isWrite: boolean }} Reference
 */

/** A shorter initializer is repeated at each use, which costs less than a function. */
const INLINE_LENGTH = 40;

/**
 * Other statements, and variables that are assigned again, still run when their module is imported.
 * @param {string} code a bundle in the format `cjs`, without minified names
 * @param {(path: string) => boolean} isLazy whether a module's constants can be evaluated at any time
 * @returns {string}
 */
export function withLazyConstants(code, isLazy) {
  const { program, errors } = parseSync('bundle.cjs', code);
  if (errors[0]) throw new Error(`can't parse the bundle: ${errors[0].message}`);
  const references = referencesIn(program);
  const modules = new Map(modulesIn(program).filter(([, { path }]) => isLazy(path)));
  /** By their start. @type {Map<number, Edit>} */
  const edits = new Map();
  const print = (/** @type {{ start: number, end: number }} */ node) => edited(code, node, edits);
  /** @type {(() => string)[]} */
  const functions = [];
  /** The variables that hold the constants. @type {string[]} */
  const shortNames = [];
  /** esbuild has a variable for each import of a Node.js module. All use one variable, by its call of `require`. @type {Map<string, string>} */
  const builtins = new Map();
  /** @type {Set<string>} */
  const unused = new Set();

  /** @param {Node} statement @returns {boolean} whether it defines a constant, which is now lazy */
  const defer = (statement) => {
    if (statement.type !== 'AssignmentExpression' || statement.left.type !== 'Identifier') return false;
    const { left, right } = statement;
    const all = references.get(left.name) ?? [];
    if (all.filter(({ isWrite }) => isWrite).length > 1) return false;
    const isRecursive = all.some(({ start }) => start >= right.start && start < right.end);
    const source = code.slice(right.start, right.end);
    const isInline = !isRecursive && source.length < INLINE_LENGTH && !/=>|\{/.test(source);
    const isPrimitive = isInline && right.type === 'Literal' && !('regex' in right);
    // A function or class gets its name from its variable, and an ordinary word may also follow `var` in a text.
    const isNameUsed = /Function|Class/.test(right.type) || !/_|^[A-Z\d]+$/.test(left.name);
    const shortName = () => `$$${shortNames.length.toString(36)}`;
    const name = builtins.get(source) ?? (isPrimitive || isNameUsed ? left.name : shortName());
    if (name === shortName()) shortNames.push(name);
    if (!isInline) functions.push(() => `function ${left.name}$init(){return ${name}=${print(right)}}`);
    if (isInline && /^require\("node:[\w/]+"\)$/.test(source)) builtins.set(source, name);
    if (isPrimitive || name !== left.name) unused.add(left.name);
    const value = () =>
      isPrimitive ? `(${source})` : `(${name}??${isInline ? `=${print(right)}` : `${left.name}$init()`})`;
    for (const { start, end, isShorthand, isWrite } of all)
      if (!isWrite)
        edits.set(start, { start, end, text: () => (isShorthand ? `${left.name}:` : '') + value() });
    return true;
  };
  for (const module of modules.values()) module.statements = module.statements.filter((each) => !defer(each));
  for (const edit of wrapperEdits(modules, references, print)) edits.set(edit.start, edit);
  const tables = exportTablesIn(program);
  for (const { name, statement } of tables) {
    for (const { start, end } of references.get(name) ?? [])
      edits.set(start, { start, end, text: () => `${name}$init()` });
    edits.set(statement.start, { start: statement.start, end: statement.end, text: () => '' });
  }
  const definitions = [
    ...functions.map((define) => define()),
    shortNames.length > 0 ? `var ${shortNames};` : '',
    // Each table is filled once, because its getters can't be defined again.
    ...tables.map(
      ({ name, getters }) =>
        `function ${name}$init(){return Object.keys(${name}).length||__export(${name},${print(getters)}),${name}}`,
    ),
  ];
  const rewritten = print({ start: 0, end: code.length }).replace(/\bvar init_\w+=0;/g, '');
  return `${withoutVariables(rewritten, unused)}\n${definitions.join('')}\n`;
}

/** Removes declarations that have no initializer. @param {string} code @param {ReadonlySet<string>} names */
function withoutVariables(code, names) {
  return code.replace(/\bvar ([\w$,]+)/g, (_, /** @type {string} */ list) => {
    const kept = list.split(',').filter((name) => !names.has(name));
    return kept.length > 0 ? `var ${kept}` : '';
  });
}

/**
 * Writes the remaining statements of each module. A module with nothing but imports is replaced by these imports.
 * @param {Map<string, Module>} modules @param {Map<string, Reference[]>} references @param {(node: Node) => string} print
 * @returns {Edit[]}
 */
function wrapperEdits(modules, references, print) {
  /** @type {Map<Module, string[]>} */
  const bodies = new Map();
  const hasOnlyImports = (/** @type {Module} */ { statements }) => statements.every(importedName);
  /** @param {Module} module @returns {string[]} */
  const bodyOf = (module) => {
    const known = bodies.get(module);
    if (known) return known;
    const imports = new Set();
    const body = module.statements.flatMap((statement) => {
      const name = importedName(statement);
      if (!name) return statement.type.endsWith('Expression') ? `(${print(statement)})` : print(statement);
      const imported = modules.get(name);
      const calls = imported && hasOnlyImports(imported) ? bodyOf(imported) : [`${name}()`];
      return calls.filter((call) => !imports.has(call) && imports.add(call));
    });
    bodies.set(module, body);
    return body;
  };
  const rewritten = new Set(
    [...modules.values()].flatMap(({ statements }) => statements.map(({ start }) => start)),
  );
  return [...modules].map(([name, module]) => {
    const isCalled =
      !hasOnlyImports(module) || references.get(name)?.some(({ start }) => !rewritten.has(start));
    if (!isCalled && module.previous)
      return { start: module.previous.end, end: module.node.end, text: () => '' };
    const text = () => (isCalled ? `__esm({"${module.path}"(){${bodyOf(module).join(';')}}})` : '0');
    return { start: module.node.start, end: module.node.end, text };
  });
}

/** The wrapper that a statement calls, if the statement is an import. @param {Node} node @returns {string | undefined} */
function importedName(node) {
  const name = node.type === 'CallExpression' && node.callee.type === 'Identifier' ? node.callee.name : '';
  return name.startsWith('init_') ? name : undefined;
}

/** @param {import('oxc-parser').Program} program @returns {[string, Module][]} by the name of their wrapper */
function modulesIn({ body }) {
  const declarations = body.flatMap((node) =>
    node.type === 'VariableDeclaration'
      ? node.declarations.map((each, index) => ({ ...each, previous: node.declarations[index - 1] }))
      : [],
  );
  return declarations.flatMap(({ id, init, previous }) => {
    if (id.type !== 'Identifier' || !id.name.startsWith('init_') || init?.type !== 'CallExpression')
      return [];
    const [method] = init.arguments[0]?.type === 'ObjectExpression' ? init.arguments[0].properties : [];
    if (
      method?.type !== 'Property' ||
      method.key.type !== 'Literal' ||
      method.value.type !== 'FunctionExpression'
    )
      throw new Error(`esbuild's wrapper ${id.name} has an unknown form`);
    const statements = method.value.body?.body.flatMap(splitStatement) ?? [];
    return [[id.name, { node: init, path: String(method.key.value), statements, previous }]];
  });
}

/** The statements with which esbuild fills the namespace object of a module. @param {import('oxc-parser').Program} program */
function exportTablesIn({ body }) {
  return body.flatMap((statement) => {
    const call = statement.type === 'ExpressionStatement' ? statement.expression : undefined;
    if (
      call?.type !== 'CallExpression' ||
      call.callee.type !== 'Identifier' ||
      call.callee.name !== '__export'
    )
      return [];
    const [namespace, getters] = call.arguments;
    return namespace?.type === 'Identifier' && getters ? [{ name: namespace.name, statement, getters }] : [];
  });
}

/** Splits statements that esbuild has joined with commas. @param {Node} node @returns {Node[]} */
function splitStatement(node) {
  if (node.type !== 'ExpressionStatement') return [node];
  if (node.directive) return [];
  return node.expression.type === 'SequenceExpression' ? node.expression.expressions : [node.expression];
}

/** @param {Node} program @returns {Map<string, Reference[]>} the uses of each name, without its declaration */
function referencesIn(program) {
  /** @type {Map<string, Reference[]>} */
  const found = new Map();
  /** @param {Node} node @param {boolean} isWrite @param {boolean} isShorthand */
  const visit = (node, isWrite, isShorthand) => {
    if (node.type === 'Identifier') {
      if (!found.has(node.name)) found.set(node.name, []);
      found.get(node.name)?.push({ start: node.start, end: node.end, isShorthand, isWrite });
      return;
    }
    for (const key of visitorKeys[node.type] ?? []) {
      const child = Reflect.get(node, key);
      if (!child || (child.type === 'Identifier' && NAMES.has(key) && !Reflect.get(node, 'computed')))
        continue;
      const isTarget = TARGETS.get(node.type) === key || (isWrite && node.type !== 'MemberExpression');
      for (const each of Array.isArray(child) ? child : [child])
        if (each) visit(each, isTarget, node.type === 'Property' && node.shorthand);
    }
  };
  visit(program, false, false);
  return found;
}

/** The fields of a node in which an identifier is not a reference. */
const NAMES = new Set(['id', 'key', 'property', 'label', 'meta']);
/** The field that a node assigns to. */
const TARGETS = new Map([
  ['AssignmentExpression', 'left'],
  ['ForInStatement', 'left'],
  ['ForOfStatement', 'left'],
  ['UpdateExpression', 'argument'],
]);

/** @param {string} code @param {{ start: number, end: number }} range @param {Map<number, Edit>} edits @returns {string} */
function edited(code, { start, end }, edits) {
  let text = '';
  let copied = start;
  for (let at = start; at < end; at = Math.max(at + 1, copied)) {
    const edit = edits.get(at);
    if (edit === undefined) continue;
    text += code.slice(copied, at) + edit.text();
    copied = edit.end;
  }
  return text + code.slice(copied, end);
}
