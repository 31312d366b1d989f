import { readFileSync } from 'node:fs';
import { filePlace } from '../../util/errors.ts';
import { shownPath } from '../../util/files/source-places.ts';
import { type Literal, positionOf, scan } from '../../util/text/literals.ts';
import { isQuantityName } from '../../util/text/quantity.ts';

/** A backslash that a string drops, before a character that it has a meaning for in a pattern. */
const LOST = /(?<!\\)(?:\\\\)*(\\[sSdDwW.()[\]*+?|^])/;
/** A number that looks like a version, and loses its last zero in a string. */
const VERSION = /(?<=[:=] ?)[1-9]\d*\.\d+0(?=\s*[,;}])|(?<=(?:version|release|ref) ?[:=] ?)\d+\.\d*0\b/gi;
const HOLE = /(?<!\\)\$\{([A-Za-z_]\w*)(?:[.[][^}]*)?\}/g;

/** The texts in the user's code that are valid, but not what they look like. */
export function textMistakes(files: readonly string[]): readonly string[] {
  return files
    .filter((file) => /\.[cm]?[jt]s$/.test(file))
    .flatMap((file) => {
      const source = readFileSync(file, 'utf8');
      if (!source.includes('\\') && !source.includes('\x24{') && source.search(VERSION) < 0) return [];
      const { code, literals } = scan(source);
      return literals
        .flatMap((literal) => [lostBackslash(literal), holeInString(literal, code), uncalled(literal, code)])
        .concat([...code.matchAll(VERSION)].map(lostZero))
        .filter((mistake) => mistake !== undefined)
        .map(([at, text]) => `${filePlace({ file: shownPath(file), ...positionOf(source, at) })}: ${text}`);
    });
}

type Mistake = readonly [at: number, text: string] | undefined;

function lostZero({ 0: text, index, input }: RegExpExecArray): Mistake {
  if (isQuantityName(/\w*\W*$/.exec(input.slice(Math.max(0, index - 60), index))?.[0] ?? ''))
    return undefined;
  return [
    index,
    `the number ${text} becomes ${Number(text)} in a string: write '${text}' for a version, or ${Number(text)} for a number`,
  ];
}

function lostBackslash({ at, raw, kind }: Literal): Mistake {
  const found = kind === 'tagged' ? null : LOST.exec(raw);
  if (found?.[1] === undefined) return undefined;
  const [, pair] = found;
  return [
    at + found.index,
    `in a string, ${pair} is read as "${pair[1]}": write \\${pair}, or a pattern between slashes, as in /a${pair}/`,
  ];
}

/** A shell has such holes, too, so the name must be one of the code. */
function holeInString({ at, raw, kind }: Literal, code: string): Mistake {
  if (kind !== 'string') return undefined;
  const isDeclared = (name: string) =>
    new RegExp(
      `\\b(?:const|let|var)\\s+(?:[{[][^=;]*)?\\b${name}\\b(?!\\s*:[^=;]*\\})|[({,]\\s*${name}\\b[^()]*\\)\\s*(?::[^=]*)?=>|\\b${name}\\s*=>`,
    ).test(code);
  const found = [...raw.matchAll(HOLE)].find(([, name = '']) => isDeclared(name));
  if (found === undefined) return undefined;
  const [hole] = found;
  return [
    at + found.index,
    `${hole} is not interpolated in quotes: put the string in backticks; to keep it literal, write \`\\${hole}\``,
  ];
}

function uncalled({ at, raw, kind }: Literal, code: string): Mistake {
  const end = at + raw.length;
  const name = kind === 'template' ? /^\$\{(\w+)\}/.exec(code.slice(end, end + 80))?.[1] : undefined;
  if (name === undefined) return undefined;
  const isFunction = new RegExp(
    `\\bfunction ${name}\\(|\\bconst ${name} = (?:async )?\\([^()]*\\)\\s*(?::[^=]*)?=>`,
  ).test(code);
  // Another variable may have the same name.
  const isOnly =
    !new RegExp(`(?<!\\$)[({,]\\s*${name}\\s*[,:)}=]`).test(code) && code.split(`const ${name} `).length <= 2;
  return isFunction && isOnly
    ? [
        end,
        `${name} is a function, so its source code is inserted into the string: call it, as in \${${name}()}`,
      ]
    : undefined;
}
