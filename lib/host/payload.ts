import { callAs, defineAs, defineSudoOnTerminal } from '../connection/become/as-user.ts';
import type { FrameReader } from '../connection/shell/frame.ts';
import { checkNeeds } from '../connection/shell/needs.ts';
import type { Repetition } from '../connection/shell/repetition.ts';
import { END_AS_USER, limited } from '../connection/shell/time-limit.ts';
import type { Expectation } from '../model/task.ts';
import { checkingPipes } from '../model/user-pipes.ts';
import type { Secret } from '../util/secrets/secret.ts';
import { lines, type Script, sh } from '../util/sh.ts';
import { defineBoot } from './boot.ts';
import { claimPayload, endPayload, relayed } from './lease/apply-log.ts';
import {
  type ApplyRecord,
  type Author,
  defineChain,
  markShell,
  recordedShell,
} from './lease/apply-record.ts';
import { guard, nameChange, requireLease } from './lease/guard.ts';
import { writeReceipt } from './lease/receipt.ts';
import { readStamps } from './lease/stamps.ts';

/** One script of a payload, and the user to run it as, if that differs from the payload's user. */
export interface Part {
  readonly id: string;
  readonly script: Script;
  readonly as?: string | undefined;
  /** True for an apply: it runs with `set -eu`, and when it fails, the rest of the payload is skipped. */
  readonly apply?: boolean;
  /** If its reply is another, or the payload is older than {@link SEQUENCE_SECONDS}, the rest of the payload is skipped. */
  readonly required?: RequiredReply;
  /**
   * For a script without a reply, whose failure changes nothing. `exit` runs at {@link END_SEGMENT} or when the payload ends, also
   * after a failure, and its lines become notices. `postponed` runs when the payload ends before {@link DROP_POSTPONED}.
   * `inline` runs in the payload's own shell, and may call `mark`.
   */
  readonly aside?: 'now' | 'exit' | 'postponed' | 'inline';
  /** Its script and its output may have secrets that the run does not know, so no listener gets them. */
  readonly isPrivate?: boolean;
  /** Whether it runs with the `PATH` and the umask of the host's login, instead of the fixed values. */
  readonly hasHostSettings?: boolean;
  /** Whether the sudo of `as` gets a terminal. */
  readonly hasTerminal?: boolean | undefined;
  /** Called when all output of the earlier parts has arrived. */
  readonly onBegin?: (frames: FrameReader) => void;
  /** Repeats the script. It must be the only part of its payload. */
  readonly repetition?: Repetition;
}

/** The reply that a probe must have. */
export interface RequiredReply {
  readonly output: Expectation;
  /** Default 0. */
  readonly code?: number;
  /** Whether it must print no error. */
  readonly isSilent?: boolean;
}

/** Runs the scripts that wait for the end of the payload now. */
export const END_SEGMENT: Part = { id: 'end', aside: 'inline', script: sh`eval "\${at_exit-}"; at_exit=` };

export const DROP_POSTPONED: Part = { id: 'drop', aside: 'inline', script: sh`at_end=` };

const TRAP_EXIT = sh`trap 'eval "\${at_exit-}\${at_end-}"' EXIT`;

/** For how many seconds a payload begins further changes. So each of them has its whole time limit. */
export const SEQUENCE_SECONDS = 30;

/** Defines `with_host_settings COMMAND`. It must precede the prelude, which replaces these settings. */
const saveHostSettings = sh`host_path=$PATH; host_umask=$(umask)
with_host_settings() { PATH=$host_path; umask "$host_umask"; "$@"; }`;

/** Defines `answers CODE EXIT TEST`, which prints the output of the code, and ends like it. It ends with 255 if the test fails. */
const defineAnswers = sh`answers() {
  answer=$(code=$1; set --; eval "$code" </dev/null); [ $? = "$2" ] && eval "$3" || return 255
  printf '%s\n' "$answer"; return "$2"
}`;

/**
 * Defines `is_accepted EXIT`, which follows `answers`. It also fails after `stopSequences`, when the payload is too old, and when it has
 * other parent processes than at its start: then the controller is gone. That test is slow, so it runs at most every tenth of a second.
 */
const defineIsAccepted = (log = '/dev/null') => sh`${defineChain}
clock() { { read -r clock _ </proc/uptime; } 2>/dev/null || clock=0.00; clock=\${clock%?}; }
clock; begun=\${clock%.*} tested=$clock; chain $$; connected=$chain
is_accepted() {
  clock; [ "$clock" = "$tested" ] || { tested=$clock; chain $$; }
  [ ! -e ${`${log}/stop`} ] || return
  [ "$chain" = "$connected" ] && [ $((\${clock%.*} - begun)) -lt ${SEQUENCE_SECONDS} ] && [ "$code" != 255 ] && [ "$code" = "$1" ]
}`;

