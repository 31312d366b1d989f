import type { InventoryHost } from '../../inventory/inventory.ts';
import { writtenVar } from '../../inventory/vars/templates.ts';
import { notified } from '../../model/handler.ts';
import type { Task } from '../../model/task.ts';
import { filePlace, inputError, type PlayError } from '../../util/errors.ts';
import { sourceOf } from '../../util/files/source-of.ts';
import { runSources } from '../../util/run-sources.ts';
import { allConversions, type Conversion, currentConversions, MASK } from '../../util/secrets/conversions.ts';
import { callerFile } from '../../util/stack.ts';
import { nestedStrings } from '../../validation/mistakes/nested-values.ts';
import { oddTextsOf, ownFiles, printedAsterisks } from '../../validation/mistakes/odd-texts.ts';
import { isPlainObject, MISTAKE } from '../../validation/mistakes/unknown-keys.ts';
import { hasMask, writtenAsterisks } from './asterisks.ts';
import { READS } from './odd-texts.ts';

const ADVICE =
  // biome-ignore lint/suspicious/noTemplateCurlyInString: code that the user is to write
  "write secret`key=${password}` for a string, secretJoin(lines, '\\n') instead of join, and secretJson({ password }), secretYaml(…) or secretEnv(…) for a file";
/** Code or Jinja that can make any number of asterisks: `'*'.repeat(60)`, `padEnd(60, '*')`, `'*' * 60`. */
const REPEATS = /['"`]\*+['"`]\s*[.)*]/;
const ASTERISKS = /\*{3}/;
const ENCODES = /\b(?:btoa|Buffer\.from|TextEncoder|\w*(?:[hH]ash|Hmac|crypt|pbkdf2|md5|sha\d+)\w*)\(/;
const SHOWS = /\bconsole\.|\b(?:debug|warn|report|Error)\(|\btitle:/;

/** The error for the first task of a host that contains the mask of a secret. */
export function findMaskedSecret(tasks: readonly Task[], host: InventoryHost): PlayError | undefined {
  const conversions = allConversions();
  if (conversions.length === 0) return undefined;
  const current = currentConversions();
  const task = tasks.find((each) => containsMask(each, host, conversions));
  if (!task) return tasks.some(({ say }) => say === undefined) ? encodedMask(current, host) : undefined;
  const places = (current.length > 0 ? current : conversions).map(({ place }) => place);
  return inputError(`the task would write ${MASK} instead of a secret`, {
    where: { host: host.name, task: task.title, ...places.at(-1) },
    why: `a secret becomes ${MASK} in an ordinary string, as in ${places.map((place) => filePlace(place)).join(' and ')}`,
    next: ADVICE,
    cause: MISTAKE,
  });
}

/** No search finds a mask that was encoded or hashed. So code that encodes may convert a secret only to show it. */
function encodedMask(conversions: readonly Conversion[], host: InventoryHost): PlayError | undefined {
  const found = conversions.find(({ place: { file, line }, isOutsideRun }) => {
    const source = sourceOf(file);
    const code = source.split('\n')[line - 1] ?? '';
    return (
      (!isOutsideRun || ownFiles.has(file)) &&
      (ENCODES.test(code) || (ENCODES.test(source) && !SHOWS.test(code)))
    );
  });
  return (
    found &&
    inputError(`the code would encode ${MASK} instead of a secret`, {
      where: { host: host.name, ...found.place },
      why: `a secret becomes ${MASK} in an ordinary string`,
      next: 'reveal it for the calculation, and protect the result: secret(encode(password.reveal()))',
      cause: MISTAKE,
    })
  );
}

function containsMask(task: Task, host: InventoryHost, conversions: readonly Conversion[]): boolean {
  const texts = nestedStrings(sentValues(task), ASTERISKS);
  if (texts.length === 0) return false;
  const odd = oddTextsOf(task);
  const caller = odd && callerFile(odd.origin);
  const files = [
    caller ?? [],
    conversions.map(({ place }) => place.file),
    ...ownFiles,
    ...runSources(),
  ].flat();
  const values = Object.keys(host.vars).map((name) => writtenVar(host.vars, name).value);
  const written = [
    ...[...new Set(files)].map(sourceOf),
    ...nestedStrings(values, ASTERISKS),
    ...printedAsterisks(),
  ];
  const canMakeBanner = written.some((text) => REPEATS.test(text) || READS.test(text));
  const maxMasks = canMakeBanner ? 1 : conversions.reduce((sum, { count }) => sum + count, 0);
  const asterisks = written.flatMap(writtenAsterisks);
  return texts.some((text) => hasMask(text, asterisks, maxMasks));
}

/** The values of a task that reach its host. Titles and messages are only shown. */
export function sentValues(task: Task): readonly unknown[] {
  if (task.say !== undefined) return [];
  const [want] = [task.given?.()].flat();
  const scripts = notified(task).map(({ script, afterUndo }) => [script, afterUndo]);
  return [
    isPlainObject(want) ? { ...want, title: undefined } : want,
    task.options.as,
    task.options.env,
    scripts,
  ];
}
