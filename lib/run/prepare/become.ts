import { BECOME_METHODS, type BecomeMethod, type BecomeUser } from '../../connection/become/become-user.ts';
import { evaluateBecomeNames, NAMES } from '../../connection/known-vars.ts';
import type { Connections } from '../../connection/registry.ts';
import { VarReader } from '../../connection/var-reader.ts';
import type { InventoryHost } from '../../inventory/inventory.ts';
import type { Play } from '../../model/play.ts';
import { inputError } from '../../util/errors.ts';
import { orUndefined } from '../../util/or-undefined.ts';
import { revealValue, type Secret } from '../../util/secrets/secret.ts';
import { didYouMean } from '../../util/text/nearest.ts';
import type { RunOptions } from '../options.ts';

/** How to become another user on hosts whose inventory does not say it. */
export type BecomeDefaults = {
  readonly [K in 'become' | 'becomeMethod' | 'becomePassword']?: RunOptions[K] | undefined;
};

interface BecomeContext {
  readonly options: BecomeDefaults;
  readonly connections: Connections;
}

/**
 * The user that a host's tasks run as, and how to become that user; undefined if that is the login user.
 * As in Ansible, the inventory overrides the play, and the play overrides the command line.
 * @throws PlayError `input` for a variable that can't be used
 */
export function becomeUser(
  host: InventoryHost,
  play: boolean | string | undefined,
  { options, connections }: BecomeContext,
): BecomeUser | undefined {
  // `become: true` in a play names no user, so the user from the command line is used.
  const requested = (play === true ? options.become || play : play) ?? options.become ?? false;
  const wanted = flag(host, 'ansible_become') ?? requested !== false;
  if (!wanted) return undefined;
  const named = typeof requested === 'string' ? requested : undefined;
  const vars = new VarReader(host, {
    ansible_become_user: named,
    ansible_become_method: options.becomeMethod,
  });
  const method = becomeMethod(vars, options);
  const user = userName(vars, method) ?? named ?? 'root';
  if (user === connections.route(host).user) return undefined;
  evaluateBecomeNames(host);
  const program = vars.text(ofMethod(NAMES.becomeProgram, method));
  return { user, method, program, password: passwordFor(vars, method, options) };
}

/** Whether `-b` would let a host's tasks run as another user than now. */
export function canBecome(host: InventoryHost, play: Play['become'], run: BecomeContext): boolean {
  const isOther = (become: Play['become']) =>
    becomeUser(host, play, { ...run, options: { become } }) !== undefined;
  // Become may have a variable that can't be used, which matters only with -b.
  return orUndefined(() => !isOther(run.options.become) && isOther(true)) ?? false;
}

/** What sudo may ask a host's login user for, when a single task runs as another user. */
export function sudoPassword(
  host: InventoryHost,
  { options, connections }: BecomeContext,
): Secret | undefined {
  // root needs none, so that the variable may be unusable.
  if (connections.route(host).user === 'root') return undefined;
  const vars = new VarReader(host, { ansible_become_method: options.becomeMethod });
  return becomeMethod(vars, options) === 'sudo' ? passwordFor(vars, 'sudo', options) : undefined;
}

function becomeMethod(vars: VarReader, { becomeMethod: given }: BecomeDefaults): BecomeMethod {
  const own = vars.nameOf(NAMES.becomeMethod);
  const value = (own === undefined ? undefined : revealValue(vars.host.vars[own])) ?? given ?? 'sudo';
  const method = BECOME_METHODS.find(
    (name) => name === String(value).replace(/^(?:ansible\.(?:builtin|legacy)|community\.general)\./, ''),
  );
  if (method !== undefined) return method;
  const what = `become supports only sudo, su and doas, not ${JSON.stringify(value)}`;
  const next = didYouMean(String(value), BECOME_METHODS);
  if (own !== undefined) throw vars.wrong(own, what, next);
  throw inputError(what, { where: { file: '--become-method' }, next });
}

function userName(vars: VarReader, method: BecomeMethod): string | undefined {
  const name = vars.nameOf(ofMethod(NAMES.becomeUser, method));
  if (name === undefined) return undefined;
  const value = revealValue(vars.host.vars[name]);
  if (typeof value === 'string') return value;
  throw vars.wrong(name, `${name} must be a string, not ${JSON.stringify(value)}`);
}

function passwordFor(vars: VarReader, method: BecomeMethod, options: BecomeDefaults): Secret | undefined {
  return vars.secret(ofMethod(NAMES.becomePassword, method)) ?? options.becomePassword;
}

/** The names that count for a method: the general ones, and its own, such as `ansible_su_pass`. */
function ofMethod(names: readonly string[], method: BecomeMethod): readonly string[] {
  return names.filter((name) => name.startsWith('ansible_become_') || name.startsWith(`ansible_${method}_`));
}

/** A boolean variable. Ansible's inventories may have it as a string. */
function flag(host: InventoryHost, name: string): boolean | undefined {
  const value = revealValue(host.vars[name]);
  if (value === undefined || typeof value === 'boolean') return value;
  if (/^(yes|true|on|1)$/i.test(String(value))) return true;
  if (/^(no|false|off|0)$/i.test(String(value))) return false;
  throw inputError(`${name} must be true or false, not ${JSON.stringify(value)}`, {
    where: { host: host.name, ...host.place(name) },
    next: 'correct it, or remove it to use the default',
  });
}
