import { createRequire } from 'node:module';
import { Secret } from '../../../../lib/index.ts';
import { withExactIntegers } from './large-integers.ts';

/** A function that an `.erl` file of the roles exports, as in `snapshot:live`. */
export type ErlangFunction = `${string}:${string}`;

/** The definitions that these functions need, each once and followed by a comma. lib/launch/erlang.mjs makes them. */
export function definitionsOf(functions: readonly string[]): string {
  const needed = functions.flatMap((id) => {
    const [module = '', name = ''] = id.split(':');
    const definitions = moduleOf(module)[name];
    if (definitions === undefined) throw new Error(`${module}.erl does not export ${name}`);
    return definitions;
  });
  return [...new Set(needed)].map((definition) => `${definition},\n`).join('');
}

/** The definitions that each exported function needs. */
type Module = Readonly<Record<string, readonly string[]>>;

const modules = new Map<string, Module>();

function moduleOf(module: string): Module {
  try {
    const loaded: Module = modules.get(module) ?? createRequire(import.meta.url)(`#erlang/${module}`);
    modules.set(module, loaded);
    return loaded;
  } catch (cause) {
    const advice = "if ts-play is part of a bundle, keep it external, as with esbuild's --external:ts-play";
    throw new Error(`the compiled ${module}.erl is missing: ${advice}`, { cause });
  }
}

/** The variable to which {@link definitionsOf} binds a function. */
export function variableOf(id: string): string {
  return id.charAt(0).toUpperCase() + id.slice(1).replace(':', '@');
}

/** A call of a function, for `erl -eval` or a file. @param args Erlang, and never a user's text */
export function callOf(id: ErlangFunction, args = ''): string {
  return `${definitionsOf([id])}${variableOf(id)}(${args}).`;
}

/** Arguments as an Erlang list, and the secrets in them. They are encoded, so that none can be read as code. */
export function argumentsOf(args: readonly unknown[]): { list: string; secrets: readonly Secret[] } {
  const secrets: Secret[] = [];
  const revealed = (value: unknown): unknown => {
    if (typeof value !== 'object' || value === null) return value;
    if (Array.isArray(value)) return value.map(revealed);
    if (value instanceof Secret) {
      secrets.push(value);
      return value.reveal();
    }
    if (Object.values(value).every((each) => typeof each !== 'object')) return value;
    return Object.fromEntries(Object.entries(value).map(([key, each]) => [key, revealed(each)]));
  };
  const json = JSON.stringify(revealed(args));
  const encoded = Buffer.from(withExactIntegers(json)).toString('base64');
  // An error may quote only this text, in which the search for the secrets themselves may not find them.
  if (secrets.length > 0) secrets.push(new Secret(encoded));
  const list = `rabbit_json:decode(base64:decode("${encoded}"))`;
  return { list: args.length === 0 ? '[]' : list, secrets };
}
