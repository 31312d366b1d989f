// The callback of `withResult` and an async task function need a host, so they cannot be called before the run.
// Their source code shows whether they may depend on running in one process.

import { readFileSync } from 'node:fs';
import { relative } from 'node:path';
import { packageRoot } from '../../../../util/package.ts';
import type { CodeTraits } from '../../protocol.ts';
import { child, descendants, isFunction, Sources, type Syntax, scopesOf, targetsOf } from './syntax.ts';

const MUTATING_METHOD = /^(?:push|pop|shift|unshift|splice|set|add|delete|clear)$/;
const WORKER_FEATURE = /^(?:oneAtATime|fetchFile|writeFile|writeFileSync)$/;
/** Projects without these words are not parsed. */
const KEYWORDS = /withResult|query|async/;

/** Analyzes the code files among these paths, except the files of ts-play itself. */
export function traitsOf(paths: readonly string[]): CodeTraits {
  const isOwn = (path: string) => /^(?:lib|roles|dist)\//.test(relative(packageRoot, path));
  const files = paths.filter((path) => !isOwn(path) && /\.[cm]?[jt]sx?$/.test(path));
  if (!files.some((file) => KEYWORDS.test(readFileSync(file, 'utf8')))) return {};
  const sources = new Sources(files);
  const callbacks = sources.nodes.flatMap((node) =>
    sources.nameOf(child(node, 'callee')) === 'withResult' ? argumentsOf(node).slice(1) : [],
  );
  const awaiting = sources.nodes.flatMap((node) => {
    const isQuery = sources.nameOf(child(node, 'callee')) === 'query';
    if (!isQuery && node.type !== 'AwaitExpression') return [];
    return scopesOf(node).find(isQuery ? isFunction : isTaskFunction) ?? [];
  });
  const roots = new Set([...callbacks, ...awaiting]);
  const code = reachableFrom(roots, sources);
  const write = code.flatMap(writtenBy).find((each) => isShared(each, roots, sources));
  const feature = code.find((node) => needsWorker(node, sources));
  return {
    hasCallbacks: callbacks.length > 0,
    sharedWrite: write && `${write.target.place} modifies a variable that other hosts may read`,
    workerFeature: feature && `${feature.place} uses ${feature.text}`,
  };
}

function argumentsOf({ children }: Syntax): readonly Syntax[] {
  return children.filter(({ key }) => key === 'arguments');
}

function propertyName(node: Syntax): string {
  return child(node.key === 'value' ? node.parent : node, 'key')?.text ?? '';
}

/** Whether the function is called separately for each host. */
function isTaskFunction(node: Syntax): boolean {
  return /^(?:tasks|preTasks|undo)$/.test(propertyName(node));
}

/** All nodes of the roots and of the declarations that they use. */
function reachableFrom(roots: ReadonlySet<Syntax>, sources: Sources): readonly Syntax[] {
  const units = new Set(roots);
  for (const unit of units)
    for (const node of descendants(unit)) {
      if (node.type !== 'Identifier' || node.key === 'property' || node.key === 'key') continue;
      for (const { declaration, isParameter, scope } of sources.bindingsOf(node)) {
        const isCalled = roots.has(node) || (node.key === 'callee' && node.text !== 'query');
        // A function that was passed to a wrapper of `withResult` can be any function of the project.
        if (isParameter && isCalled && scopesOf(unit).includes(scope)) return sources.nodes;
        units.add(declaration);
      }
    }
  return [...units].flatMap(descendants);
}

interface Write {
  readonly target: Syntax;
  /** Whether the content of an object changes, instead of the variable. */
  readonly isInPlace: boolean;
}

function writtenBy(node: Syntax): readonly Write[] {
  if (
    /^(?:Assignment|Update)Expression$/.test(node.type) ||
    (node.type === 'UnaryExpression' && node.text === 'delete')
  )
    return targetsOf(child(node, 'left') ?? child(node, 'argument')).map((target) => ({
      target,
      isInPlace: target.type !== 'Identifier',
    }));
  const callee = child(node, 'callee');
  const method = child(callee, 'property')?.text ?? '';
  const target =
    method === 'assign' ? argumentsOf(node)[0] : MUTATING_METHOD.test(method) && child(callee, 'object');
  return target ? [{ target, isInPlace: true }] : [];
}

/** The start of a chain of properties, such as `a` in `a.b.get(c).d`. */
function baseOf(node: Syntax): Syntax {
  const callee = child(node, 'callee');
  const inner = child(child(callee, 'property')?.text === 'get' ? callee : node, 'object');
  return inner ? baseOf(inner) : node;
}

/** Whether the written variable may outlive the task list of one host. */
function isShared({ target, isInPlace }: Write, roots: ReadonlySet<Syntax>, sources: Sources): boolean {
  const base = baseOf(target);
  const scopes = scopesOf(base);
  if (base.type === 'ThisExpression') return !scopes.some((each) => propertyName(each) === 'constructor');
  if (base.type !== 'Identifier') return false;
  const [binding] = sources.bindingsOf(base);
  if (!binding?.scope.parent) return true;
  const { scope, declaration, isParameter } = binding;
  const initial = child(declaration, 'init');
  const isAlias = isParameter || (initial !== undefined && baseOf(initial).type === 'Identifier');
  if (isInPlace && isAlias) return sources.nameOf(child(scope.parent, 'callee')) !== 'reduce';
  if (roots.has(scope) || isTaskFunction(scope)) return false;
  return scopes.slice(0, scopes.indexOf(scope)).some((each) => roots.has(each) || each.key !== 'arguments');
}

function needsWorker(node: Syntax, sources: Sources): boolean {
  if (node.type === 'Identifier') return WORKER_FEATURE.test(sources.nameOf(node));
  return node.text === 'localhost' && ['', 'on'].includes(propertyName(node));
}
