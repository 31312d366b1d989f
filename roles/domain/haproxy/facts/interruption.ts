import { defineFact, type Fact, sh } from '../../../../lib/index.ts';
import { OWN_BACKENDS } from '../names.ts';
import { askFunction } from '../socket.ts';

/** Describes the last reload or restart that ended connections or will end them. */
const NOTE = '/run/haproxy/interruption';

const connections = sh`connections() {
  sum=
  for each in $(ask show stat -1 1 -1 2>/dev/null | sed -nE 's/^'${OWN_BACKENDS}',FRONTEND,[^,]*,[^,]*,([0-9]+),.*/\3/p'); do
    sum=$((\${sum:-0} + each))
  done
  printf '%s' "$sum"
}`;

/** The number of open client connections. Undefined while HAProxy does not run. */
export const connectionsFact: Fact<number | undefined> = defineFact({
  name: 'client connections of HAProxy',
  fresh: true,
  script: sh`${askFunction}
${connections}
connections`,
  parse: ({ stdout }) => (/^\d+$/.test(stdout.trim()) ? Number(stdout) : undefined),
});

/** The shell functions `connections`, which prints the number of client connections, and `note reload|restart REASON`. */
export const noteFunction = sh`${askFunction}
${connections}
note() {
  printf '%s %s %s\n' "$(cat /proc/sys/kernel/random/uuid)" "$1" "$2" >${NOTE}
}`;

/** A reload or restart of HAProxy by a handler. */
export interface Interruption {
  /** Differs for each one. */
  readonly id: string;
  readonly how: 'reload' | 'restart';
  readonly why: string;
}

/** The last interruption, if there was one since HAProxy was started. */
export const lastInterruption: Fact<Interruption | undefined> = defineFact({
  name: 'last reload of HAProxy',
  script: sh`cat ${NOTE} 2>/dev/null || :`,
  parse({ stdout }) {
    const [, id, how, why] = /^(\S+) (reload|restart) (.*)/.exec(stdout) ?? [];
    if (id === undefined || why === undefined) return undefined;
    return { id, how: how === 'restart' ? 'restart' : 'reload', why };
  },
});
