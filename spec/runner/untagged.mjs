// @ts-check
// A tier loads only the files that contain its tag, so one tag in a file would hide the untagged tests from the quick tier.
import { parseSync } from 'oxc-parser';
import { tagsIn } from './tiers.mjs';

const DECLARES_TESTS = /^(?:(?:describe|context|it|inEveryShell)(?:\.\w+)?$|\(.* \? (?:describe|it)\b)/;

/** The lines of the outermost suites and tests that need a tag. @param {string} source */
export function untaggedLines(source) {
  if (tagsIn(source).length === 0) return [];
  const codeOf = (/** @type {{ start: number, end: number }} */ { start, end }) => source.slice(start, end);
  /** @type {(node: import('oxc-parser').Node | null) => import('oxc-parser').Node[]} */
  const titlesIn = (node) => {
    if (typeof node !== 'object' || node === null) return [];
    // The tests of a helper function belong to the suite that calls it.
    if (node.type === 'FunctionDeclaration' || node.type === 'VariableDeclaration') return [];
    if (node.type === 'CallExpression' && DECLARES_TESTS.test(codeOf(node.callee)))
      return node.arguments.slice(0, 1);
    return Object.values(node).flatMap(titlesIn);
  };
  const titles = titlesIn(parseSync('spec.ts', source).program);
  if (titles.length === 0) return [1];
  return titles
    .filter((title) => tagsIn(codeOf(title)).length === 0)
    .map(({ start }) => source.slice(0, start).split('\n').length);
}
