// Before a run changes a file that the broker reads only when it starts, it keeps a copy. The copies belong to one start of the broker.
// They go when it has started again and serves clients: until then, the record of the restart holds them.

import { defineFact, defineTask, lines, type Script, sh, type Task } from '../../../../lib/index.ts';
import { OUT_FOLDER } from '../../markers/out-of-service.ts';
import { hasResource } from '../../resources.ts';
import { brokerWord } from '../erlang/call.ts';
import { BROKER_SERVICE } from '../node/commands.ts';

const FOLDER = '/var/lib/ts-play/rabbitmq/previous-settings-v1';
/** The time of the start that the copies belong to. */
const STARTED = `${FOLDER}/started`;
/** A line for each file: `read PATH` if the broker has read it at that start, else `unread PATH`. One without a copy did not exist. */
const LIST = `${FOLDER}/files`;
const RECORD = `${OUT_FOLDER}/restarting`;

/**
 * Sets `$started` to the start of the broker as a Unix time, empty if it does not run, and `$kept_for` to the one that the copies
 * belong to. Defines `as_before PATH`: true if the file is like its copy.
 */
export const readStart: Script = sh`started= kept_for=
s=$(systemctl show -p ActiveState,ExecMainStartTimestamp ${BROKER_SERVICE} 2>/dev/null) || :
case $s in *ActiveState=active*)
  t=\${s#*ExecMainStartTimestamp=}
  t=\${t%%
*}
  if [ -n "$t" ]; then started=$(date -d "$t" +%s); fi ;;
esac
if [ -r ${STARTED} ]; then read -r kept_for <${STARTED} || :; fi
as_before() {
  copy=${FOLDER}/\${1##*/}
  if [ -e "$copy" ]; then [ -e "$1" ] && [ "$(cat "$1")" = "$(cat "$copy")" ]; else [ ! -e "$1" ]; fi
}`;

/** After {@link readStart}: true if the file `$f` has again the content that the running broker has read. */
export const isAsRead: Script = sh`{ [ -n "$kept_for" ] && [ "$kept_for" = "$started" ] &&
  grep -qsxF "read $f" ${LIST} && as_before "$f"; }`;

/** Removes the copies unless they belong to the broker that runs. */
export const forgetOutdated: Script = sh`if [ -d ${FOLDER} ]; then
  ${readStart}
  if [ -z "$started" ] || [ "$kept_for" != "$started" ]; then rm -rf ${FOLDER}; fi
fi`;

/** The same, but not while a restart is unfinished. */
export const forgetSettled: Script = sh`if [ ! -e ${RECORD} ]; then
${forgetOutdated}
fi`;

/** Copies a file, unless it has a copy. */
export function keep(path: string): Script {
  return sh`(
${forgetSettled}
${readStart}
if [ -n "$started" ] && [ -z "$kept_for" ]; then
  mkdir -p ${FOLDER}
  chmod 700 ${FOLDER}
  echo "$started" >${STARTED}
  kept_for=$started
fi
f=${path} state=read
if [ -n "$kept_for" ] && ! grep -qsxF -e "read $f" -e "unread $f" ${LIST}; then
  if [ -e "$f" ]; then
    cp -p "$f" ${FOLDER}/
    if [ "$(stat -c %Z "$f")" -ge "$kept_for" ]; then state=unread; fi
  fi
  printf '%s %s\n' "$state" "$f" >>${LIST}
fi
)`;
}

/** The same tasks, but those that change one of these files keep its previous content first. Costs nothing without a change. */
export function keepingPrevious(
  paths: readonly string[],
  tasks: readonly Task[],
  how = keep,
): readonly Task[] {
  return tasks.map((task) => {
    const path = paths.find((each) => hasResource(task, `file ${each}`));
    return path === undefined ? task : { ...task, prelude: () => how(path) };
  });
}

/** Prints the files that are not like their copies. */
export const listChanged: Script = sh`${readStart}
if [ -e ${LIST} ]; then
  while read -r state f; do as_before "$f" || printf '%s\n' "$f"; done <${LIST}
fi`;

/** Prints `kept` if there are copies. */
export const askKept: Script = sh`if [ -s ${LIST} ]; then echo kept; fi`;

/** True if the lines of the file `$f` that match are like those of its copy. */
export function isAlikeIn(pattern: string): Script {
  return sh`[ "$(grep -s ${pattern} "$f")" = "$(grep -s ${pattern} ${FOLDER}/"\${f##*/}")" ]`;
}

/** Removes the copies of certificates and keys. */
export const forgetPemCopies: Script = sh`sed -i '/\.pem$/d' ${LIST}
rm -f ${FOLDER}/*.pem`;

/** Clears Erlang's cache of certificates and keys, so that the broker reads its files without a restart. Sets `$answer`. */
export const rereadCertificates: () => Script = brokerWord<[]>('broker_config:forget_certificates');

/** Gives the files their previous content. Erlang's cache notices only a newer file. */
export const restorePrevious: Script = sh`( ${listChanged} ) | while read -r f; do
  copy=${FOLDER}/\${f##*/}
  if [ -e "$copy" ]; then cp -p "$copy" "$f" && touch "$f"; else rm -f "$f"; fi
done`;

/** The files that ts-play has changed since the broker started. */
export const askUnread = defineFact<readonly string[]>({
  name: 'settings that the broker has not read',
  script: sh`${readStart}
if [ -n "$started" ] && [ "$kept_for" = "$started" ]; then
${listChanged}
fi`,
  parse: ({ stdout }) => stdout.split('\n').filter(Boolean),
});

/** Takes back the changes that the running broker has not read yet, so that its next start does not read them. */
export const unreadTakenBack = defineTask<{ readonly host: string }, readonly string[]>({
  name: 'rabbit-unread-taken-back',
  title: ({ host }) => `${host} keeps its previous settings`,
  fact: () => askUnread,
  diff: (paths) => paths.map((what) => ({ what, to: 'as before' })),
  apply: (_want, _changes, paths) =>
    lines(restorePrevious, paths.some((path) => path.endsWith('.pem')) && rereadCertificates()),
});

/**
 * What an interrupted run, or a failed step, has left of a restart. `begun`: the broker may be out of service. `untried`: it has
 * stopped since, and nobody has seen it serve clients with its new settings. `failing`: the same, and it does not boot.
 */
export type Unfinished = 'begun' | 'untried' | 'failing';

export const askUnfinished = defineFact<Unfinished | undefined>({
  name: 'record of an interrupted restart',
  script: sh`if [ -e ${RECORD} ]; then
  ${readStart}
  if [ ! -s ${LIST} ] || [ "$kept_for" = "$started" ]; then echo begun
  elif [ -n "$started" ]; then echo untried
  else
    case $(systemctl show -p ActiveState,SubState,NRestarts ${BROKER_SERVICE}) in
      *ActiveState=inactive*) echo untried ;;
      *ActiveState=failed* | *SubState=auto-restart* | *NRestarts=[1-9]*) echo failing ;;
      *) echo untried ;;
    esac
  fi
fi`,
  parse: ({ stdout }) => (['begun', 'untried', 'failing'] as const).find((each) => each === stdout.trim()),
});
