// JavaScript counts every text as true, also the text `false`, and no getter can see that a value is tested. So the source of a read must show that it uses a text.

import type { InventoryHost } from '../../inventory/inventory.ts';
import { type CodeRead, type FalseText, falseTextsIn } from '../../inventory/vars/code-reads.ts';
import type { ExtraVars } from '../../inventory/vars/extra-vars.ts';
import { writtenVar } from '../../inventory/vars/templates.ts';
import { filePlace } from '../../util/errors.ts';
import { sourceOf } from '../../util/files/source-of.ts';
import { syntaxOf } from './variable-names.ts';

type Use = readonly [before: string, after: string];

const TRUE_WORD = /^(?:true|yes|on)$/i;
const OWNER = String.raw`(?:\b\w+\??\.)*`;
const COMPUTED = String.raw`(?:\?\.)?\[[^\]]+\]`;

/** Code before and after a value that uses it as a text, or only gives it another name. */
const TEXT_USES: readonly (readonly [before: RegExp, after: RegExp])[] = [
  [/$/, /^(?:[!=]==? ?(?:['"`]|true\b|undefined\b|null\b)|\??\.\w|\+)/],
  [/\$\{$/, /^\}/],
  [/(?:\btypeof|\+|['"] ?[!=]==?)$/, /^/],
  [/\b(?:String|switch|includes|has|test|parse|debug|log) ?\($/, /^\)/],
  [/(?:[{,] ?(?!when\b)\w+ ?:|\b(?:const|let) \w+(?: ?: ?\w+)? ?=)$/, /^(?:[,;}]|\w|$)/],
];
/** Code that tests a value for truth. */
const TRUTH_USES: typeof TEXT_USES = [
  [/$/, /^(?:&&|\|\||\?(?![?.:])|[!=]==? ?false\b)/],
  [/(?:!|\b(?:Boolean|if) ?\(|&&|\|\||\bwhen ?:[^;]*=>)$/, /^(?:[),;}\]]|$)/],
];

/** Code that compares a value with `true`, and code that shows that it expects a text too. */
const TRUE_COMPARISONS: typeof TEXT_USES = [
  [/$/, /^[!=]==? ?true\b/],
  [/\btrue ?[!=]==?$/, /^/],
];
const TEXT_TESTS: typeof TEXT_USES = [
  [/$/, /^[!=]==? ?['"`]/],
  [/(?:\btypeof|['"] ?[!=]==?|\b(?:includes|has|test) ?\(|\? ?(?:'[^']*'|"[^"]*") ?:)$/, /^(?![!=]=)/],
  [/\bString\($/, /^\) ?(?:[!=]=|\.)/],
];

/** A name in a destructuring pattern or as a key, or the name of a function. */
const BINDINGS: typeof TEXT_USES = [
  [/[{,]$/, /^(?:[,}:]|=(?!=))/],
  [/$/, /^\(/],
];

/** The false texts of the hosts that the code names and may test. It finds them also in code that only the run calls. */
export function namedFalseTexts(hosts: readonly InventoryHost[], code: () => string): readonly FalseText[] {
  const texts = writtenTexts(hosts).flatMap(([name, text]) => falseTextsIn(name, text));
  return [...new Map(texts.map((text) => [text.path.join(), text])).values()].filter(({ path }) =>
    mayTestTruth(code(), code(), String.raw`\w*[vV]ars`, path.join()),
  );
}

/** The texts of the hosts that mean true, and that the code compares only with the boolean. */
export function comparedTrueTexts(hosts: readonly InventoryHost[], code: () => string): readonly FalseText[] {
  const words = writtenTexts(hosts).filter(([, text]) => TRUE_WORD.test(text));
  return [...new Map(words)].flatMap(([key, word]) => {
    const name = RegExp.escape(key);
    const read = String.raw`${OWNER}\w*[vV]ars\??\.${name}\b`;
    const pattern = String.raw`\{[^{}]*\b${name}\b[^{}]*\}`;
    const binding = String.raw`${pattern} ?= ?${OWNER}vars\b(?!\.)|\bvars ?: ?${pattern}|\b${name} ?= ?${read}`;
    const isBound = new RegExp(binding).test(code());
    const uses = usesOf(code(), isBound ? String.raw`(?:${read}|(?<![\w.])${name}\b)` : read);
    const has = (kind: typeof TEXT_USES) => uses.some((use) => isUse(kind, use));
    return has(TRUE_COMPARISONS) && !has(TEXT_TESTS) ? { path: [key], word } : [];
  });
}

/** The variables of the hosts that are written as strings. */
function writtenTexts(hosts: readonly InventoryHost[]): readonly (readonly [name: string, text: string])[] {
  return hosts.flatMap(({ vars }) =>
    Object.keys(vars).flatMap((name) => {
      const { value } = writtenVar(vars, name);
      return typeof value === 'string' ? [[name, value] as const] : [];
    }),
  );
}

/** The line of a read, without comments and the content of strings. */
function lineOf({ file, line }: CodeRead): string {
  return syntaxOf(sourceOf(file)).split('\n')[line - 1] ?? '';
}

/** Whether a read only copies the variables. A spread that begins an object has the line of the code before it. */
export function isCopy(read: CodeRead): boolean {
  const line = lineOf(read);
  if (/\w(?:\?\.)?\[|\b(?:entries|values)\(/.test(line)) return false;
  if (/\.\.\.[\w.]+ *(?:[,}]|$)|\b(?:structuredClone|assign)\(/.test(line)) return true;
  const following = syntaxOf(sourceOf(read.file))
    .split('\n')
    .slice(read.line - 1)
    .join('\n');
  return /^[^;]{0,300}?\{\s*\.\.\./.test(following);
}

/** The false texts of a read that its source does not show to be used as texts. @param code all that is known of the program */
export function testedFalseTexts(read: CodeRead, code: () => string): readonly FalseText[] {
  return read.texts.filter(({ path }) => {
    const [key = '', parent] = path.toReversed();
    const name = RegExp.escape(key);
    const own = syntaxOf(sourceOf(read.file)).replaceAll(/\s+/g, ' ');
    if (parent !== undefined) {
      const owner = RegExp.escape(parent);
      const isTested = usesOf(code(), OWNER + owner + COMPUTED).some((use) => isUse(TRUTH_USES, use));
      return isTested || mayTestTruth(own, code(), owner, key);
    }
    if (mayTestTruth(own, code(), String.raw`\w+`, key)) return true;
    const line = lineOf(read);
    if (new RegExp(String.raw`\.${name}\b`).test(line)) return false;
    if (new RegExp(String.raw`\b${name}\b`).test(line))
      return usesOf(own, String.raw`(?<![\w.])${name}\b`).some(
        (use) => !isUse([...TEXT_USES, ...BINDINGS], use),
      );
    const computed = usesOf(line, String.raw`${OWNER}\b\w+${COMPUTED}`);
    if (computed.length > 0) return !computed.every((use) => isUse(TEXT_USES, use));
    return !isCopy(read) && !/\b(?:stringify|keys)\(/.test(line);
  });
}

export function describeFalseText(
  { path, word }: FalseText,
  hosts: readonly InventoryHost[],
  extra: ExtraVars,
): string {
  const [name = ''] = path;
  const owners = hosts.filter(({ vars }) => Object.hasOwn(vars, name));
  const host = owners.find(({ vars }) => writtenVar(vars, name).value === word) ?? owners[0];
  const isTrue = TRUE_WORD.test(word);
  const repair =
    host && writtenVar(host.vars, name).template
      ? `end its template with | bool, or write ${isTrue} without quotes`
      : Object.hasOwn(extra.vars, name) && path.length === 1
        ? `give it a boolean default in the inventory, or write -e '{"${name}": ${isTrue}}'`
        : `write ${isTrue ? 'True' : 'False'} in an INI file, or ${isTrue} without quotes in YAML`;
  const place = host ? ` (${filePlace(host.place(name))})` : '';
  return `${path.join('.')}${place} is the text "${word}", which ${isTrue ? 'is not equal to true' : 'counts as true in a condition'}: ${repair}; to use the text, write String(vars.${path.join('.')})`;
}

/** Whether `own` uses `owner.key` as anything but a text, or `code` tests that key or an alias of it. */
function mayTestTruth(own: string, code: string, owner: string, key: string): boolean {
  const name = RegExp.escape(key);
  const read = String.raw`${OWNER}${owner}\??\.${name}\b`;
  const renaming = String.raw`(\w+) ?[:=] ?(?:String\()?${read}|[{,] ?${name} ?: ?(?!(?:true|false|\d+)\b)(\w+) ?[,}=]`;
  const aliases = [...code.matchAll(new RegExp(renaming, 'g'))].map(([, one, other]) => one ?? other);
  const named = String.raw`${OWNER}\b(?:${[name, ...aliases].join('|')})\b`;
  const constants = new RegExp(
    String.raw`(?<![\w.])(?:${constantOwners(code, name).join('|') || '(?!)'})\.${name}\b`,
    'g',
  );
  return (
    usesOf(own.replaceAll(constants, '0'), read).some((use) => !isUse(TEXT_USES, use)) ||
    (!/^\d/.test(key) && usesOf(code.replaceAll(constants, '0'), named).some((use) => isUse(TRUTH_USES, use)))
  );
}

/** The objects that have a literal under this key, and that the code neither changes nor passes on. */
function constantOwners(code: string, name: string): readonly string[] {
  const literal = new RegExp(String.raw`[{,] ?${name} ?: ?(?:true|false|\d+|'[^']*'|"[^"]*") ?[,}]`);
  return [...code.matchAll(/\bconst (\w+)(?: ?: ?\w+)? ?= ?(\{(?:[^{}]|\{[^{}]*\})*\})/g)].flatMap(
    ([, owner = '', body = '']) => {
      if (!literal.test(body) || body.includes('...')) return [];
      const others = new RegExp(
        String.raw`(?<!\w|\w\.)${owner}\b(?!\.)|\b${owner}\.${name} ?[?|&]*=(?!=)`,
        'g',
      );
      return code.replaceAll(/\bimport ?\{[^}]*\}/g, '').match(others)?.length === 1 ? owner : [];
    },
  );
}

function isUse(uses: typeof TEXT_USES, [before, after]: Use): boolean {
  return uses.some((use) => use[0].test(before) && use[1].test(after));
}

/** The code before and after each match, without a cast, a default and parentheses around the value. */
function usesOf(code: string, pattern: string): readonly Use[] {
  const value = String.raw`${pattern}(?:!(?!=))?(?: as \w+)?(?: ?\?\? ?(?:'[^']*'|"[^"]*"|[\w.]+))?`;
  return [
    ...code.matchAll(new RegExp(String.raw`(?<![\w)]|\b(?:if|switch) )\(${value}\)|${value}`, 'g')),
  ].map(({ 0: { length }, index }) => [
    code.slice(Math.max(0, index - 60), index).trimEnd(),
    code.slice(index + length, index + length + 20).trimStart(),
  ]);
}
