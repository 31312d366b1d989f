import { basename, dirname, resolve } from 'node:path';
import { asWritten } from '../../inventory/vars/as-written.ts';
import { defineTask } from '../../model/define-task.ts';
import { defineFact } from '../../model/fact.ts';
import { keysOf } from '../../model/keys.ts';
import { asRoleUse, type RoleUse } from '../../model/role.ts';
import { checkKeys } from '../../model/slips/unknown-keys.ts';
import { ansibleProgram } from '../../util/ansible-program.ts';
import { callerPlace } from '../../util/caller.ts';
import { inputError, type Place } from '../../util/errors.ts';
import { Secret, secretsIn } from '../../util/secrets/secret.ts';
import { sh } from '../../util/sh.ts';
import { projectFolders } from '../catalog/folders.ts';
import type { AnsibleRole } from './documents.ts';
import { outlineOf } from './outline.ts';

/** What {@link ansibleRole} takes besides the name. */
export interface AnsibleRoleOptions {
  /** As `vars` of a role in Ansible: they override the inventory. Strings are literal text, and values may be secrets. */
  readonly vars?: Readonly<Record<string, unknown>>;
  /** The tags of all its tasks. */
  readonly tags?: readonly string[];
  /** As `gather_facts`, for this role and those next to it. Default: what `ansible.cfg` says, or true. */
  readonly gatherFacts?: boolean;
}

const KEYS = keysOf<AnsibleRoleOptions>({ vars: true, tags: true, gatherFacts: true });

const nothing = defineFact({ name: 'nothing', script: sh`:`, parse: () => undefined });

/** Stands for a task of the role in lists and selections. Its title is a function, so that Jinja in it is no slip. */
const standIn = defineTask<() => string, undefined>({
  name: 'task of an Ansible role',
  title: (title) => title(),
  sideEffects: () => 'anything',
  fact: () => nothing,
  diff: () => [],
  apply: () => sh`:`,
});

/**
 * A role of Ansible for the `roles` of a play. The `ansible-playbook` of this machine runs it unchanged, over the run's
 * connections. Adjacent roles share one play of Ansible, and so their variables and handlers.
 * @param name as in Ansible, or a path that starts at the calling file
 * @example
 * roles: [ansibleRole('geerlingguy.postgresql', { vars: { postgresql_databases: [{ name: 'shop' }] } })]
 */
export function ansibleRole(name: string, options: AnsibleRoleOptions = {}): RoleUse {
  const place = callerPlace(ansibleRole);
  refuseMalformed(name, options, place);
  const advice = (key: string) => (/_/.test(key) && key !== 'gather_facts' ? 'move it into vars' : undefined);
  const warnings = checkKeys(options, { keys: KEYS, subject: `the options of ${name}`, advice });
  const { vars = {}, tags = [], gatherFacts } = options;
  const here = place.file === undefined ? process.cwd() : dirname(place.file);
  const role: AnsibleRole = {
    program: 'Ansible',
    name: name.includes('/') ? resolve(here, name) : name,
    folders: [...new Set([here, ...projectFolders(place.file), process.cwd()])],
    place,
    vars: asWritten(vars),
    gatherFacts,
    run: async (job) => (await import('./run.ts')).runRoles(job),
  };
  return asRoleUse({
    name: basename(role.name),
    foreign: role,
    prefix: '',
    schema: { type: 'object', properties: {} },
    given: {},
    tags,
    warnings,
    validate(_hosts, { designOnly, warn }) {
      ansibleProgram('ansible-playbook', `the role ${name}`);
      if (outlineOf(role).tasks.length === 0) warn?.(`the role ${name} has no tasks for Ansible`);
      if (!designOnly) for (const secret of secretsIn(vars)) secret.reveal();
    },
    steps: [
      async (context) => {
        const { tasks, hasIncludes } = outlineOf(role);
        // A step that asks has tasks and tags that only a run knows.
        if (hasIncludes) await context.query([], nothing);
        const all = tasks.map(({ title, tags: own }) => standIn(() => title, { tags: own }));
        return () => all;
      },
    ],
  });
}

function refuseMalformed(name: unknown, options: unknown, where: Place): void {
  const refuse = (what: string) =>
    inputError(what, {
      where,
      next: "write ansibleRole('geerlingguy.redis', { vars: { redis_port: 6380 } })",
    });
  if (typeof name !== 'string' || name.trim() === '') throw refuse('ansibleRole needs the name of a role');
  if (!isObject(options)) throw refuse(`the options of ${name} must be an object`);
  const { vars = {}, tags = [], gatherFacts = true } = options;
  if (!isObject(vars)) throw refuse(`vars of ${name} must be an object`);
  if (!Array.isArray(tags) || tags.some((tag) => typeof tag !== 'string'))
    throw refuse(`tags of ${name} must be a list of strings`);
  if (typeof gatherFacts !== 'boolean') throw refuse(`gatherFacts of ${name} must be true or false`);
  const odd = oddPart(vars, 'vars', []);
  if (odd !== undefined)
    throw inputError(`${odd} of ${name} has a value that Ansible can't take`, {
      where,
      next: 'use strings, secrets, finite numbers, booleans, null, lists and plain objects',
    });
}

/** The path of the first part that is no data. An entry of a map may be undefined: it is left out. */
function oddPart(value: unknown, path: string, open: readonly unknown[]): string | undefined {
  if (value === null || value instanceof Secret || ['string', 'boolean'].includes(typeof value))
    return undefined;
  if (Number.isFinite(value)) return undefined;
  if (open.includes(value) || !(Array.isArray(value) || isObject(value))) return path;
  const parts = Array.isArray(value)
    ? Array.from(value, (item, at) => [`${path}[${at}]`, item] as const)
    : Object.entries(value).flatMap(([key, item]) =>
        item === undefined ? [] : [[`${path}.${key}`, item] as const],
      );
  return parts.map(([at, item]) => oddPart(item, at, [...open, value])).find(Boolean);
}

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return (
    typeof value === 'object' &&
    value !== null &&
    [Object.prototype, null].includes(Object.getPrototypeOf(value))
  );
}
