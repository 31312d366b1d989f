import { defineFact, type Reply, type Script, sh } from '../../../lib/index.ts';
import { USERS } from '../../domain/haproxy/paths.ts';
import { showHaproxy, showKeepalived } from './shown.ts';

/** A running HAProxy or Keepalived. */
export interface Front {
  /** Its program, without symbolic links. */
  readonly program: string;
  readonly version: string | undefined;
  /** The path of its configuration; several are separated by commas. */
  readonly config: string;
  /** Whether ts-play wrote its configuration. */
  readonly isOwn: boolean;
  /** Its configuration. If others wrote it, the parts that may be secret are {@link HIDDEN}. */
  readonly text: string;
  /** The addresses with ports that HAProxy listens on. */
  readonly addresses: readonly string[];
}

/** What runs on a host in front of the brokers. */
export interface Fronts {
  readonly haproxy?: Front | undefined;
  readonly keepalived?: Front | undefined;
  /** The user of ts-play's stats page. */
  readonly statsUser?: string | undefined;
  /** The addresses of names in haproxy.cfg, as the host resolves them. */
  readonly resolved: ReadonlyMap<string, readonly string[]>;
}

/**
 * Prints the configuration files of the process whose folder in /proc is `$p`, one on a line. HAProxy can have several files and
 * folders. Of a folder it reads all `*.cfg`, in the order of their names.
 */
export const listConfigs: Script = sh`tr '\0' '\n' <"$p/cmdline" | sed -n '/^\(-f\|--use-file\)$/{n;p;}' | while read -r f; do
    case $f in /*) ;; *) f=$(readlink "$p/cwd")/$f ;; esac
    if [ -d "$f" ]; then LC_ALL=C ls "\${f%/}"/*.cfg 2>/dev/null; else echo "$f"; fi
  done`;

export const askFronts = defineFact<Fronts>({
  name: 'running HAProxy and Keepalived',
  script: sh`front() {
  p=$(grep -lx "$1" /proc/[0-9]*/comm 2>/dev/null | head -n 1) p=\${p%/comm}
  if [ -z "$p" ]; then return; fi
  echo "front $1 $(readlink "$p/exe")"
  echo "version $("$p/exe" -v 2>&1 </dev/null | sed -n '1s/^[^0-9]*\([0-9][^ ,]*\).*/\1/p')"
  f=$( ${listConfigs} )
  f=\${f:-$2}
  echo "$f" | sed 's/^/config /'
  own=yes
  for file in $f; do head -n 3 "$file" 2>/dev/null | grep -q ts-play || own=; done
  for file in $f; do
    if [ ! -f "$file" ]; then continue; fi
    if [ -n "$own" ]; then sed 's/^/own /' "$file"
    elif [ "$1" = haproxy ]; then ${showHaproxy} <"$file"
    else ${showKeepalived} <"$file"; fi
  done
}
front haproxy /etc/haproxy/haproxy.cfg
if [ -n "$p" ]; then
  sed -n 's/^[[:space:]]*server[[:space:]]*[^[:space:]]*[[:space:]]*\([A-Za-z][^:[:space:]]*\).*/\1/p' $f 2>/dev/null |
    sort -u | head -n 50 | while read -r name; do
      getent ahostsv4 "$name" | awk -v row="name $name" '$2 == "STREAM" { row = row " " $1 } END { print row }'
    done
fi
ss -Hltnp 2>/dev/null | while read -r _ _ _ address _ users; do
  case $users in *'"haproxy"'*) echo "address $address" ;; esac
done
sed -n 's/^ *user \([^ ]*\) .*/stats \1/p' ${USERS} 2>/dev/null
front keepalived /etc/keepalived/keepalived.conf
:`,
  parse,
});

function parse({ stdout }: Reply): Fronts {
  const rows = stdout.split('\n').map((line) => {
    const [, word = '', rest = ''] = /^(\w+) ?(.*)$/.exec(line) ?? [];
    return { word, rest };
  });
  const valuesOf = (word: string, from = rows) =>
    from.flatMap((each) => (each.word === word ? [each.rest] : []));
  const front = (name: string): Front | undefined => {
    const start = rows.findIndex(({ word, rest }) => word === 'front' && rest.startsWith(name));
    if (start < 0) return undefined;
    const next = rows.findIndex(({ word }, index) => index > start && word === 'front');
    const part = rows.slice(start, next < 0 ? undefined : next);
    const own = valuesOf('own', part);
    return {
      program: rows[start]?.rest.slice(name.length + 1) ?? '',
      version: valuesOf('version', part)[0] || undefined,
      config: valuesOf('config', part).join(', '),
      isOwn: own.length > 0,
      text: (own.length > 0 ? own : valuesOf('text', part)).join('\n'),
      addresses: [...new Set(valuesOf('address', part))],
    };
  };
  const names = valuesOf('name').map((row): [string, string[]] => {
    const [name = '', ...addresses] = row.split(' ');
    return [name, addresses];
  });
  return {
    haproxy: front('haproxy'),
    keepalived: front('keepalived'),
    statsUser: valuesOf('stats')[0],
    resolved: new Map(names),
  };
}

/** Whether the host is a proxy. */
export function isProxy(fronts: Fronts | undefined): boolean {
  return fronts?.haproxy !== undefined || fronts?.keepalived !== undefined;
}
