// @ts-check
// Turns the Erlang modules of roles/ into expressions that a broker can evaluate: its host may have no compiler.
// Each function becomes a `fun` in a variable, as in `Prelude@attempt`, and each call of it a call of that variable.
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';

/**
 * @typedef {{ file: string, exports: string[], imports: Map<string, string>, functions: Map<string, string[]> }} Module
 */

const TOKEN = /(?:\s|%.*)+|"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'|\$\\?.|\d+\.\d+|[\w@]+|./g;

/** Writes `dist/bundle/erlang/MODULE.json`, which is imported as `#erlang/MODULE`. @param {string} root */
export function bundleErlang(root) {
  const files = readdirSync(join(root, 'roles'), { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.erl'))
    .map((file) => /** @type {const} */ ([file, readFileSync(join(root, 'roles', file), 'utf8')]));
  const folder = join(root, 'dist/bundle/erlang');
  mkdirSync(folder, { recursive: true });
  for (const [name, linked] of linkErlang(files))
    writeFileSync(join(folder, `${name}.json`), JSON.stringify(linked));
}

/**
 * For each module and each function that it exports: the definitions that a call needs, its own one last.
 * @param {readonly (readonly [file: string, source: string])[]} files
 * @returns {Map<string, Record<string, string[]>>}
 */
export function linkErlang(files) {
  /** @type {Map<string, Module>} */
  const modules = new Map();
  for (const [file, source] of files) {
    const name = basename(file, '.erl');
    if (modules.has(name)) throw new Error(`${file}: ${modules.get(name)?.file} has the same name`);
    modules.set(name, parse(file, source));
  }

  /** @param {string} id `module:function` @param {string[]} callers @returns {string[]} */
  const link = (id, callers) => {
    if (callers.includes(id))
      throw new Error(`${[...callers, id].join(' calls ')}: a function may call only itself in a cycle`);
    const { definition, calls } = translate(id, modules);
    return [...new Set([...calls.flatMap((call) => link(call, [...callers, id])), definition])];
  };
  return new Map(
    [...modules].map(([name, { exports }]) => [
      name,
      Object.fromEntries(exports.map((each) => [each, link(`${name}:${each}`, [])])),
    ]),
  );
}

/** Splits a module into its forms. All comments and blanks between two tokens become one blank. @returns {Module} */
function parse(/** @type {string} */ file, /** @type {string} */ source) {
  /** @type {Module} */
  const module = { file, exports: [], imports: new Map(), functions: new Map() };
  /** @type {string[]} */
  let form = [];
  for (const [token] of source.matchAll(TOKEN)) {
    if (/^[\s%]/.test(token)) {
      if (form.length > 0) form.push(' ');
    } else if (
      token === '?' ||
      /[^ -~]/.test(token) ||
      (form.at(-1) === '#' && /^[a-z]/.test(token) && !/^\d+$/.test(form.at(-2) ?? ''))
    ) {
      throw new Error(
        `${file}: a broker can't evaluate macros, records or characters beyond ASCII: ${token}`,
      );
    } else if (token !== '.') form.push(token);
    else {
      const [first = '', attribute, , from = ''] = form.filter((each) => each !== ' ');
      const listed = form.filter((_, at) => form[at + 1] === '/');
      if (!isBalanced(form)) throw new Error(`${file}: the brackets of ${first} don't match`);
      if (module.functions.has(first)) throw new Error(`${file}: two functions have the name ${first}`);
      if (first !== '-') module.functions.set(first, form);
      else if (attribute === 'export') module.exports.push(...listed);
      else if (attribute === 'import') for (const name of listed) module.imports.set(name, from);
      form = [];
    }
  }
  if (form.length > 0) throw new Error(`${file}: ${form[0]} has no full stop at its end`);
  return module;
}

/** @param {readonly string[]} tokens */
function isBalanced(tokens) {
  const count = (/** @type {string} */ bracket) => tokens.filter((token) => token === bracket).length;
  return count('(') === count(')') && count('[') === count(']') && count('{') === count('}');
}

/** A function as `Variable = fun … end`, and the other functions of these modules that it calls. */
function translate(/** @type {string} */ id, /** @type {Map<string, Module>} */ modules) {
  const [home = '', own = ''] = id.split(':');
  const module = modules.get(home);
  const tokens = module?.functions.get(own);
  if (!module || !tokens) throw new Error(`${home}.erl has no function ${own}`);
  /** @type {Set<string>} */
  const calls = new Set();
  /** @param {string | undefined} from @param {string} name */
  const variableFor = (from, name) => {
    const owner = from ?? (module.functions.has(name) ? home : module.imports.get(name)) ?? '';
    if (!modules.has(owner)) return undefined;
    if (owner !== home && !modules.get(owner)?.exports.includes(name))
      throw new Error(`${module.file}: ${owner}.erl does not export ${name}`);
    calls.add(`${owner}:${name}`);
    return variableOf(`${owner}:${name}`);
  };
  /** The interpreter knows no imports. @param {string} call @param {string | undefined} from @param {string} name */
  const qualified = (call, from, name) =>
    from === undefined && module.imports.has(name)
      ? call.replace(/^(fun )?/, `$1${module.imports.get(name)}:`)
      : call;
  // Only the head of a clause is a name with arguments that follows `;`.
  const HEAD = new RegExp(`(^|; ?)${own} ?\\(`, 'g');
  const CALL = /(?<![\w@:#])(?:fun (?:(\w+):)?(\w+)\/\d+|(?:(\w+):)?(\w+)(?= ?\())/g;
  /** @type {string[]} */
  const literals = [];
  const code = tokens
    .map((token) => (/^["'$]/.test(token) ? `"${literals.push(token) - 1}"` : token))
    .join('')
    .replace(HEAD, '$1?(')
    .replace(CALL, (all, a, b, c, d) => variableFor(a ?? c, b ?? d) ?? qualified(all, a ?? c, b ?? d));
  // A named `fun` costs the interpreter more.
  const clauses = code.replaceAll('?', calls.delete(id) ? variableOf(id) : '');
  const text = clauses.replace(/"(\d+)"/g, (_, at) => literals[at] ?? '');
  return { definition: `${variableOf(id)} = fun ${text} end`, calls: [...calls] };
}

/** @param {string} id */
const variableOf = (id) => id.charAt(0).toUpperCase() + id.slice(1).replace(':', '@');
