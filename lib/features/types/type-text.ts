// Writes the file with the types of variables that have no schema.
import { FACTS } from '../../inventory/facts/names.ts';
import type { Inventory } from '../../inventory/inventory.ts';
import { writtenVar } from '../../inventory/vars/templates.ts';
import type { RoleSource } from '../../model/role-source.ts';
import type { Schema } from '../../validation/schema/schema.ts';
import { membersOf } from '../../validation/schema/schema-parts.ts';
import { typesInFiles, typesOf } from '../../variables/file-types.ts';
import { allFiles } from '../../variables/role-files.ts';

const HEAD = `// Written by "ts-play types" (format 1). Run it again after a change of variables; don't edit this file.\n`;
const INVENTORY = '// The inventory: ';
const PLAYS = '// The varsFiles of plays\n';
const NUMBER_FACT = /_mb$|^processor_|_[ug]id$|_(?:user|group)_id$|_seconds$/;
const OTHER_FACT =
  /^(?:all_|default_|system_capabilities$|(?:apparmor|date_time|dns|env|fips|interfaces|local|lsb|memory_mb|mounts|selinux)$)/;

/** The whole file. @param hostVars from {@link withPlayFiles} or {@link hostVarsPartOf} */
export function typesText(roles: readonly RoleSource[], hostVars: string): string {
  const own = [...new Map(roles.map((role) => [role.name, role])).values()].map(roleText).sort();
  const facts = FACTS.map((name) => [name, factType(name)] as const);
  return [
    HEAD,
    `interface TsPlayRoles {\n${own.join('')}}\n`,
    'interface TsPlayVars {',
    `  readonly ansible_facts: { ${facts.map(([name, type]) => `readonly ${name}: ${type}; `).join('')}${REST} };`,
    ...facts.map(([name, type]) => `  readonly ansible_${name}: ${type};`),
    '}\n',
    hostVars,
  ].join('\n');
}

/** The part for one role. */
export function roleText(role: RoleSource): string {
  return `  ${JSON.stringify(role.name)}: {\n${membersText(typesInFiles(role), '    ')}  };\n`;
}

/** The part for the variables that an inventory sets. @param sources its files, relative to the file of types */
export function inventoryText({ hosts }: Inventory, sources: readonly string[]): string {
  const written = [...hosts.values()].flatMap(({ vars }) =>
    Object.keys(vars)
      .filter((name) => !name.startsWith('ansible_'))
      .map((name) => [name, writtenVar(vars, name).value] as const),
  );
  return `${inventoryHead(sources)}interface TsPlayVars {\n${membersText(typesOf(written), '  ')}}\n`;
}

/** The first line of that part. */
export function inventoryHead(sources: readonly string[]): string {
  return `${INVENTORY}${JSON.stringify(sources)}\n`;
}

/** That part of a file; empty if it has none. */
export function inventoryPartOf(text: string): string {
  const start = text.indexOf(INVENTORY);
  return start < 0 ? '' : text.slice(start);
}

/** Prepends the variables in the `varsFiles` of plays to the inventory's part. An interface can declare each name only once. */
export function withPlayFiles(plays: readonly RoleSource[], inventory: string): string {
  const written = plays
    .flatMap(allFiles)
    .flatMap(({ entries }) => [...entries].map(([name, { value }]) => [name, value] as const));
  const types = [...typesOf(written)].filter(
    ([name]) => !name.startsWith('ansible_') && !inventory.includes(`\n  ${memberHead(name)}`),
  );
  if (types.length === 0) return inventory;
  return `${PLAYS}interface TsPlayVars {\n${membersText(new Map(types), '  ')}}\n${inventory}`;
}

/** The parts of a file for plays and for the inventory. */
export function hostVarsPartOf(text: string): string {
  const start = text.indexOf(PLAYS);
  return start < 0 ? inventoryPartOf(text) : text.slice(start);
}

function factType(name: string): string {
  if (OTHER_FACT.test(name)) return UNKNOWN;
  return NUMBER_FACT.test(name) ? 'number' : 'string';
}

/** A stricter type would refuse all code that uses the items of a list whose default is empty. */
const UNKNOWN = 'any';
const REST = `readonly [key: string]: ${UNKNOWN}`;

function membersText(types: ReadonlyMap<string, Schema>, indent: string): string {
  return [...types]
    .map(([name, schema]) => `${indent}${memberText(name, schema)};\n`)
    .sort()
    .join('');
}

function memberText(name: string, schema: Schema): string {
  return memberHead(name) + typeText(schema);
}

function memberHead(name: string): string {
  return `readonly ${/^[A-Za-z_]\w*$/.test(name) ? name : JSON.stringify(name)}: `;
}

function typeText(schema: Schema): string {
  if (schema.type === 'array') return `ReadonlyArray<${typeText(schema.items ?? {})}>`;
  if (schema.type === 'object') {
    const members = Object.entries(schema.properties ?? {}).map(([name, part]) => memberText(name, part));
    return `{ ${[...members.sort(), REST].join('; ')} }`;
  }
  if (schema.type === 'string' && schema.format === 'secret') return `import('ts-play').Secret`;
  if (typeof schema.type === 'string') return schema.type;
  return 'anyOf' in schema ? membersOf(schema).map(typeText).sort().join(' | ') : UNKNOWN;
}
