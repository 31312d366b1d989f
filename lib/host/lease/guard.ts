import { LOGS } from '../../model/host-state.ts';
import { lines, type Script, sh } from '../../util/sh.ts';
import { findCaveats } from '../caveats.ts';
import { sweepScript } from '../uploads.ts';
import { keepLog, sweepLogs } from './apply-log.ts';
import {
  type ApplyRecord,
  type Author,
  defineAlive,
  defineUnderway,
  type EntryTerms,
} from './apply-record.ts';
import { findUnderwayOrReserved, NO_PROCESS, removeUsedReservations } from './reservation.ts';
import { findNewStamp, findTakeover, readStamps, writeStamp } from './stamps.ts';

/** The id of the reply of a payload that was refused: it lists what other runs have on the host. */
export const REFUSED = 'refused';
/** The id of a further reply of a refused payload: the run that has taken the host from this one. */
export const TAKEN = 'taken';
/** The id of the reply that confirms a lease, with the state of the host. */
export const SINCE = 'since';
/** The id of the reply with the host's caveats. */
export const CAVEATS = 'caveats';
/** The id of the reply with the identity of the change, for runs that follow it. */
export const IDENTITY = 'identity';
/** The exit code of a refused payload: `EX_TEMPFAIL`. */
const REFUSED_CODE = 75;

/** Writes the identity of a payload's change into its log. */
export function nameChange({ change }: ApplyRecord): Script {
  return sh`mark begin ${IDENTITY}; echo ${change}; mark end ${IDENTITY} 0`;
}

/** Begins each later change of a shell. Refuses it if something has ended the lease, but not the shell. */
export function requireLease(): Script {
  return sh`${defineAlive}
alive "$owner" || { mark begin ${REFUSED}; mark end ${REFUSED} ${REFUSED_CODE}; exit 0; }`;
}

/** Which processes of other runs count. */
export interface Rivals extends Pick<EntryTerms, 'claim'> {
  /** The runs that have ended, so that their claims mean nothing. */
  readonly dead?: readonly Pick<Author, 'run' | 'process'>[] | undefined;
}

/**
 * Sets `$stamps`, and `$others` to the lines of `underway` that keep this run from the host. There are none while the run
 * has its claim, its reservation or a lease with a stamp: the others can then only be runs that are being refused. It looks twice, because
 * one look can miss both a process that ends and the one that takes over from it.
 */
export function findOthers({ run, project }: Author, { claim, dead = [] }: Rivals = {}): Script {
  return lines(
    defineUnderway(),
    sh`others= held= newline='
'
for look in 1 2; do
  ${findUnderwayOrReserved()}
  ${readStamps({ project })}
  while [ -n "$all" ]; do
    line=\${all%%"$newline"*}; all=\${all#*"$newline"}; by=\${line#* }; pid=\${by%% *}; by=\${by#* * }
    case $by in ${`${run} `}*)
      [ "$pid" != ${NO_PROCESS} ] || held=1
      case "$stamps "${`${run}.${claim}.`} in *${` ${run}`}".$pid."*) held=1 ;; esac; continue ;;
    esac`,
    ...dead.map(
      (each) =>
        sh`case $by in ${`${each.run} `}*${`"process":"${each.process}"`}*'"claim":"'*) continue ;; esac`,
    ),
    project !== undefined &&
      sh`case $by in *${`"project":"${project}"`}*) ;; *'"project":"'*) continue ;; esac`,
    sh`others=$others$line$newline
  done
  [ -z "$others$held" ] || break
done
[ -z "$held" ] || others=`,
  );
}

/** Keeps the logs of `$others` for a run that follows them. */
export function keepLogsOfOthers(run: string): Script {
  return sh`for log in ${LOGS}*; do case $others in *"$log\",\"mark"*) ${keepLog(run)} ;; esac; done`;
}

/**
 * Begins the first change of a shell. Refuses it while another run has the host, or if one has had it since this run's first
 * probe or lease; otherwise confirms the lease, and removes the files of interrupted runs.
 */
export function guard(record: ApplyRecord, log = ''): Script {
  const { run, terms } = record;
  return lines(
    findOthers(record, terms),
    sh`outdated=`,
    terms?.seen && findNewStamp(terms.seen, run),
    findTakeover(record, terms?.since),
    sh`if [ -n "$others$outdated$taken" ]; then
[ -z "$taken" ] || { mark begin ${TAKEN}; printf %s "$taken"; mark end ${TAKEN} 0; }`,
    terms?.follows && keepLogsOfOthers(run),
    sh`mark begin ${REFUSED}; printf %s "$others"; mark end ${REFUSED} ${REFUSED_CODE}; exit 0
fi
log=${log}; ! own "$log" || true >"$log/held"
${writeStamp(record)}
mark begin ${SINCE}; printf %s "$since"; mark end ${SINCE} 0
mark begin ${CAVEATS}; ${findCaveats}; mark end ${CAVEATS} 0`,
    removeUsedReservations(run),
    sweepScript(run),
    sweepLogs(),
    sh`unset all locks others at pid line left name of by shell parents group abandoned log chain was stat`,
    sh`unset held newline look stamps outdated file since taken first`,
  );
}
