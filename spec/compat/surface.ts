import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { createJiti } from 'jiti';
import { WITHOUT_EXTRA_CERTIFICATES } from '../support/certificates-env.ts';
import { declared, NEXT_FORM, type Surface } from './types.ts';

interface Entry {
  readonly types: string;
  readonly default: string;
}

interface AnySchema {
  readonly properties?: Readonly<Record<string, AnySchema>>;
  readonly required?: readonly string[];
  readonly formerly?: readonly string[];
  readonly items?: AnySchema;
  readonly enum?: readonly unknown[];
}

/** The public API of the built package in `root`: exports, types, variables, playbooks, commands and flags. */
export async function surfaceOf(root: string): Promise<Surface> {
  const entries = entriesOf(root);
  const surface = { ...declared(new Map(entries.map(([name, { types }]) => [name, types]))), ...flags(root) };
  const virtualModules: Record<string, object> = {};
  for (const [specifier, entry] of entries) {
    const module: Record<string, { definition?: { vars?: AnySchema; params?: AnySchema } }> = await import(
      pathToFileURL(entry.default).href
    );
    virtualModules[specifier] = module;
    surface[`exports ${specifier}`] = Object.keys(module);
    for (const [name, { definition }] of Object.entries(module))
      if (definition) surface[`variables ${specifier} ${name}`] = names(definition.vars ?? definition.params);
  }
  const jiti = createJiti(import.meta.url, { virtualModules, fsCache: false, moduleCache: false });
  for (const file of readdirSync(join(root, 'playbooks')).filter((name) => name.endsWith('.ts'))) {
    const { params } = await jiti.import<{ params?: AnySchema }>(join(root, 'playbooks', file), {
      default: true,
    });
    surface[`playbook ${file}`] = names(params);
  }
  return surface;
}

/** One line for each name: the name, a colon, and its words with commas between them. */
export function surfaceText(surface: Surface): string {
  return Object.entries(surface)
    .map(
      ([name, words]) =>
        `${name}:${[...new Set(words)]
          .filter((word) => !word.endsWith(NEXT_FORM))
          .sort()
          .join(',')}\n`,
    )
    .sort()
    .join('');
}

/** What a text of {@link surfaceText} has and a surface lacks. A member may have become optional, but not required. */
export function removed(text: string, now: Surface): readonly string[] {
  return [...text.matchAll(/^([^:\n]+):(.*)$/gm)].flatMap(([, name = '', words = '']) => {
    if (now[name] === undefined) return [name];
    const kept = new Set(['', ...now[name]]);
    return words
      .split(',')
      .filter((word) => !kept.has(word) && !kept.has(`${word}?`))
      .map((word) => `${name}: ${word}`);
  });
}

/**
 * The required members that the types and parameters of a text of {@link surfaceText} have got since. A new form of a union, which
 * has a new literal value, may require anything.
 */
export function newlyRequired(text: string, now: Surface): readonly string[] {
  return [...text.matchAll(/^(type [^:\n]+):(.*)$/gm)].flatMap(([, name = '', words = '']) => {
    const known = new Set(words.split(','));
    const forms: string[][] = [];
    for (const word of now[name] ?? []) {
      if (word.endsWith(NEXT_FORM)) forms.push([]);
      else if (!known.has(word) && !known.has(`${word}?`)) forms.at(-1)?.push(word);
    }
    const old = forms.filter((added) => forms.length === 1 || !added.some((word) => word.includes('=')));
    return [...new Set(old.flat())]
      .filter((word) => /^(\(\d\))?\w+$/.test(word))
      .map((word) => `${name}: ${word}`);
  });
}

/** Each specifier that can be imported, with its files. */
export function entriesOf(root: string): readonly (readonly [string, Entry])[] {
  const exports: Record<string, string | Entry> = JSON.parse(
    readFileSync(join(root, 'package.json'), 'utf8'),
  ).exports;
  return Object.entries(exports).flatMap(([path, entry]) => {
    if (typeof entry === 'string') return [];
    const [folder = '', rest] = entry.types.split('*');
    return (rest === undefined ? [''] : readdirSync(join(root, folder))).flatMap((name) => {
      const file = (pattern: string) => join(root, pattern.replace('*', name));
      const found = { types: file(entry.types), default: file(entry.default) };
      return existsSync(found.types) ? [[`ts-play${path.slice(1).replace('*', name)}`, found] as const] : [];
    });
  });
}

function names(
  { properties = {}, required = [], items, enum: values = [] }: AnySchema = {},
  path = '',
): readonly string[] {
  return [
    ...values.map((value) => `${path}=${value}`),
    ...(items ? names(items, path) : []),
    ...Object.entries(properties).flatMap(([name, schema]) =>
      [name, ...(schema.formerly ?? [])].flatMap((each) => {
        const own = path === '' ? each : `${path}.${each}`;
        return [required.includes(name) ? own : `${own}?`, ...names(schema, own)];
      }),
    ),
  ];
}

function flags(root: string, command: readonly string[] = []): Surface {
  const help = execFileSync(process.execPath, [join(root, 'lib/bin.mjs'), ...command, '--help'], {
    encoding: 'utf8',
    env: { ...process.env, ...WITHOUT_EXTRA_CERTIFICATES },
  });
  const [, list = ''] = /^Commands:\n((?: .*\n)*)/m.exec(help) ?? [];
  const commands = (list.match(/(?<=^ {2})[a-z][\w-]*/gm) ?? []).filter((name) => name !== 'help');
  const own = (help.match(/(?<=^ {2})-[\w-]+(?:, -[\w-]+)?/gm) ?? []).flatMap((each) => each.split(', '));
  return Object.assign(
    { [['command ts-play', ...command].join(' ')]: own },
    ...commands.map((name) => flags(root, [...command, name])),
  );
}