/**
 * Combines the scripts of a payload into one. Each runs in a subshell of its own with an empty stdin, between lines with
 * `mark` on both streams. A script that exits, has a syntax error, prints no final newline or changes the directory
 * does not affect the others.
 */
export function payloadScript(
  mark: string,
  parts: readonly Part[],
  { record, isFirst, isNew, needs, password, log, stampsOf }: PayloadScriptOptions = {},
): Script {
  const hasHostSettings = parts.some((part) => part.hasHostSettings);
  return lines(
    hasHostSettings && saveHostSettings,
    log !== undefined && claimPayload(log, mark),
    prelude(mark),
    parts.some(({ as }) => as !== undefined) && defineAs(mark, hasHostSettings),
    parts.some(({ hasTerminal }) => hasTerminal) && defineSudoOnTerminal,
    isNew ? lines(defineBoot, sh`boot; group; unset first`) : sh`boot=; group`,
    stampsOf && lines(readStamps(stampsOf), sh`mark "stamps$stamps"; unset stamps`),
    record && lines(sh`owner=$1`, markShell),
    record && (isFirst ? guard(record, log) : requireLease()),
    record && nameChange(record),
    record?.receipt !== undefined && log !== undefined && writeReceipt(record.receipt, log, mark),
    needs &&
      checkNeeds(
        parts.map(({ script }) => script),
        needs === 'all',
      ),
    parts.some(({ required }) => required) && lines(defineAnswers, defineIsAccepted(log)),
    ...partScripts(parts, password),
  );
}

/** Adjacent probes of one user share a switch to that user. */
function partScripts(parts: readonly Part[], password: Secret | undefined): readonly Script[] {
  const groups: [Part, ...Part[]][] = [];
  for (const part of parts) {
    const last = groups.at(-1);
    const user = userOfProbe(part);
    if (last && user !== undefined && user === userOfProbe(last[0])) last.push(part);
    else groups.push([part]);
  }
  return groups.map((group) => {
    const [first] = group;
    if (group.length === 1 || first.as === undefined) return partScript(first, password);
    const code = lines(defineFrame, ...group.map((part) => partScript({ ...part, as: undefined }, password)));
    return sh`mark begin ${first.id}; ( ${callAs(first.as, code.quoted(), password)} ) </dev/null; mark leave "$?" ${group.map(({ id }) => id)}`;
  });
}

function userOfProbe({ as, apply, required, aside, hasHostSettings, repetition }: Part): string | undefined {
  return apply || required || aside || hasHostSettings || repetition ? undefined : as;
}

export interface PayloadScriptOptions {
  /** For a payload that changes something: its description. */
  readonly record?: ApplyRecord | undefined;
  /** For the first change of a shell: it is refused while another run is changing the host. */
  readonly isFirst?: boolean;
  /** For the first payload of a shell: it reports the host's boot. */
  readonly isNew?: boolean;
  /** For the first payload of a run on a host: it reports the stamps that concern this run. */
  readonly stampsOf?: Author | undefined;
  /** Which needs are checked: those of all payloads, or only those of its own scripts. */
  readonly needs?: 'all' | 'own' | undefined;
  /** What sudo may ask for when a script runs as another user than the payload. */
  readonly password?: Secret | undefined;
  /** The log of its shell, for a payload that must not run twice. */
  readonly log?: string | undefined;
}

export interface LineOptions extends Omit<PayloadScriptOptions, 'isNew'> {
  /** The other users that its scripts run as. */
  readonly users?: readonly string[];
  readonly limitSeconds: number;
  /** Adds a relay with the log between the shell's output and its reader, for this payload and all later ones. */
  readonly isFirst?: boolean;
}

/**
 * The line that makes a shell that reads commands from stdin run a payload. The payload is one quoted word: when the
 * connection breaks in the middle, the quote stays open, and the shell runs nothing.
 */
export function payloadLine(
  mark: string,
  payload: Script,
  { limitSeconds, record, log, isFirst, needs, users = [], password }: LineOptions,
): Script {
  const shell = record ? recordedShell(record, mark, log, isFirst) : sh`/bin/sh -c 'eval "$(cat)"'`;
  const end =
    log === undefined
      ? sh``
      : sh`${endPayload(log, mark)}
`;
  // Only root may signal the processes of others.
  const endOthers =
    users.length > 0 &&
    lines(
      prelude(mark),
      defineAs(mark),
      ...users.map((user) => sh`[ "$(id -u)" = 0 ] || ${callAs(user, END_AS_USER, password)} &`),
    );
  const ifMissing = needs !== 'own' && lines(prelude(mark), checkNeeds([], true));
  const line = sh`printf '%s' ${payload.quoted()} | ${limited(limitSeconds, shell, endOthers, ifMissing)}
printf '\n%s over %s\n' ${mark} "$?"; printf '\n%s over\n' ${mark} >&2
${end}`;
  return isFirst && log !== undefined ? relayed(line, log, record?.terms?.graceSeconds) : line;
}

