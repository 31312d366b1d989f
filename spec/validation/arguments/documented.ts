// The task types as docs/reference/tasks.md lists them. Specs take their expectations from there, not from the generated shapes.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as library from '../../../lib/index.ts';
import { packageRoot } from '../../../lib/util/package.ts';

type Values = Readonly<Record<string, unknown>>;

export interface Argument {
  readonly name: string;
  /** As in TypeScript. */
  readonly type: string;
  readonly isRequired: boolean;
  /** Makes the task of the manual's example, with this value for the argument. */
  make(value: unknown): library.Task;
}

const sections = readFileSync(join(packageRoot, 'docs/reference/tasks.md'), 'utf8')
  .replace(/<!-- \/tasks -->.*/s, '')
  .split('\n## ');

/** By the name of the task's function. `options` has the options of every task. */
export const DOCUMENTED: ReadonlyMap<string, readonly Argument[]> = new Map(
  sections.flatMap((section) => {
    const [heading = ''] = section.split('\n');
    const rows = [...tableRows(section), ...sharedRows(section)];
    if (rows.length === 0) return [];
    const isOptions = heading === 'Options of every task';
    const example = isOptions ? {} : exampleOf(heading, section);
    const call = (values: Values): library.Task =>
      isOptions
        ? library.touch({ path: '/a' }, values)
        : Reflect.get(library, heading)({ ...example, ...values });
    const all = rows.map((row): Argument => {
      const [name = '', type = '', usual] = row.slice(2).replaceAll('`', '').split(' | ');
      const make = (value: unknown) => call({ [name]: value });
      return { name, type: type.replaceAll('\\|', '|'), isRequired: usual === '**required**', make };
    });
    return [[isOptions ? 'options' : heading, all] as const];
  }),
);

function tableRows(section: string): readonly string[] {
  return /\n\| argument .*?(?=\n\n|$)/s.exec(section)?.[0].split('\n').slice(3).filter(Boolean) ?? [];
}

/** The rows of the arguments for which a section links to another task type. */
function sharedRows(section: string): readonly string[] {
  const [, related, names] = /accepts these arguments of \[`(\w+)`\]\S+ (.*)\./.exec(section) ?? [];
  if (names === undefined) return [];
  const rows = tableRows(sections.find((each) => each.startsWith(`${related}\n`)) ?? '');
  return rows.filter((row) => names.split(', ').some((name) => row.startsWith(`| ${name} `)));
}

function exampleOf(name: string, section: string): Values {
  const code = /from 'ts-play';\n\n(.*?)```/s.exec(section)?.[1];
  const scope = { ...library, [name]: (want: Values = {}) => want };
  return new Function(...Object.keys(scope), `return ${code}`)(...Object.values(scope));
}
