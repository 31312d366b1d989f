// After a reload, HAProxy's old worker keeps its connections but checks no server. The master's socket could reach that worker, but
// only after a restart. So a script connects to the worker's runtime socket before each reload, and keeps that connection.

import { posix } from 'node:path';
import { daemonReload, directory, file, sh, type Task } from '../../lib/index.ts';
import { OWN_BACKENDS } from '../domain/haproxy/names.ts';
import { OLD_WORKER_DROP_IN, OLD_WORKER_SCRIPT, program, SOCKET } from '../domain/haproxy/paths.ts';
import { askFunction } from '../domain/haproxy/socket.ts';
import type { HaproxyVars } from '../domain/settings/haproxy.ts';
import { reloadLines } from './unit.ts';

const HEADER = '# Written by ts-play (role haproxy-build): changes made here are lost.';

// Each runs a command with the socket as its standard input.
const PERL = '$s = IO::Socket::UNIX->new(Peer => shift) or die "$!\\n"; open STDIN, "<&", $s; exec @ARGV';
const PYTHON = `import os, socket, sys
s = socket.socket(socket.AF_UNIX)
s.connect(sys.argv[1])
os.dup2(s.fileno(), 0)
os.execvp(sys.argv[2], sys.argv[2:])`;

/** The script that systemd runs before a reload. It continues in the background until the old worker has no connections. */
export function oldWorkerScript(): string {
  const body = sh`# This script is for bash, not for POSIX sh.
# shellcheck disable=SC3000-SC3999
if [ "\${1-}" != connected ]; then
  if command -v perl >/dev/null; then exec perl -MIO::Socket::UNIX -e ${PERL} ${SOCKET} bash "$0" connected
  elif command -v python3 >/dev/null; then exec python3 -c ${PYTHON} ${SOCKET} bash "$0" connected
  else exec socat UNIX-CONNECT:${SOCKET} "EXEC:bash $0 connected,nofork"; fi
fi
exec 3<&0 </dev/null >&2
${askFunction}
# Asks the old worker. An answer follows the prompt, and ends with an empty line.
old() {
  printf '%s\n' "$*" >&3 || return
  while IFS= read -r -t 10 line <&3; do
    line=\${line#> }
    [ -n "$line" ] || return 0
    printf '%s\n' "$line"
  done
  return 1
}
# A stopped worker refuses "shutdown sessions server".
close() {
  for session in $(old show sess | grep -F " be=\${1%/*} srv=\${1#*/} " | cut -d: -f1); do
    old shutdown session "$session"
  done
}
# The servers that are down in the current worker, if another one has passed its check and can take their clients.
failed() {
  local row server down=() up=' '
  while IFS=, read -ra row; do
    [[ \${row[0]} =~ ^$backends$ ]] || continue
    case \${row[17]},\${row[36]} in
      DOWN*) down+=("\${row[0]}/\${row[1]}") ;;
      UP*OK) up+="\${row[0]} " ;;
    esac
  done
  for server in "\${down[@]}"; do
    if [[ $up == *" \${server%/*} "* ]]; then echo "$server"; fi
  done
}
backends=${OWN_BACKENDS} closed=' '
old prompt || exit
while sleep 0.5 && info=$(old show info); do
  case $info in
    *$'\nStopping: 0\n'*) ((SECONDS < 60)) && continue || break ;;
    *$'\nCurrConns: 0\n'*) break ;;
  esac
  for server in $(ask show stat -1 4 -1 2>/dev/null | failed); do
    [[ $closed == *" $server "* ]] && continue
    close "$server"
    closed+="$server "
  done
done &`;
  return `#!/bin/bash\n${HEADER}\n${body}\n`;
}

/** A drop-in file adds the script to the reload, because a change of the unit would restart HAProxy. */
export function oldWorkerTasks(vars: HaproxyVars): readonly Task[] {
  const commands = reloadLines(program(vars), [`-/bin/bash ${OLD_WORKER_SCRIPT}`]);
  const attributes = { owner: 'root', group: 'root', mode: '0644' };
  const tags = ['config'];
  return [
    file({ path: OLD_WORKER_SCRIPT, content: oldWorkerScript(), ...attributes }, { tags }),
    directory({ path: posix.dirname(OLD_WORKER_DROP_IN) }, { tags }),
    file(
      {
        path: OLD_WORKER_DROP_IN,
        content: `${HEADER}\n[Service]\nExecReload=\n${commands}\n`,
        ...attributes,
      },
      { tags, notify: daemonReload },
    ),
  ];
}
