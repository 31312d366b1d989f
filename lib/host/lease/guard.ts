import { LOGS } from '../../model/host-state.ts';
import { lines, type Script, sh } from '../../util/sh.ts';
import { findCaveats } from '../caveats.ts';
import { sweepScript } from '../uploads.ts';
import { keepLog, sweepLogs } from './apply-log.ts';
import { type ApplyRecord, defineAlive, defineUnderway } from './apply-record.ts';

/** The id of the reply of a payload that was refused: it lists what other runs have on the host. */
export const REFUSED = 'refused';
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

/**
 * Begins the first change of a shell. Refuses it while another run is changing the host; otherwise confirms the lease, and
 * removes the files of interrupted runs.
 */
export function guard({ run, terms }: ApplyRecord, log = ''): Script {
  return lines(
    defineUnderway(),
    sh`underway`,
    // The others can only be runs that are being refused.
    terms?.after !== undefined &&
      sh`${defineAlive}
log=${terms.after}
if own "$log" && [ -e "$log/held" ] && read -r shell parents <"$log/shell" && alive "$shell"; then all=; fi`,
    sh`if [ -n "$all" ] && others=$(printf %s "$all" | grep -v ${`^[0-9]* [0-9]* [01] ${run} `}); then`,
    terms?.follows &&
      sh`for log in ${LOGS}*; do case $others in *"$log\",\"mark"*) ${keepLog(run)} ;; esac; done`,
    sh`mark begin ${REFUSED}; printf '%s\n' "$others"; mark end ${REFUSED} ${REFUSED_CODE}; exit 0
fi
log=${log}; ! own "$log" || true >"$log/held"
mark begin ${CAVEATS}; ${findCaveats}; mark end ${CAVEATS} 0`,
    sweepScript(run),
    sweepLogs(),
    sh`unset all locks others at pid line left name of by shell parents group abandoned log chain was stat`,
  );
}
