import { existsSync } from 'node:fs';
import { basename, dirname, resolve } from 'node:path';
import { asWritten } from '../../../inventory/vars/as-written.ts';
import type { TaskHost } from '../../../model/play.ts';
import { asRoleUse, type RoleUse } from '../../../model/role.ts';
import { ansibleProgram } from '../../../util/ansible-program.ts';
import { callerPlace } from '../../../util/caller.ts';
import { inputError, type Place } from '../../../util/errors.ts';
import { Secret, secretsIn } from '../../../util/secrets/secret.ts';
import { OPTION_SHAPES } from '../../../util/shapes/option-shapes.ts';
import type { WithUndefined } from '../../../util/with-undefined.ts';
import { workingDirectory } from '../../../util/working-directory.ts';
import { keysOfShapes } from '../../../validation/arguments/keys.ts';
import { JINJA } from '../../../validation/mistakes/odd-texts.ts';
import { checkKeys, LITERAL_JINJA } from '../../../validation/mistakes/unknown-keys.ts';
import { projectFolders } from '../catalog/folders.ts';
import { reportPortedRole } from './ported-roles.ts';
import { definitionsOf, mayRead, missingHandlers, outlineOf } from './role-outline.ts';
import type { AnsibleRole } from './run-roles.ts';
import { nothing, standIn } from './stand-in.ts';

/** What {@link ansibleRole} takes besides the name. */
export interface AnsibleRoleOptions {
  /** As `vars` of a role in Ansible: they override the inventory. Strings are literal text, and values may be secrets. */
  readonly vars?: Readonly<Record<string, unknown>>;
  /** As `vars_files`: YAML files, relative to the calling file, for all Ansible roles of the play. They may contain templates. */
  readonly varsFiles?: string | readonly string[];
  /** Where the role runs: a function of each host, or a Jinja expression as in Ansible's `when`. Default: everywhere. */
  readonly when?: boolean | string | ((host: TaskHost) => boolean);
  /** As `become` of a play, for this role: `true`, `false` or the name of a user. */
  readonly become?: boolean | string;
  /** The user to become, as in the options of a task. The same as `become` with a name. */
  readonly as?: string;
  /** The tags of all its tasks. */
  readonly tags?: readonly string[];
  /** As `gather_facts`: whether this role needs facts. Default: what `ansible.cfg` says, or true. */
  readonly gatherFacts?: boolean;
}

const KEYS = keysOfShapes(OPTION_SHAPES.AnsibleRoleOptions);

/**
 * Includes an Ansible role in the `roles` of a play. The `ansible-playbook` of this machine runs it unchanged, over the
 * run's connections. The Ansible roles of a play share their variables, dependencies and handlers.
 * @param name as in Ansible, or a path that starts at the calling file
 * @example
 * roles: [ansibleRole('geerlingguy.postgresql', { vars: { postgresql_databases: [{ name: 'shop' }] } })]
 */
export function ansibleRole(name: string, options: WithUndefined<AnsibleRoleOptions> = {}): RoleUse {
  const place = callerPlace(ansibleRole);
  refuseMalformed(name, options, place);
  const { vars = {}, varsFiles = [], tags = [], when = true, gatherFacts } = options;
  const warnings = [
    ...checkKeys(options, { keys: KEYS, subject: `the options of ${name}`, advice }),
    ...Object.keys(vars)
      .filter((key) => hasJinja(vars[key]))
      .map(
        (key) =>
          `${LITERAL_JINJA} in vars.${key} of the role ${name}: to evaluate the template, move it into a file of varsFiles`,
      ),
  ];
  const here = place.file === undefined ? workingDirectory() : dirname(place.file);
  const role: AnsibleRole = {
    program: 'Ansible',
    name: name.includes('/') ? resolve(here, name) : name,
    folders: [...new Set([here, ...projectFolders(place.file), workingDirectory()])],
    place,
    vars: asWritten(vars),
    gatherFacts,
    varsFiles: [varsFiles].flat().map((file) => (file.startsWith('{{') ? file : resolve(here, file))),
    condition: typeof when === 'string' ? when : when !== true,
    become: options.as ?? options.become,
    check: (all, playbookFolder) => checkRoles(all as readonly AnsibleRole[], playbookFolder),
    variables: () => Object.keys(vars),
    definitions: (playbookFolder) => definitionsOf(role, playbookFolder),
    mayRead: (variable, playbookFolder) =>
      String(when).includes(variable) || mayRead(role, variable, playbookFolder),
    run: async (job) => (await import('./run-roles.ts')).runRoles(job),
  };
  return asRoleUse({
    name: basename(role.name),
    foreign: role,
    prefix: '',
    schema: { type: 'object', properties: {} },
    given: {},
    tags,
    warnings,
    validate(_hosts, { designOnly }) {
      if (!designOnly) for (const secret of secretsIn(vars)) secret.reveal();
    },
    steps: [
      async (context) => {
        const { tasks, hasIncludes } = outlineOf(role);
        // A step that asks has tasks and tags that only a run knows. Before the run, the query never ends.
        if (hasIncludes) void context.query([], nothing);
        const all = tasks.map(({ title, tags: own }) => standIn(() => title, { tags: own }));
        // The engine gives these steps the same hosts as the tasks of a play.
        return (host) => (appliesTo(host as unknown as TaskHost, when, name) ? all : []);
      },
    ],
  });
}

