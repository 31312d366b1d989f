// @ts-check
// Rejects a new `@internal` member. Such a member is in the shipped declarations, so no later release could remove it.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseSync } from 'oxc-parser';

const root = process.argv[2] ?? fileURLToPath(new URL('../..', import.meta.url));
const RELEASED = new URL('released-internals.txt', import.meta.url);

/** The file's marked members, each named `Type.member`. @param {string} file */
function internalMembers(file) {
  const text = readFileSync(join(root, file), 'utf8');
  if (!text.includes('@internal')) return [];
  const { comments, program } = parseSync(file, text);
  return comments.flatMap(({ value, start, end }) => {
    const statement = program.body.find((each) => each.start < start && end < each.end);
    if (!statement || !value.includes('@internal')) return [];
    const type = /(?:interface|type|class|const|function) (\w+)/.exec(text.slice(statement.start))?.[1];
    const member = /(?:(?:public|protected|private|readonly|static|async|get) )*(\w+)/.exec(
      text.slice(end),
    )?.[1];
    return { name: `${type}.${member}`, location: `${file}:${text.slice(0, start).split('\n').length}` };
  });
}

const released = new Set(readFileSync(RELEASED, 'utf8').split('\n'));
const added = ['lib', 'roles']
  .flatMap((top) => readdirSync(join(root, top), { recursive: true }).map((file) => `${top}/${file}`))
  .filter((file) => file.endsWith('.ts'))
  .flatMap(internalMembers)
  .filter(({ name }) => !released.has(name));
for (const { name, location } of added)
  console.error(
    `${location}: ${name} is marked @internal, which does not hide it: remove the mark, and keep a private member in a type that no index exports`,
  );
if (added.length > 0) process.exitCode = 1;
