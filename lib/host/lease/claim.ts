// A claim reserves a host until the run takes its lease there. It is a marked process, so other runs treat it as a lease.

import { lines, type Script, sh } from '../../util/sh.ts';
import {
  type Author,
  defineUnderway,
  type EntryTerms,
  markShell,
  readUnderway,
  recordWord,
  type Underway,
} from './apply-record.ts';
import { findOthers, keepLogsOfOthers, type Rivals } from './guard.ts';
import { RECORD_END } from './lock-script.ts';
import { findTakeover } from './stamps.ts';

export interface ClaimTerms extends Rivals, Pick<EntryTerms, 'since'> {
  /** Identifies the claim among those of its run. */
  readonly id: string;
  /** With this, the claim lasts so long without a connection. Otherwise it lasts until its stdin ends. */
  readonly seconds?: number | undefined;
  /** It only tells other runs that the holder of this host waits for another host. */
  readonly isWaiting?: boolean | undefined;
  readonly follows?: boolean | undefined;
}

export type ClaimAnswer =
  | { readonly pid: number; readonly since: string; readonly stamps: readonly string[] }
  | { readonly others: readonly Underway[] };

/** Prints one line for {@link readClaim}. */
export function claimScript(author: Author, terms: ClaimTerms): Script {
  const { id, seconds, isWaiting, follows, since } = terms;
  const code = lines(
    markShell,
    isWaiting
      ? sh`others= stamps= since=- taken=`
      : lines(findOthers(author, terms), findTakeover(author, since)),
    sh`[ -z "$taken" ] || { printf 'taken %s\n' "$taken"; exit; }`,
    sh`if [ -n "$others" ]; then`,
    follows && keepLogsOfOthers(author.run),
    sh`printf 'busy %s\n' "$(printf %s "$others" | tr '\n' ${RECORD_END})"; exit; fi`,
    seconds === undefined
      ? sh`echo "held $$ $since$stamps"; while read -r line; do :; done`
      : sh`code=${sh`${markShell}; echo $$; exec >/dev/null; sleep ${seconds}; exit`.quoted()}
echo "held $($(command -v setsid) /bin/sh -c 'eval "$code"' "$0" </dev/null 2>/dev/null &) $since$stamps"`,
  );
  return sh`code=${code.quoted()}; export code LC_ALL=C PATH=/usr/sbin:/usr/bin:/sbin:/bin; cd /
exec /bin/sh -c 'eval "$code"' ${recordWord(author, { claim: id, isWaiting })}`;
}

/** @returns undefined if the host has not answered */
export function readClaim(line: string): ClaimAnswer | undefined {
  if (line.startsWith('busy ')) return { others: readUnderway(line.slice(5).replaceAll(RECORD_END, '\n')) };
  const [word, pid, since = '', ...stamps] = line.split(' ');
  return word === 'held' ? { pid: Number(pid), since, stamps } : undefined;
}

/** @returns the `$taken` of {@link findTakeover}, if the claim was refused for it */
export function readTakeover(line: string): string | undefined {
  return /^taken (.+)/s.exec(line)?.[1];
}

/** Ends the claims with this id. */
export function releaseScript(id: string): Script {
  return sh`${lines(defineUnderway(), sh`underway`)}
printf %s "$all" | while read -r group pid line; do
  case $line in *${`"claim":"${id}"`}*) [ "$group" = "$pid" ] && kill -KILL "-$pid" || kill -KILL "$pid" ;; esac
done`;
}
