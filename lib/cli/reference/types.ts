// The definitions of the types that the reference names. They come from the declarations of the package.
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../util/package.ts';
import type { Topic } from './topics.ts';

/** Also the private members of a class, which its declaration lists. */
const INTERNAL = /^ +(?:\/\*\* @internal.*\n.*|#private;)\n/gm;

/** The definition of a type with this name, if an argument or an option has the type. */
export function typeNamed(name: string, all: readonly Topic[]): readonly Topic[] {
  if (!/^[A-Z]\w+$/.test(name)) return [];
  const cell = new RegExp(`^\\| [^|]+ \\| \`[^\`]*\\b${name}\\b`, 'm');
  const user = all.find(({ markdown }) => cell.test(markdown));
  if (!user) return [];
  const declaration = new RegExp(
    `^(?:/\\*\\*(?:(?!\\*/)[^])*\\*/\\n)?export (?:declare )?(?:type|interface|class) ${name}\\b.*(?:\\n[ })\\]].*)*`,
    'm',
  );
  const directory = join(packageRoot, 'dist/lib');
  // Of several types with one name, the public one is in the earlier directory.
  for (const part of ['model', 'tasks', 'extras/postgres', 'inventory', 'util', 'validation'])
    for (const file of globSync(`${part}/**/*.d.ts`, { cwd: directory })) {
      const [code] = declaration.exec(readFileSync(join(directory, file), 'utf8')) ?? [];
      if (code === undefined) continue;
      const shown = code.replace(INTERNAL, '').replaceAll(/\b(?:export|declare|readonly) /g, '');
      return [
        { name, kind: 'type', page: user.page, markdown: `\`\`\`ts\n${shown}\n\`\`\``, layout: 'table' },
      ];
    }
  return [];
}
