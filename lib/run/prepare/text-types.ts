// `-e name=value` and INI files have only texts. Each takes the type of the value that it replaces.

import { isDeepStrictEqual } from 'node:util';
import { pythonLiteral } from '../../inventory/ini/python-literal.ts';
import type { Doubt, InventoryHost, Value, Vars } from '../../inventory/inventory.ts';
import { knownPart, mapHost } from '../../inventory/unparsed.ts';
import { noExtraVars } from '../../inventory/vars/extra-vars.ts';
import { bindTemplates, overlay, writtenVar } from '../../inventory/vars/templates.ts';
import type { Play, Playbook } from '../../model/play.ts';
import { isRoleUse, type RoleUse } from '../../model/role.ts';
import { FALSE_WORD, falseTexts } from '../../template/false-text.ts';
import { filePlace } from '../../util/errors.ts';
import { orUndefined } from '../../util/or-undefined.ts';
import { isInRun } from '../../util/run-scope.ts';
import { isQuantityName } from '../../util/text/quantity.ts';
import { parseBoolean } from '../../validation/arguments/convert.ts';
import { isFatal } from '../../validation/rules/warning-codes.ts';
import { fromText } from '../../validation/schema/from-text.ts';
import type { Schema } from '../../validation/schema/schema.ts';
import { jsonType, membersOf } from '../../validation/schema/schema-parts.ts';
import { typesOf } from '../../variables/file-types.ts';
import { playFiles } from '../../variables/play-files.ts';
import { RESERVED } from '../../variables/play-vars.ts';
import { allFiles } from '../../variables/role-files.ts';
import type { RunOptions } from '../options.ts';
import { allowedAnywhere } from './playbook-options.ts';

const TYPE_NAMES: Readonly<Record<string, string>> = {
  boolean: 'a boolean: write true or false',
  number: 'a number: write one without extra zeros',
  array: 'a list: write it as JSON, as in ["a", "b"]',
  object: 'a map: write it as JSON, as in {"a": 1}',
};

/** The options with typed values in place of texts. A text that does not fit stays, and the inventory gets a doubt about it. */
export function withTypedTexts<T extends Pick<RunOptions, 'inventory' | 'extraVars'>>(
  options: T,
  playbook: Playbook,
): T {
  const { inventory, extraVars: extra = noExtraVars } = options;
  const types = new TextTypes(playbook);
  const hosts = [...inventory.hosts.values()].map((host) =>
    host.vaultError ? host : withTypedIni(host, types, extra.vars),
  );
  const typed = [...extra.loose].flatMap((name) => {
    const { value, template } = writtenVar(extra.vars, name);
    if (typeof value !== 'string' || template || RESERVED.test(name)) return [];
    const earlier = extra.definitions?.get(name)?.map((each) => each.value) ?? [];
    const replaced = [
      ...hosts.map((host) => throughAlias(host, name)),
      ...earlier.filter((each) => typeof each !== 'string'),
      ...types.inPlaybook(name),
    ];
    const repair = `for a text, write -e '{"${name}": "…"}'`;
    const converted = types.convert(name, value, replaced, () => [`-e ${name}`, repair]);
    return converted === value ? [] : [[name, converted] as const];
  });
  if (isInRun() && isFatal('variable-value', allowedAnywhere(playbook))) falseTexts().untyped = types.untyped;
  const isSame = hosts.every((host) => host === inventory.hosts.get(host.name));
  if (isSame && typed.length + types.doubts.size === 0) return options;
  return {
    ...options,
    extraVars: { ...extra, vars: overlay(extra.vars, Object.fromEntries(typed)) },
    inventory: bindTemplates({
      ...inventory,
      hosts: new Map(hosts.map((host) => [host.name, host])),
      doubts: [...(inventory.doubts ?? []), ...types.doubts.values()],
    }),
  };
}

