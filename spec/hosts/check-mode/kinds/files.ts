import { chance, oneOf, pick, type Random } from '../../../oracle/random.ts';
import type { Bare } from '../make-case.ts';
import { GROUPS, LOCAL, ROOT, USERS } from '../world.ts';

const FILES = ['a', 'b', 'd/a', 'd/b', 'd/e/a', 'f/a'].map((name) => `${ROOT}/${name}`);
const FOLDERS = ['d', 'd/e', 'f'].map((name) => `${ROOT}/${name}`);
const CONTENTS = ['', 'one\n', 'one\ntwo\n', 'two', 'x=1\ny=2\n', 'é\r\nb\r\n'];
const LINES = ['one', 'two', 'x=1', 'x=3', '# é'];
const MODES = ['0644', '0600', '0755', '0700', '1777', '4755'];

/** Options that are left out as often as not. */
export function maybe<T>(random: Random, options: Readonly<Record<string, () => T>>): Record<string, T> {
  return Object.fromEntries(
    Object.entries(options).flatMap(([name, make]) => (chance(random, 0.3) ? [[name, make()]] : [])),
  );
}

function attributes(random: Random) {
  return maybe(random, {
    mode: () => pick(random, MODES),
    owner: () => pick(random, ['root', 'nobody', '1234', ...(chance(random, 0.05) ? USERS : [])]),
    group: () => pick(random, ['root', 'nogroup', '1234', ...(chance(random, 0.05) ? GROUPS : [])]),
  });
}

/** A task about a path. */
export function files(random: Random): Bare {
  const path = pick(random, FILES);
  const folder = pick(random, FOLDERS);
  return oneOf<Bare>(random, [
    () => ({ type: 'file', want: { path, content: pick(random, CONTENTS), ...attributes(random) } }),
    () => ({
      type: 'file',
      want: {
        path,
        content: pick(random, CONTENTS),
        ...maybe(random, { backup: () => pick(random, [true, 'foreign']) }),
      },
    }),
    () => ({ type: 'file', want: { path, content: { secret: 'hidden-text-1\n' } } }),
    () => ({
      type: 'file',
      want: { path, source: `${LOCAL}/${pick(random, ['text', 'binary'])}`, ...attributes(random) },
    }),
    () => ({ type: 'file', want: { path, state: 'absent' } }),
    () => ({ type: 'directory', want: { path: folder, ...attributes(random) } }),
    () => ({ type: 'directory', want: { path: chance(random, 0.1) ? path : folder } }),
    () => ({ type: 'directory', want: { path: folder, ...attributes(random) } }),
    () => ({
      type: 'directory',
      want: { path: folder, state: 'absent', ...maybe(random, { recurse: () => true }) },
    }),
    () => ({
      type: 'link',
      want: {
        path,
        to: pick(random, ['elsewhere', '/run/case-text', '/nowhere/at/all']),
        ...maybe(random, { force: () => true }),
      },
    }),
    () => line(random, path),
    () => line(random, path),
    () => line(random, path),
  ]);
}

/** A line with a key has a pattern that finds only lines with this key. Other patterns would find the lines of other tasks. */
function line(random: Random, path: string): Bare {
  const text = pick(random, LINES);
  const key = /^(x=|#)/.exec(text)?.[0];
  const where = oneOf<Readonly<Record<string, string>>>(random, [
    () => ({}),
    () => ({ insertAfter: '^x=' }),
    () => ({ insertBefore: pick(random, ['top', 'two']) }),
  ]);
  return {
    type: 'line',
    want: {
      path,
      line: text,
      ...(key ? { match: `^${key}` } : where),
      ...(chance(random, 0.8) ? { create: true } : {}),
      ...maybe<unknown>(random, { mode: () => pick(random, MODES), state: () => 'absent' }),
    },
  };
}

/** A command that creates something at a path. */
export function fileStart(random: Random): string {
  const path = pick(random, FILES);
  const folder = pick(random, FOLDERS);
  return oneOf(random, [
    () => `mkdir -p ${folder}; chmod ${pick(random, MODES)} ${folder}`,
    () => `mkdir -p ${folder}`,
    () => `printf '${pick(random, CONTENTS).replaceAll('\n', '\\n').replaceAll('\r', '\\r')}' >${path}`,
    () => `printf '${pick(random, CONTENTS).replaceAll('\n', '\\n').replaceAll('\r', '\\r')}' >${path}`,
    () => `chown ${pick(random, ['nobody', '1234:1234', 'case1'])} ${path}`,
    () => `chmod ${pick(random, MODES)} ${path}`,
    () => `ln -s ${pick(random, ['/run/case-text', '/run/case-none', '/nowhere/at/all', '/run'])} ${path}`,
    () => `printf 'hidden-text-1\\n' >${path}`,
  ]);
}
