import { defineFact, type Fact, sh } from '../../../../lib/index.ts';
import { fieldsOf } from '../../fields.ts';
import { setNode } from '../node/commands.ts';
import { DROP_IN, setFolders } from '../node/data-folder.ts';

/** A broker's name and directories. Paths have no symbolic links. */
export interface Location {
  readonly node: string;
  readonly hasLongName: boolean;
  /** The output of `hostname -f`. */
  readonly fqdn: string;
  /** The directory that contains the node's database directory. */
  readonly current: string;
  /** Whether `RABBITMQ_MNESIA_DIR` overrides that directory. */
  readonly isOverridden: boolean;
  /** The wanted directory, which is the current one by default. */
  readonly target: string;
  readonly targetExists: boolean;
  /** A file in the wanted directory that does not belong to RabbitMQ. */
  readonly otherFile: string | undefined;
  /** The nodes that have queues in the wanted directory. */
  readonly owners: readonly string[];
  /** The entries of the wanted directory that are named after a node. */
  readonly databases?: readonly string[];
  /** The mount point of the file system that the wanted directory is on now. */
  readonly mount: string;
  /** The mount points above either directory that /etc/fstab or the drop-in lists, but that have no file system. */
  readonly unmounted: readonly string[];
  readonly dropIn: string;
}

/** @param directory the value of `rabbit_data_dir` */
export function askLocation(directory = ''): Fact<Location> {
  return defineFact({
    name: 'node name and data directory',
    script: sh`${setNode}
${setFolders}
target=${directory}
current=$(realpath -m "$d/..")
target=$(realpath -m "\${target:-$current}")
printf '%s\n' "node=$node" "option=$name" "fqdn=$(hostname -f 2>/dev/null)" "current=$current" "target=$target" "override=$set_MNESIA_DIR"
if [ -d "$target" ]; then echo exists=yes; fi
for f in "$target"/*; do
  case \${f##*/} in *@* | lost+found | put-aside-*) ;; *) if [ -e "$f" ]; then echo "other=$f"; break; fi ;; esac
done
for other in "$target"/*@*; do
  if [ -d "$other" ]; then echo "database=\${other##*/}"; fi
  for f in "$other"/msg_stores/vhosts/*/queues/* "$other"/quorum/*/*/ "$other"/stream/*/; do
    if [ -e "$f" ]; then echo "owner=\${other##*/}"; break; fi
  done
done
mount=$target
while [ -n "$mount" ] && ! mountpoint -q "$mount"; do mount=\${mount%/*}; done
echo "mount=\${mount:-/}"
{ findmnt --fstab -rno TARGET || :; sed -n 's/^AssertPathIsMountPoint=//p' ${DROP_IN} || :; } 2>/dev/null | while read -r mount; do
  for f in "$current/\${d##*/}/" "$target/"; do
    case $f in "\${mount%/}"/*) [ "$mount" = / ] || mountpoint -q "$mount" || echo "unmounted=$mount" ;; esac
  done
done
sed 's/^/drop-in: /' ${DROP_IN} 2>/dev/null || :`,
    parse({ stdout }) {
      const fields = fieldsOf(stdout);
      const text = (name: string) => fields.get(name) ?? '';
      return {
        node: text('node'),
        hasLongName: text('option') === '-name',
        fqdn: text('fqdn'),
        current: text('current'),
        isOverridden: text('override') !== '',
        target: text('target'),
        targetExists: fields.has('exists'),
        otherFile: fields.get('other'),
        owners: stdout.match(/(?<=^owner=).+/gm) ?? [],
        databases: stdout.match(/(?<=^database=).+/gm) ?? [],
        mount: text('mount'),
        unmounted: [...new Set(stdout.match(/(?<=^unmounted=).+/gm))],
        dropIn: (stdout.match(/(?<=^drop-in: ).+/gm) ?? []).join('\n'),
      };
    },
  });
}
