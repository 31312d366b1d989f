import { LOCKS } from '../../model/host-state.ts';
import { type Script, sh } from '../../util/sh.ts';
import { sha256Of } from '../../util/sha256.ts';
import { type Author, applyName, defineUnderway } from './apply-record.ts';
import { findUnderwayOrReserved } from './reservation.ts';

/** Separates the records, because they must be on one line. */
export const RECORD_END = '\x1e';
/** How often a locked file without a visible holder is tried, ten times a second: that process may be beginning or ending. */
const TRIES = 20;

/**
 * Prints `held` and the running applies, then holds the lock until stdin ends; or prints `busy` and who holds it.
 *
 * The holder is a marked process, so all users agree on it without a file. It also locks the lock's file, if that is a plain
 * one: earlier releases know only the file, and `hidepid` does not hide it. A holder of the same run is ended if it serves a
 * lost connection of this host. If it serves another name of the machine, both hold the lock.
 */
export function holdScript(name: string, host: string, { run, who, process, playbook }: Author): Script {
  const lock = `${applyName()}-lock-2 ${sha256Of(name, 16)} `;
  const holder = `${who} runs ${playbook} (process ${process}), since ${new Date().toISOString()}`;
  const code = sh`${defineUnderway()}
file=${`${LOCKS}/ts-play-${name.replaceAll('/', '%2f')}`} opened= tries=0
if command -v flock >/dev/null; then
  umask 022; [ -d ${LOCKS} ] || mkdir -p ${LOCKS}
  [ -e "$file" ] || [ -L "$file" ] || (set -C; : >"$file")
  [ ! -L "$file" ] && [ -f "$file" ] && command exec 9<"$file" && opened=1
fi 2>/dev/null
[ -n "$opened" ] || [ -e /proc/self/comm ] || { echo "a lock needs /proc, or the program flock and a readable $file"; exit 1; }
take() { taken=1; { printf %s "ts-lock-$$" >/proc/self/comm; } 2>/dev/null; }
while :; do
  taken=
  if [ -z "$opened" ] || flock -n 9; then take; fi
  ${findUnderwayOrReserved()}
  for pid in $locks; do
    line=; IFS= read -r line <"/proc/$pid/cmdline"
    case $line in
      *${`${lock}${run} ${sha256Of(host, 16)} `}*) kill "$pid" ;;
      *${`${lock}${run} `}*) take ;;
      *${lock}*) line=\${line#*${lock}* * }; printf 'busy %s\n' "$line"; exit ;;
    esac
  done 2>/dev/null
  [ -z "$taken" ] || break
  if [ $tries = ${TRIES} ]; then
    who=; [ "$(readlink /proc/self/fd/9)" != "$file" ] || read -r who <&9
    printf 'busy %s\n' "\${who:-an unknown run holds the lock}"; exit
  fi
  sleep 0.1; tries=$((tries + 1))
done
if [ -n "$all" ]; then all=$(printf %s "$all" | tr '\n' ${RECORD_END}); fi
printf 'held %s\n' "$all"
while read -r line; do :; done`;
  return sh`code=${code.quoted()}; export code
exec /bin/sh -c 'eval "$code"' ${`${lock}${run} ${sha256Of(host, 16)} ${holder}`}`;
}

/** Who holds the lock, if the script's line says `busy`. Earlier releases wrote their run and their process before that. */
export function holderIn(line: string): string | undefined {
  return /^busy (?:[0-9a-f]{12} \d+ )?(.*)$/s.exec(line)?.[1]?.replaceAll(/\p{Cc}+/gu, ' ');
}