function withTypedIni(whole: InventoryHost, types: TextTypes, extra: Vars): InventoryHost {
  const known = knownPart(whole);
  const host = knownPart(
    whole,
    ...Object.keys(known.vars).filter((name) => known.textOf?.(name) !== undefined),
  );
  const typed = Object.keys(host.vars).flatMap((name) => {
    const text = host.textOf?.(name);
    if (text === undefined || RESERVED.test(name) || Object.hasOwn(extra, name)) return [];
    const { value, template } = writtenVar(host.vars, name);
    const losesDigits = typeof value === 'number' && String(value) !== text;
    if (!losesDigits && (value !== text || template)) return [];
    const lower = host.definitions(name).slice(-2, -1);
    const replaced = lower.length > 0 ? lower.map((each) => each.value) : types.inPlaybook(name);
    if (losesDigits) return typeOf(replaced) === 'string' ? [[name, text] as const] : [];
    const converted = types.convert(name, text, replaced, () => [
      `${name} (${filePlace(host.place(name))})`,
      'for a text, set it in a YAML file of group_vars or host_vars',
    ]);
    return converted === text ? [] : [[name, converted] as const];
  });
  if (typed.length === 0) return whole;
  return mapHost(whole, (each) => ({ ...each, vars: overlay(each.vars, Object.fromEntries(typed)) }));
}

/** Converts the texts of one playbook's variables. */
class TextTypes {
  /** The variables that have stayed texts that mean false, although no schema says that they are. */
  readonly untyped = new Set<string>();
  readonly doubts = new Map<string, Doubt>();
  readonly #plays: Playbook['plays'];
  readonly #values = new Map<string, readonly unknown[]>();

  constructor({ plays }: Playbook) {
    this.#plays = plays;
  }

  /** The values that the playbook and the files of its plays and roles give to a variable. */
  inPlaybook(name: string): readonly unknown[] {
    return this.#values.getOrInsertComputed(name, () =>
      this.#plays.flatMap((play) => {
        const roles = rolesOf(play);
        const sources = [playFiles(play), ...roles.map(({ source }) => source)];
        // The plan reports a file that is missing or invalid.
        const files = sources.flatMap((source) => orUndefined(() => allFiles(source)) ?? []);
        return [
          ...files.map(({ entries }) => entries.get(name)?.value),
          ...roles.map(({ given }) => given[name]),
        ].filter((value) => value !== undefined);
      }),
    );
  }

  /** A schema decides before the replaced values do, and reports a wrong value itself. */
  convert(
    name: string,
    text: string,
    replaced: readonly unknown[],
    describe: () => readonly [subject: string, repair: string],
  ): Value {
    const [declared, ...others] = this.#schemas(name).map((schema) => fromText(text, schema));
    if (declared !== undefined)
      return others.every((each) => isDeepStrictEqual(each, declared)) ? declared : text;
    const type = typeOf(replaced) ?? 'string';
    const value = type === 'string' ? undefined : parsed(text.trim(), type, name);
    if (value !== undefined) return value;
    if (FALSE_WORD.test(text)) this.untyped.add(name);
    if (type === 'string') return text;
    const [subject, repair] = describe();
    const problem = `${subject} does not fit the value that it replaces, which is ${TYPE_NAMES[type]}; ${repair}`;
    this.doubts.set(problem, { text: problem, code: 'variable-value', variable: name });
    return text;
  }

  #schemas(name: string): readonly Schema[] {
    return this.#plays
      .flatMap((play) => [play.vars, ...rolesOf(play).map(({ schema }) => schema)])
      .flatMap(
        (schema) => (schema && Object.hasOwn(schema.properties, name) && schema.properties[name]) || [],
      );
  }
}

/** The value as it is written, or that of the variable which it only names. No template is evaluated. */
function throughAlias(host: InventoryHost, name: string): Value {
  const { value, template } = writtenVar(knownPart(host, name).vars, name);
  const other = template && typeof value === 'string' ? /^\{\{ *(\w+) *\}\}$/.exec(value)?.[1] : undefined;
  return other === undefined ? value : writtenVar(knownPart(host, other).vars, other).value;
}

/** The plan reports the other items of `roles`. */
function rolesOf({ roles }: Play): readonly RoleUse[] {
  return Array.isArray(roles) ? roles.filter(isRoleUse) : [];
}

/** The type that all these values have, apart from empty ones. */
function typeOf(values: readonly unknown[]): string | undefined {
  const schema = typesOf(values.map((value) => ['', value])).get('');
  const [member, second] = schema ? membersOf(schema) : [];
  return second === undefined && typeof member?.type === 'string' ? member.type : undefined;
}

function parsed(text: string, type: string, name: string): Value | undefined {
  if (type === 'boolean') return parseBoolean(text);
  const value = orUndefined((): Value => JSON.parse(text)) ?? orUndefined(() => pythonLiteral(text));
  if (jsonType(value) !== type) return undefined;
  return type !== 'number' || String(value) === text || isQuantityName(name) ? value : undefined;
}
