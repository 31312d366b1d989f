// JavaScript counts every text as true, also the text `false`, and no getter can see that a value is tested. So the source decides.
import type { Doubt, InventoryHost } from '../../../inventory/inventory.ts';
import type { ExtraVars } from '../../../inventory/vars/extra-vars.ts';
import { writtenVar } from '../../../inventory/vars/templates.ts';
import { FALSE_WORD, falseTexts } from '../../../template/false-text.ts';
import { filePlace } from '../../../util/errors.ts';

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

/**
 * The variables whose text means false, and which the code may test for truth.
 * @param declared the variables that a schema converts or declares as texts
 * @param code without comments and the content of strings
 */
export function falseTextDoubts(
  hosts: readonly InventoryHost[],
  extra: ExtraVars,
  declared: ReadonlySet<string>,
  code: () => string,
): readonly Doubt[] {
  const { untyped } = falseTexts();
  const found = new Map<string, { readonly word: string; readonly host: InventoryHost }>();
  for (const host of hosts)
    for (const name of Object.keys(host.vars)) {
      const { value: word } = writtenVar(host.vars, name);
      if (typeof word !== 'string' || !FALSE_WORD.test(word) || declared.has(name)) continue;
      if (/^\w+$/.test(name) && (untyped?.has(name) || /^f/i.test(word))) found.set(name, { word, host });
    }
  return [...found].flatMap(([name, { word, host }]) => {
    if (!mayTestTruth(code(), name)) return [];
    const repair = Object.hasOwn(extra.vars, name)
      ? `give it a boolean default in the inventory, or write -e '{"${name}": false}'`
      : 'write False in an INI file, or false without quotes in YAML';
    const text = `${name} (${filePlace(host.place(name))}) is the text "${word}", which counts as true in a condition: ${repair}; to use the text, write String(vars.${name})`;
    return { text, code: 'variable-value' as const };
  });
}

function mayTestTruth(code: string, name: string): boolean {
  const read = String.raw`(?:\b\w+\??\.)*\w*[vV]ars\??\.${name}\b`;
  const renaming = String.raw`(\w+) ?[:=] ?(?:String\()?${read}|[{,] ?${name} ?: ?(\w+) ?[,}=]`;
  const aliases = [...code.matchAll(new RegExp(renaming, 'g'))].map(([, one, other]) => one ?? other);
  const named = String.raw`(?:\b\w+\??\.)*\b(?:${[name, ...aliases].join('|')})\b`;
  const isUsed = (uses: typeof TEXT_USES, [before, after]: readonly [string, string]) =>
    uses.some((use) => use[0].test(before) && use[1].test(after));
  return (
    usesOf(code, read).some((use) => !isUsed(TEXT_USES, use)) ||
    usesOf(code, named).some((use) => isUsed(TRUTH_USES, use))
  );
}

/** The code before and after each match, without a cast, a default and parentheses around the value. */
function usesOf(code: string, pattern: string): readonly (readonly [before: string, after: string])[] {
  const value = String.raw`${pattern}(?:!(?!=))?(?: as \w+)?(?: ?\?\? ?(?:'[^']*'|"[^"]*"|[\w.]+))?`;
  return [
    ...code.matchAll(new RegExp(String.raw`(?<![\w)]|\b(?:if|switch) )\(${value}\)|${value}`, 'g')),
  ].map(({ 0: { length }, index }) => [
    code.slice(Math.max(0, index - 60), index).trimEnd(),
    code.slice(index + length, index + length + 20).trimStart(),
  ]);
}