function advice(key: string): string | undefined {
  if (key === 'become_user' || key === 'becomeUser') return "write as: 'USER'";
  if (key === 'remote_user') return 'set remoteUser in the play';
  if (/^become_\w+$/.test(key)) return `set ansible_${key} in the inventory`;
  if (/^(?:delegate_to|run_once|ignore_errors|no_log|check_mode|environment)$/.test(key))
    return 'keep this play in YAML, and run it with ansiblePlaybook';
  return key.includes('_') && key !== 'gather_facts' && key !== 'vars_files'
    ? 'move it into vars'
    : undefined;
}

function hasJinja(value: unknown): boolean {
  if (typeof value === 'string') return value.search(JINJA) >= 0 || /\{%.*%\}/s.test(value);
  return (Array.isArray(value) || isObject(value)) && Object.values(value).some(hasJinja);
}

function appliesTo(host: TaskHost, when: AnsibleRoleOptions['when'], name: string): boolean {
  const result: unknown = typeof when === 'function' ? when(host) : when !== false;
  if (typeof result === 'boolean') return result;
  throw inputError(
    `the option when of ${name} must return true or false, not a value of type ${typeof result}`,
  );
}

/** @returns warnings @throws PlayError `input` if Ansible can't load one of the roles of a play */
function checkRoles(roles: readonly AnsibleRole[], playbookFolder: string | undefined): readonly string[] {
  for (const { name, varsFiles, place } of roles) {
    ansibleProgram('ansible-playbook', `the role ${name}`);
    const missing = varsFiles.find((file) => !hasJinja(file) && !existsSync(file));
    if (missing)
      throw inputError(`varsFiles of ${name}: no such file: ${missing}`, {
        where: place,
        next: 'correct the path',
      });
  }
  const empty = roles.filter((role) => {
    const { tasks, handlers = [], ported = [], definitions = [] } = outlineOf(role, playbookFolder);
    for (const entry of ported) reportPortedRole(entry);
    return [...tasks, ...handlers, ...ported, ...definitions.flatMap(({ names }) => names)].length === 0;
  });
  return [...empty.map(({ name }) => `the role ${name} has no tasks for Ansible`), ...missingHandlers(roles)];
}

function refuseMalformed(name: unknown, options: unknown, where: Place): void {
  const refuse = (what: string) =>
    inputError(what, {
      where,
      next: "write ansibleRole('geerlingguy.redis', { vars: { redis_port: 6380 } })",
    });
  if (typeof name !== 'string' || name.trim() === '') throw refuse('ansibleRole needs the name of a role');
  if (!isObject(options)) throw refuse(`the options of ${name} must be an object`);
  const {
    vars = {},
    varsFiles = [],
    tags = [],
    gatherFacts = true,
    when = true,
    become = true,
    as,
  } = options;
  const isText = (value: unknown) => typeof value === 'string' && value.trim() !== '';
  if (![varsFiles].flat().every(isText))
    throw refuse(`the option varsFiles of ${name} must be a path or a list of paths`);
  if (!isText(when) && !['boolean', 'function'].includes(typeof when))
    throw refuse(`the option when of ${name} must be a function, a Jinja expression, true or false`);
  if (typeof become !== 'boolean' && (!isText(become) || /^(?:yes|no|true|false)$/i.test(String(become))))
    throw refuse(`the option become of ${name} must be true, false or the name of a user`);
  if (as !== undefined && !isText(as)) throw refuse(`the option as of ${name} must be the name of a user`);
  if (as !== undefined && become !== true)
    throw refuse(`the options as and become of ${name} contradict each other`);
  if (!isObject(vars)) throw refuse(`the option vars of ${name} must be an object`);
  if (!Array.isArray(tags) || tags.some((tag) => typeof tag !== 'string'))
    throw refuse(`the option tags of ${name} must be a list of strings`);
  if (typeof gatherFacts !== 'boolean')
    throw refuse(`the option gatherFacts of ${name} must be true or false`);
  const odd = oddPart(vars, 'vars', []);
  if (odd !== undefined)
    throw inputError(`${odd} of ${name} has a value that can't be passed to Ansible`, {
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
