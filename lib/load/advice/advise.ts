import type { Advice } from './advice.ts';
import { NAME_RULES } from './names.ts';
import type { Site } from './site.ts';
import { VALUE_RULES } from './values.ts';

const MISMATCH =
  /^\s*(?:Argument of t|T)ype '(.*)' is not assignable to (?:parameter of )?type '(.*?)'\.(?: Did.*)?$/gm;

/** What to write, for an error of the compiler that is a known mistake. @param said its text and its reasons, one a line */
export function advise(said: string, site: Site): Advice | undefined {
  const [, given = '', wanted = ''] = [...said.matchAll(MISMATCH)].at(-1) ?? [];
  for (const rule of [...NAME_RULES, ...VALUE_RULES]) {
    const advice = rule({ ...site, said, given, wanted });
    if (advice) return advice;
  }
  return undefined;
}
