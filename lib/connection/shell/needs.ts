import { type Script, sh } from '../../util/sh.ts';

/** The programs that the engine and the tasks for files use on every host. */
const PROGRAMS =
  'timeout stat sha256sum base64 readlink mktemp cat cut date head id tail tee tr wc grep sed'.split(' ');

/** What to do about a missing thing; all others are in coreutils. */
const REMEDIES: Readonly<Record<string, string>> = {
  '/proc': 'mount /proc',
  grep: 'install grep',
  sed: 'install sed',
  getent: 'install getent (libc-bin, glibc-common or musl-utils)',
};

/**
 * Ends a payload before its first script if the host lacks something: a script would take "not found" for an answer, such as
 * "this user does not exist". Only `stat` is started for this. It needs the function `mark` of a payload.
 * @param isFirst whether to check what all payloads need; `getent` is checked where a script uses it
 */
export function checkNeeds(scripts: readonly Script[], isFirst: boolean): Script | false {
  const usesGetent = scripts.some((script) => needsGetent(script.reveal()));
  if (!isFirst && !usesGetent) return false;
  const system = sh`[ -r /proc/self/stat ] || lacks=$lacks,/proc
! command -v stat >/dev/null || stat -c %a / >/dev/null 2>&1 || lacks=$lacks,stat-c`;
  return sh`lacks=
for name in ${[...(isFirst ? PROGRAMS : []), ...(usesGetent ? ['getent'] : [])]}; do command -v $name >/dev/null || lacks=$lacks,$name; done
${isFirst ? system : sh``}
[ -z "$lacks" ] || { mark lacks "\${lacks#,}"; exit 0; }; unset lacks name`;
}

function needsGetent(code: string): boolean {
  return /\bgetent (?:passwd|group|g?shadow|a?hosts)/.test(code) && !code.includes('command -v getent');
}

/** The error's text for what {@link checkNeeds} has reported. */
export function unsupported(lacks: readonly string[]): readonly [what: string, why: string, next: string] {
  const names = lacks.map((name) => (name === 'stat-c' ? 'a stat with the option -c' : name));
  return [
    `the host is not supported: it lacks ${names.join(', ')}`,
    'hosts need Linux with coreutils or BusyBox; macOS and the BSDs can only be controllers',
    `on a Linux host: ${[...new Set(lacks.map((name) => REMEDIES[name] ?? 'install coreutils'))].join('; ')}`,
  ];
}
