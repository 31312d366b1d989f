import { defineTask } from '../../model/define-task.ts';
import { lines, type Script, sh } from '../../util/sh.ts';
import { unitFiles } from '../services/unit.ts';
import { pathResource, pathStates } from '../support/path-resource.ts';
import { willExist } from '../support/pending.ts';

export interface PathRemoval {
  readonly path: string;
  /** The last two are files that are removed only if they are empty. An edit has created an `emptied` file. */
  readonly kind: 'file' | 'link' | 'directory' | 'data' | 'emptied';
}

interface Found {
  readonly type: string;
  /** The entries of a directory, or one item for a file with content. */
  readonly contents: readonly string[];
}

/** Removes a path, unless it holds data or somebody has replaced it with another type. */
export const removePath = defineTask<PathRemoval, Found>({
  name: 'removal',
  title: (want) => `${typeOf(want)} ${want.path} absent`,
  resources: ({ path }) => [{ ...pathResource(path, { exists: false }), claim: 'absent' }],
  fact: ({ path }) => ({
    name: `path ${path}`,
    script: sh`p=${path}
if [ -L "$p" ]; then echo link
elif [ -d "$p" ]; then echo directory; ls -A -- "$p"
elif [ -f "$p" ]; then echo file; [ ! -s "$p" ] || echo content
elif [ -e "$p" ]; then echo 'special file'
else echo absent; fi`,
    parse({ code, stdout, stderr }) {
      if (code !== 0) throw new Error(`can't read ${path}: ${stderr}`);
      const [type = '', ...contents] = stdout.split('\n');
      return { type, contents };
    },
  }),
  predict({ type, contents }, { path }, pending) {
    if (!willExist(pending, path, true)) return { type: 'absent', contents: [] };
    const isEmptied = pathStates(pending, path).at(-1)?.text === '';
    return {
      type,
      contents: contents.filter((name) => !isEmptied && willExist(pending, `${path}/${name}`, true)),
    };
  },
  warnings: (found, want) =>
    obstacle(found, want) && want.kind !== 'emptied'
      ? [`pruned keeps ${want.path}, because ${obstacle(found, want)}`]
      : [],
  diff: (found, want) =>
    found.type === 'absent' || obstacle(found, want)
      ? []
      : [{ what: found.type, from: 'present', to: 'absent' }],
  apply: ({ path, kind }) =>
    kind === 'directory' ? sh`rmdir -- ${path}` : lines(stopUnit(path), sh`rm -f -- ${path}`),
});

/** A unit that loses its only file would keep running, as the job of a timer may. */
function stopUnit(path: string): Script | false {
  const name = /^\/etc\/systemd\/system\/([^/@]+\.(?:service|timer|socket|path))$/.exec(path)?.[1];
  if (name === undefined) return false;
  return sh`other=
for file in ${unitFiles({ name }).filter((file) => file !== path)}; do [ ! -e "$file" ] || other=$file; done
[ -n "$other" ] || [ -L ${path} ] || ! systemctl show -p ActiveState -- ${name} | grep -q =activ || systemctl stop -- ${name}`;
}

function typeOf({ kind }: PathRemoval): string {
  return kind === 'link' || kind === 'directory' ? kind : 'file';
}

function obstacle({ type, contents }: Found, want: PathRemoval): string | false {
  if (type !== 'absent' && type !== typeOf(want)) return `it is now a ${type}`;
  return want.kind !== 'file' && contents.length > 0 && 'it is not empty';
}
