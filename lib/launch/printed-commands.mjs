// @ts-check
// Messages name commands as `ts-play undo`. The bundles begin them with what the user has to type, such as `npx ts-play`.
// Only ts-play's own literals are rewritten, so the text of users and hosts never changes.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseSync, Visitor } from 'oxc-parser';

/** lib/launch/start.mjs sets it. In a program that uses the library, the commands stay as they are written. */
const INVOCATION = '(process[Symbol.for("ts-play.invocation")] ?? "ts-play")';

/**
 * A command is `ts-play` before a subcommand, a playbook, an option, a placeholder or a value. Scripts, commands in
 * backquotes and literals after the comment `verbatim` stay as they are.
 * @param {string} code @param {readonly string[]} subcommands @returns {string}
 */
export function withInvocation(code, subcommands) {
  const argument = String.raw`(?:${subcommands.join('|')})(?![\w-])|[\w-]+\.(?:ts|yml)\b|-|[A-Z]{2}|\$\{`;
  const command = new RegExp(String.raw`(?<=^.|[\s(]|\\n)(?<!npx |-- )ts-play(?= (?:${argument}))`, 'g');
  /** @type {Set<unknown>} */
  const scripts = new Set();
  /** @type {[number, number, (text: string) => string][]} */
  const edits = [];
  const isVerbatim = (/** @type {number} */ start) => code.endsWith('/* verbatim */ ', start);
  new Visitor({
    TaggedTemplateExpression: ({ quasi }) => void scripts.add(quasi),
    TemplateLiteral(node) {
      if (scripts.has(node) || isVerbatim(node.start)) return;
      // With the delimiters around each part.
      for (const { start, end, tail } of node.quasis)
        edits.push([start - 1, tail ? end : end + 2, (text) => text.replace(command, `\${${INVOCATION}}`)]);
    },
    Literal({ start, end, value }) {
      if (typeof value !== 'string' || isVerbatim(start) || code.slice(start, end).search(command) < 0)
        return;
      edits.push([start, end, (text) => `(${text.replace(command, `${text[0]}+${INVOCATION}+${text[0]}`)})`]);
    },
  }).visit(parseSync('module.js', code).program);
  return edits
    .sort(([a], [b]) => b - a)
    .reduce(
      (all, [start, end, edit]) => all.slice(0, start) + edit(all.slice(start, end)) + all.slice(end),
      code,
    );
}

/** @param {string} root @returns {import('esbuild').Plugin} */
export function printedCommands(root) {
  const table = readFileSync(join(root, 'lib/cli/commands.ts'), 'utf8');
  const subcommands = ['help', ...(table.match(/(?<=^ +name: ')[\w-]+/gm) ?? [])];
  return {
    name: 'printed-commands',
    setup: ({ onLoad }) =>
      onLoad({ filter: /\/dist\/(lib|roles)\/.*\.js$/ }, ({ path }) => {
        const code = readFileSync(path, 'utf8');
        return code.includes('ts-play ') ? { contents: withInvocation(code, subcommands) } : undefined;
      }),
  };
}
