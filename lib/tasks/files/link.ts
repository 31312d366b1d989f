import { posix } from 'node:path';
import { defineTask } from '../../model/define-task.ts';
import type { Apply, BuiltInType, Change, Pending } from '../../model/task.ts';
import { type Script, sh } from '../../util/sh.ts';
import type { Reply } from '../../util/shell/reply.ts';
import { SHAPES } from '../support/argument-shapes.ts';
import { newLink } from '../support/new-path.ts';
import { pathResource, pathStates, typeAfter } from '../support/path-resource.ts';
import { besideName, hostPath } from '../support/paths.ts';
import { getsParent, requireParent } from '../support/pending.ts';
import { removablePath } from '../support/removable.ts';
import { renameOver } from '../support/rename.ts';
import { isAbsent, jointNew } from './support/write-many.ts';

/** A symbolic link, which is replaced atomically. Its target does not have to exist. */
export interface LinkWant {
  /** Absolute path of the link. */
  readonly path: string;
  /** The link's target, absolute or relative to the link's directory. */
  readonly to: string;
  /** Replace an existing file or an empty directory at the path. */
  readonly force?: boolean | undefined;
}

/** What exists at the path, and the target if it is a link. */
export interface LinkState {
  readonly kind: 'link' | 'directory' | 'other' | 'absent' | 'orphan';
  readonly to?: string | undefined;
  /** A directory with contents. */
  readonly isFull?: true;
}

export const linkType: BuiltInType<LinkWant, LinkState> = {
  name: 'link',
  argumentShape: SHAPES.LinkWant,
  title: ({ path, to }) => `link ${path} → ${to}`,
  resources: ({ path, to }) => [pathResource(path, { exists: true, type: 'link', content: to })],
  predict,
  builtInRemoval: ({ path }) => [removablePath({ path }, 'link')],
  validate({ path, to }) {
    if (hostPath(path) === '/') throw new Error(`'/' can't be a link`);
    if (to === '' || to.includes('\0')) throw new Error(`link ${path} needs a target`);
    if (to.endsWith('\n')) throw new Error(`link ${path} can't point to a name that ends with a newline`);
  },
  fact: ({ path, to }) => ({
    name: `link ${path}`,
    script: sh`if ${isItself({ path, to })}; then echo itself
elif [ -L "$p" ]; then echo link; readlink -- "$p"
elif [ "$p" -ef "$t" ] && [ "$(readlink -f -- "$p")" = "$(readlink -f -- "$t")" ]; then echo itself
elif [ -d "$p" ]; then if [ -n "$(ls -A -- "$p")" ]; then echo full; else echo directory; fi
elif [ -e "$p" ]; then echo other
elif [ -d "\${p%/*}/" ]; then echo absent
else echo orphan; fi`,
    guess: 'absent',
    parse: (reply) => parse(reply, path),
  }),
  diff,
  apply,
  expects:
    ({ to }) =>
    () =>
      sh`${`link\n${to}`}`,
  assumes(_, { kind, to }, found) {
    if (kind === 'link') return to === found.to ? undefined : sh`${`link\n${to}`}`;
    return kind === 'absent' ? sh`absent` : undefined;
  },
};

/**
 * Creates a symbolic link, or replaces it atomically.
 * @example
 * link({ path: '/opt/app/current', to: 'releases/1.4' })
 */
export const link = defineTask(linkType);

/** A shell condition. It sets `$p` to the path, and `$t` to the target. */
function isItself({ path, to }: LinkWant): Script {
  return sh`p=${hostPath(path)} t=${to.startsWith('/') ? to : `${posix.dirname(path)}/${to}`} &&
[ "\${p##*/}" = "\${t##*/}" ] && [ "\${p%/*}/" -ef "\${t%/*}/" ]`;
}

function parse({ stdout }: Reply, path: string): LinkState {
  const [kind, ...to] = stdout.split('\n');
  if (kind === 'link') return { kind, to: to.join('\n') };
  if (kind === 'itself')
    throw new Error(`the link ${path} would point to itself: its target is the same path`);
  if (kind === 'full') return { kind: 'directory', isFull: true };
  if (kind === 'directory' || kind === 'other' || kind === 'absent' || kind === 'orphan') return { kind };
  throw new Error(`unexpected output for ${path}: '${stdout}'`);
}

function predict(now: LinkState, { path }: LinkWant, pending: readonly Pending[]): LinkState {
  const kind = typeAfter(pending, path);
  if (kind === 'link')
    return { kind, to: pathStates(pending, path).findLast(({ type }) => type === kind)?.content };
  if ((kind ?? now.kind) === 'orphan' && getsParent(pending, path)) return { kind: 'absent' };
  if (kind === 'absent' || kind === 'orphan') return { kind };
  return kind === undefined || now.kind === 'link' ? now : { kind: kind === 'file' ? 'other' : kind };
}

function diff(
  { kind, to, isFull }: LinkState,
  want: LinkWant,
  pending: readonly Pending[],
): readonly Change[] {
  if (kind === 'orphan') requireParent({ kind }, hostPath(want.path), pending);
  if (kind === 'link') return to === want.to ? [] : [{ what: 'target', from: to, to: want.to }];
  if (kind === 'absent' || kind === 'orphan') return [{ what: 'link', from: 'absent', to: want.to }];
  const what = kind === 'directory' ? 'a directory' : 'a file';
  if (!want.force) throw new Error(`${want.path} is ${what}: set force: true to replace it with a link`);
  if (isFull)
    throw new Error(
      `${want.path} is not empty: move its contents, or put directory({ path: '${want.path}', state: 'absent', recurse: true }) before the link`,
    );
  return [{ what: 'link', from: what, to: want.to }];
}

function apply(want: LinkWant, _changes: readonly Change[], { kind }: LinkState): Apply {
  const path = hostPath(want.path);
  const parent = path.slice(0, path.lastIndexOf('/') + 1);
  const beside = `${parent}${besideName(path)}link`;
  const clear =
    kind === 'directory' ? sh`if [ -d ${path} ] && [ ! -L ${path} ]; then rmdir -- ${path}; fi` : sh`:`;
  const script = sh`if [ ! -d ${parent} ]; then printf "the directory %s doesn't exist\n" ${parent} >&2; exit 1; fi
${clear}
rm -f -- ${beside}
ln -s -- ${want.to} ${beside}
${newLink(path, renameOver(beside, path))}`;
  if (kind !== 'absent') return { script };
  const isAsFound = sh`${isAbsent(path)} && ! { ${isItself(want)}; }`;
  return { script, joint: jointNew({ isAsFound, change: sh`ln -sT -- ${want.to} ${path}` }) };
}