function partScript(
  { id, script: given, as, apply, required, aside, hasHostSettings, repetition }: Part,
  password: Secret | undefined,
): Script {
  const script = checkingPipes(given, !apply);
  if (aside === 'inline') return script;
  if (aside === 'now') return sh`( here ${script.quoted()} ) </dev/null >/dev/null 2>&1`;
  if (required) return requiring(id, script, required, as, password);
  const code = apply ? lines(sh`set -eu`, script) : script;
  const run = as === undefined ? sh`here ${code.quoted()}` : callAs(as, code.quoted(), password);
  if (aside === 'exit')
    return sh`${`exit_${id}`}() { ( ${run} ) </dev/null 2>/dev/null | while read -r line; do [ -z "$line" ] || mark notice "$line"; done; }
at_exit="\${at_exit-}"${` exit_${id};`}; ${TRAP_EXIT}`;
  if (aside === 'postponed')
    return sh`run_postponed() { ( ${run} ) </dev/null >/dev/null 2>&1; }; at_end=run_postponed; ${TRAP_EXIT}`;
  if (hasHostSettings) return sh`frame ${id} with_host_settings ${run}`;
  if (repetition) return repetition.script(run);
  return apply ? sh`frame ${id} ${run}; [ "$code" = 0 ] || exit 0` : sh`frame ${id} ${run}`;
}

/** Succeeds if the condition holds for `$answer`. */
export function testOf(output: Expectation): Script {
  return 'test' in output
    ? lines(sh`(`, output.test, sh`) </dev/null >/dev/null 2>&1`)
    : sh`case $answer in (${output}) ;; *) false ;; esac`;
}

function requiring(
  id: string,
  probe: Script,
  { output, code = 0, isSilent }: RequiredReply,
  as: string | undefined,
  password: Secret | undefined,
): Script {
  const test = testOf(output);
  const call = sh`answers ${lines(isSilent === true && sh`exec 2>&1`, probe).quoted()} ${code} ${test.quoted()}`;
  const framed =
    as === undefined
      ? sh`mark begin ${id}; ${call}; code=$?; mark end ${id} "$code"`
      : sh`frame ${id} ${callAs(as, lines(defineAnswers, call).quoted(), password)}`;
  return sh`${framed}; is_accepted ${code} || exit 0`;
}

/** Defines `here CODE`, and `frame ID COMMAND…`, which needs `mark`. */
const defineFrame = sh`here() { code=$1; set --; eval "$code"; }
frame() { id=$1; shift; mark begin "$id"; ( "$@" ) </dev/null; code=$?; mark end "$id" "$code"; }`;

/** Sets the environment of a payload, and defines its functions. */
function prelude(mark: string): Script {
  return sh`unset CDPATH ENV; export LC_ALL=C PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
umask 022; cd /
mark() { printf '\n%s %s\n' ${mark} "$*"; printf '\n%s %s\n' ${mark} "$*" >&2; }
${defineFrame}
group() { { read -r stat </proc/$$/stat && stat=\${stat##*) } && set -- $stat; } 2>/dev/null && mark group "$3" "$boot" || mark group "$PPID" "$boot"; }`;
}

/** Marks a fact that would give a wrong answer without Linux. Handlers read the host name, but also work without it. */
const NEEDS_LINUX = /\bstat +(?:-[Lf] )?-c |\/proc\/(?!sys\/kernel\/hostname)|\bgetent /;

/** Homebrew's directory on Apple silicon. On Intel it uses /usr/local, which every payload searches. */
const HOMEBREW: Part = { id: 'path', aside: 'inline', script: sh`PATH=/opt/homebrew/bin:$PATH` };

/**
 * The line that runs a payload on a controller without Linux. It needs no log, because a local connection is never lost, and
 * takes no lease. The caller enforces the timeout, and repeats the probe of a wait.
 */
export function posixPayloadLine(
  mark: string,
  all: readonly Part[],
  password: PayloadScriptOptions['password'],
): Script {
  const parts = all
    .filter(({ aside }) => aside === undefined)
    .map(({ repetition: _repetition, ...part }) => part);
  const needsLinux = parts.some(
    ({ apply, id, script }) => !apply && id !== 'exec' && NEEDS_LINUX.test(script.reveal()),
  );
  const payload = payloadScript(mark, [HOMEBREW, ...parts], {
    password,
    needs: needsLinux ? 'all' : undefined,
  });
  return lines(
    sh`printf '%s' ${payload.quoted()} | /bin/sh -c 'eval "$(cat)"'`,
    sh`printf '\n%s over %s\n' ${mark} "$?"; printf '\n%s over\n' ${mark} >&2
`,
  );
}
