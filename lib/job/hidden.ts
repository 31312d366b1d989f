import { loadedOrigin } from '../inventory/vars/decrypted-strings.ts';
import type { ExtraVars } from '../inventory/vars/extra-vars.ts';
import { isTemplate, withoutTemplates } from '../inventory/vars/templates.ts';
import type { ParametricPlaybook, Playbook } from '../model/play.ts';
import type { RunRequest } from '../model/results/run-request.ts';
import { type Match, matchedText, surroundingName } from '../util/secrets/names.ts';
import { isPlainWord, SECRET_NAME } from '../util/secrets/origin.ts';
import { Redactor, runRedactor } from '../util/secrets/redact.ts';
import { Secret, secretsIn } from '../util/secrets/secret.ts';

/** Returns a function that replaces the secrets that a run's variables have in plain text. Call it when the run knows its own. */
export function hider(
  playbook: Playbook | ParametricPlaybook,
  { vars, definitions }: ExtraVars,
): (text: string) => string {
  const params = 'make' in playbook ? playbook.params.properties : {};
  const isSecret = (name: string) => {
    const schema = Object.hasOwn(params, name) ? params[name] : undefined;
    return (
      SECRET_NAME.test(name) || (schema !== undefined && 'format' in schema && schema.format === 'secret')
    );
  };
  const redactor = new Redactor();
  // Also the values that a later one overrides.
  const given = [...(definitions ?? [])].map(([name, all]) => ({
    [name]: all.map(({ value }) => value).filter((value) => typeof value === 'string' && !isTemplate(value)),
  }));
  const all = [withoutTemplates(vars), given];
  const declared = textsOf(all, isSecret, false);
  const values = textsOf(all, isSecret, true);
  for (const value of [...declared, ...credentialsFor(values)]) redactor.learn(value);
  const names = new Set(keysOf(all));
  return (text) => redactor.clean(text, undefined, (match) => isName(match, names, values));
}

/**
 * The secrets of the run that the given values must not reveal. A text of several lines counts only as a whole: most such
 * texts are configuration files, which also have lines such as `version=1.4.2`.
 */
function credentialsFor(values: readonly string[]): readonly string[] {
  const isWhole = (text: string) => !text.includes('\n') || values.some((value) => value.includes(text));
  return runRedactor()
    .values()
    .filter((secret) => {
      const origin = loadedOrigin(secret);
      return origin ? origin.isCredential && !isCoincidence(secret, values) : isWhole(secret.trim());
    });
}

/** Whether a match begins in the name of an option, or in the name of a variable that is being set. */
function isName(match: Match, variables: ReadonlySet<string>, values: readonly string[]): boolean {
  const name = surroundingName({ ...match, end: match.start });
  const word = matchedText(name);
  if (name.start === 0 && /^--[a-z-]+$/.test(word)) return match.end <= name.end;
  if (match.end > name.end && values.some((value) => value.includes(matchedText(match)))) return false;
  return variables.has(word.replace(/^-e/, '')) && /^["']?\s*[=:]/.test(name.text.slice(name.end));
}

/** Whether an encrypted word occurs only in simple values, as the password `postgres` does in `engine=postgres`. */
function isCoincidence(secret: string, values: readonly string[]): boolean {
  const containing = values.filter((value) => value.includes(secret));
  return (
    isPlainWord(secret) && containing.length > 0 && containing.every((value) => /^[\w/][\w./-]*$/.test(value))
  );
}

function keysOf(value: unknown): readonly string[] {
  if (typeof value !== 'object' || value === null) return [];
  return [...(Array.isArray(value) ? [] : Object.keys(value)), ...Object.values(value).flatMap(keysOf)];
}

/** The command line as it is stored. `resume` repeats it, so the paths and names that the stored request shows are not masked. */
export function storedArgs(
  args: readonly string[],
  request: RunRequest,
  hide: (text: string) => string,
): readonly string[] {
  const { vars: _, ...stored } = storedRequest(request, hide);
  const shown = new Set(Object.values(stored).flatMap((value) => [String(value), value].flat()));
  return args.map((arg) => (shown.has(arg.replace(/^(?:--[\w-]+=|-\w)/, '')) ? arg : hide(arg)));
}

/** The request as it is stored or sent. */
export function storedRequest(request: RunRequest, hide: (text: string) => string): RunRequest {
  const { extraVars, vars } = request;
  let redacted = request.redacted || secretsIn(vars).length > 0;
  const files = new Set<unknown>(extraVars?.filter((each) => each.startsWith('@')));
  const hidden = JSON.stringify({ extraVars, vars }, (_, value: unknown) => {
    if (files.has(value)) return value;
    if ((typeof value !== 'string' && typeof value !== 'number') || hide(String(value)) === String(value))
      return value;
    redacted = true;
    return hide(String(value));
  });
  return { version: 1, ...request, ...JSON.parse(hidden), ...(redacted && { redacted }) };
}

/** Whether a value of a stored request has no secrets any more. One that was decrypted now is complete. */
export function isHidden(value: unknown): boolean {
  if (typeof value === 'string') return value.includes('***');
  return typeof value === 'object' && value !== null && !(value instanceof Secret)
    ? Object.values(value).some(isHidden)
    : false;
}

/** All texts at any depth of a value whose name is secret. */
function textsOf(value: unknown, isSecret: (name: string) => boolean, hidden: boolean): readonly string[] {
  if (typeof value === 'object' && value !== null) {
    return Object.entries(value).flatMap(([name, item]) => textsOf(item, isSecret, hidden || isSecret(name)));
  }
  return hidden && (typeof value === 'string' || typeof value === 'number') ? [String(value)] : [];
}
