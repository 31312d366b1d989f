import { type Script, sh } from '../../lib/index.ts';
import { OWN_BACKENDS } from '../domain/haproxy/names.ts';
import { CONFIG, LOADED, PEM, PID_FILE, SOCKET } from '../domain/haproxy/paths.ts';
import { askFunction } from '../domain/haproxy/socket.ts';

/**
 * Keeps a copy of the configuration that HAProxy runs with. Call it before the file changes. If the file was changed
 * after HAProxy loaded it, there is no such copy.
 */
export const keepLoaded: Script = sh`if [ -S ${SOCKET} ] && [ -e ${PID_FILE} ] && [ -e ${CONFIG} ] &&
  [ -z "$(find ${CONFIG} -newer ${PID_FILE})" ]; then
  cp -- ${CONFIG} ${LOADED}
else rm -f -- ${LOADED}; fi`;

/** Like {@link keepLoaded}, but only root can read the copy. */
export const keepLoadedPrivate: Script = sh`(umask 077; rm -f -- ${LOADED}; ${keepLoaded})`;

/**
 * Shell functions about two configurations: `same WHAT` is true if the loaded one and the new one agree. Servers are only those of
 * our own sections, one `$backend` at a time; all other lines are settings. A new `hard-stop-after` is only for later reloads: the
 * running worker keeps its own even if HAProxy reloads now.
 */
const compare = sh`settings() { sed -E -e '/^listen '${OWN_BACKENDS}'$/,/^$/{/^    server /d;}' -e '/^ *#/d' -e '/^ *hard-stop-after /d' -e '/^ *$/d' "$1"; }
servers() { sed -n '/^listen '"$backend"'$/,/^$/s/^    server \([^ ]* [^ ]*\) .*/\1/p' "$1"; }
options() { sed -n '/^listen '"$backend"'$/,/^$/s/^    server [^ ]* [^ ]* //p' "$1" | sort -u; }
same() { [ "$("$1" ${LOADED})" = "$("$1" ${CONFIG})" ]; }`;

/** `join NAME ADDRESS OPTION…` adds a server, or changes the address of an existing one. The runtime socket takes no host names. */
const join = sh`join() {
  name=$1 address=$2
  shift 2
  case $address in
    \[*\]:*) ;;
    *[!0-9.:]*)
      ip=$(getent ahosts "\${address%:*}" | sed -n '1s/ .*//p')
      case $ip in
        '') why="the name \${address%:*} has no address"; return 1 ;;
        *:*) ip="[$ip]" ;;
      esac
      address=$ip:\${address##*:} ;;
  esac
  case " $running " in
    *" $name "*)
      ip=\${address%:*}
      ip=\${ip#\[}
      ask set server "$backend/$name" addr "\${ip%\]}" port "\${address##*:}" >/dev/null || return ;;
    *)
      answer=$(ask add server "$backend/$name" "$address" "$@") || return
      case $answer in *registered*) ;; *) why="HAProxy can't add a server: $answer"; return 1 ;; esac ;;
  esac
  tell enable health "$backend/$name" && tell set server "$backend/$name" state ready
}`;

/** `leave NAME` removes a server. One that has connections only gets no new ones, and is removed with a later change. */
const leave = sh`leave() {
  tell set server "$backend/$1" state drain || return
  open=$(ask show stat "$backend" 4 -1 | sed -n "s/^$backend,$1,[0-9]*,[0-9]*,\([0-9]*\),.*/\1/p")
  if [ "$open" = 0 ]; then
    tell set server "$backend/$1" state maint || return
    ask del server "$backend/$1" >/dev/null
  else printf '%s keeps its %s connections and gets no new ones\n' "$1" "$open"; fi
}`;

const updateServers = sh`${compare}
${join}
${leave}
update_servers() {
  if [ -z "$(find ${LOADED} -newer ${PID_FILE} 2>/dev/null)" ]; then
    why='it is not known which configuration HAProxy runs with'
    return 1
  fi
  backends=$(sed -nE 's/^listen ('${OWN_BACKENDS}')$/\1/p' ${CONFIG})
  for backend in $backends; do
    if ! same settings || ! same options; then why='more than the list of servers changed'; return 1; fi
  done
  for backend in $backends; do update_backend || return; done
}
update_backend() {
  options=$(options ${CONFIG})
  case $options in *'
'*) why='its servers have different options'; return 1 ;; esac
  running=$(ask show servers state "$backend" | sed -n 's/^[0-9]* '"$backend"' [0-9]* \([^ ]*\) .*/\1/p')
  [ -n "$running" ] || return
  running=$(printf '%s ' $running)
  loaded=$(servers ${LOADED}) wanted=$(servers ${CONFIG})
  while read -r name address; do
    case "
$loaded
" in *"
$name $address
"*) case " $running" in *" $name "*) continue ;; esac ;; esac
    join "$name" "$address" $options || return
  done <<END
$wanted
END
  for name in $running; do
    case "
$wanted" in *"
$name "*) ;; *) leave "$name" || return ;; esac
  done
}`;

const updateCertificate = sh`update_certificate() {
  # An empty line ends the input.
  { printf 'set ssl cert %s <<\n' ${PEM}; grep -v '^[[:space:]]*$' ${PEM}; echo; } | send >/dev/null || return
  answer=$(ask commit ssl cert ${PEM})
  case $answer in *Success*) return ;; esac
  ask abort ssl cert ${PEM} >/dev/null
  why="HAProxy can't replace the certificate: $answer"
  return 1
}`;

/**
 * The shell function `update FILE…`. It makes the running HAProxy use the files that are newer than itself, without a
 * reload. It can do that for a changed list of servers and for a changed certificate. Otherwise it fails, and `why` is the
 * reason; the reload that must follow also corrects what is half done.
 */
export const updateFunction: Script = sh`${askFunction}
${updateServers}
${updateCertificate}
update() {
  why=
  now=${`${PID_FILE}.now`}
  { [ -S ${SOCKET} ] && [ -e ${PID_FILE} ] && : >"$now"; } || return
  for file in $(find "$@" -maxdepth 0 -newer ${PID_FILE}); do
    case $file in
      ${CONFIG}) update_servers || return ;;
      ${PEM}) update_certificate || return ;;
      *) why="$file changed"; return 1 ;;
    esac
  done
  # A file that changes in the meantime is still newer.
  touch -r "$now" ${PID_FILE}
}`;
