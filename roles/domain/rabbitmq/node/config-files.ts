import { lines, type Script, sh } from '../../../../lib/index.ts';
import { readSettings } from './commands.ts';

const FOLDER = '/etc/rabbitmq';
const DROP_INS = `${FOLDER}/conf.d`;

/**
 * Finds the configuration files as the broker does: rabbitmq-env.conf or the unit may name other ones. It prefers a main file in
 * the old format, with Erlang terms, and reads it like advanced.config, which it ignores then.
 *
 * Sets `$main` to the main file, also if there is none. The broker reads `$c` (empty for the old format), `$d` (a pattern, to be
 * used without quotes) and `$a`, in this order: the last one wins.
 */
export const setConfigFiles: Script = sh`${readSettings}
c=$set_CONFIG_FILE a=$set_ADVANCED_CONFIG_FILE d=$set_CONFIG_FILES
c=\${c:-$broker_prefix${FOLDER}/rabbitmq} a=\${a:-$broker_prefix${`${FOLDER}/advanced.config`}}
for f in "$c" "$c.config" "$c.conf"; do
  if [ -f "$f" ]; then c=$f; break; fi
done
main=$c
case $c in *.config) a=$c c= ;; esac
case $d in '') d=$broker_prefix${DROP_INS}/*.conf ;; ${DROP_INS} | ${DROP_INS}/ | ${DROP_INS}/\* | ${DROP_INS}/\*.conf) d=${DROP_INS}/*.conf ;; esac
if [ -d "$d" ]; then d=$d/*; fi`;

/** Commands of sed that join a file of Erlang terms to one line, without comments, spaces and single quotes. */
export const ONE_LINE = "s/%.*//;H;$!d;x;s/[[:space:]']//g";

/**
 * Prints `KEY=VALUE` for these keys of rabbitmq.conf in the order in which the broker reads them, so the last line counts. In files
 * with Erlang terms, it finds a key without a dot whose value is an atom. It overwrites the variables of {@link setConfigFiles}.
 */
export function printSettings(...keys: readonly string[]): Script {
  const terms = keys.filter((key) => !key.includes('.'));
  return lines(
    sh`${setConfigFiles}
# shellcheck disable=SC2086
sed -nE ${`s/^[[:space:]]*(${keys.join('|')})[[:space:]]*=[[:space:]]*'?([^[:space:]'#]*).*/\\1=\\2/p`} "$c" $d 2>/dev/null || :`,
    terms.length > 0 &&
      sh`sed -nE ${`${ONE_LINE};s/.*[{](${terms.join('|')}),([a-z_]+)[}].*/\\1=\\2/p`} "$a" 2>/dev/null || :`,
    sh`echo`,
  );
}

/** The first line of a rabbitmq.conf or advanced.config that was written from variables, after the sign of a comment. */
export const WRITTEN = 'Written by ts-play: what is changed here by hand is undone by the next run.';

/** Prints `written=PATH` for each of these files that begins with {@link WRITTEN}. */
export function printWritten(paths: Script): Script {
  return sh`for f in ${paths}; do
  first=
  if [ -r "$f" ]; then read -r first <"$f" || :; fi
  case $first in ${`# ${WRITTEN}`} | ${`%% ${WRITTEN}`}) echo "written=$f" ;; esac
done`;
}

/** The paths that {@link printWritten} has printed. */
export function writtenIn(stdout: string): readonly string[] {
  return stdout.match(/(?<=^written=).+$/gm) ?? [];
}
