// Separates the names of settings from values that may be secret.
import { SECRET_NAME } from './origin.ts';

/** The name of a setting at the start of a line. Secrets are likely to have more digits, or the padding of base64. */
export const NAME =
  /^[\s#;-]*(?:export )?["']?(?:[A-Za-z_.-]+(?:\d[_.][A-Za-z_.]+)?["']?\s*[=:]\s*(?=[^=\s])|[A-Za-z_.-]+\s+(?=\S)|define\( ?["']\w+["'], *|\$\w+ += )/;
export const WORD = /[^\s"'=,;]+/g;
/** Switches, small numbers, sizes, durations, cron schedules, IPv4 addresses, lower-case paths, options and brackets. */
const HARMLESS =
  /^(?:yes|no|true|false|on|off|\d{1,4}(?:[kmgKMG][bB]?|ms|[shd])|(?:\d{1,5}|\*+)(?:[/-]\d\d?)*|(?:\d+\.){3}\d+(?:[:/]\d+)?|(?:\/[a-z._-]+\d?){2,}|-[A-Za-z]|--[a-z-]+|[[\]{}|>&])$/;

/** A line with `***` for each word that may be a secret. @param visible words that the diff shows anyway */
export function settingOf(line: string, visible?: ReadonlySet<string>): string {
  const name = NAME.exec(line)?.[0] ?? '';
  let isSecret = SECRET_NAME.test(name.replaceAll(/\W/g, '')) || /^\d+$/.test(line);
  const rest = line.slice(name.length).replaceAll(WORD, (word) => {
    const isShown = visible?.has(word) || (HARMLESS.test(word) && !(isSecret && /\d/.test(word)));
    isSecret ||= SECRET_NAME.test(word);
    return isShown ? word : '***';
  });
  return name + rest.replaceAll(/\*{3}(?:[\s"'=,;]+\*{3})*=*/g, '***');
}
