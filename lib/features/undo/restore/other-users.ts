// Each user has their own records, so a newer run may be missing from those that undo has read.
import { applyName } from '../../../host/lease/apply-record.ts';
import { defineFact, type Fact } from '../../../model/fact.ts';
import { STAMPS } from '../../../model/host-state.ts';
import { sh } from '../../../util/sh.ts';
import { setMachine, USER_STORE } from '../store/location.ts';
import { linesOf, timesIn } from './read.ts';

/** A run of a user other than root. */
export interface UserRun {
  readonly user: string;
  /** The name of its records. Missing if only the stamp of its lease is visible. */
  readonly id: string | undefined;
  /** In milliseconds of this machine's clock. */
  readonly began: number;
}

export interface Users {
  /** The user who has asked. */
  readonly reader: string;
  readonly runs: readonly UserRun[];
}

/** Only root sees the records of other users. It reads none of their content. */
export function usersFact(): Fact<Users> {
  return defineFact({
    name: 'runs of other users',
    fresh: true,
    script: sh`id -un 2>/dev/null || echo UNKNOWN
${setMachine}
[ "$(id -u)" != 0 ] || cut -d: -f6 /etc/passwd | sort -u | while read -r home; do
  set -- "$home"/${USER_STORE}/*/run
  [ ! -f "$1" ] || (cd "\${1%/*/run}" && stat -c 'time %U:%n %Y %y' -- */run)
done
for stamp in ${`${STAMPS}${applyName()}.all.`}*; do stat -c 'time %U: %Y %y' -- "$stamp" 2>/dev/null; done
date '+time now %s 0.%N'`,
    parse(reply) {
      const [reader = '', ...rest] = linesOf(reply);
      const runs = timesIn(rest).flatMap(([name, began]) => {
        const [, user, id] = /^([^:]+):(?:([0-9a-f]+)\/run)?$/.exec(name) ?? [];
        return user === undefined || user === 'root' ? [] : { user, id, began };
      });
      return { reader, runs };
    },
  });
}
