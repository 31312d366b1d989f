import { randomBytes } from 'node:crypto';
import { hostname, userInfo } from 'node:os';
import { defineOwn } from '../../model/host-state.ts';
import { orUndefined } from '../../util/or-undefined.ts';
import { lines, quote, type Script, sh } from '../../util/sh.ts';

/** A run, as it is described to other runs. */
export interface Author {
  /** Identifies this run. */
  readonly run: string;
  /** The user and the controller, for example `ann@desk`. */
  readonly who: string;
  /** The process id on the controller, or `Temporal run ID` for a claim that outlives its worker. */
  readonly process: string;
  readonly playbook: string;
  /** The name of the playbook's lock, if it has one. */
  readonly lock?: string | undefined;
  /** Only on `localhost`, where the runs of different projects ignore each other. */
  readonly project?: string | undefined;
  /** When it began, as an ISO time. */
  readonly since: string;
}

/** What the run knows of a host before it takes the lease there. */
export interface EntryTerms {
  /** The process of its claim. While that lasts, the run gets the lease. */
  readonly claim?: number | undefined;
  /** The stamps at its first probe. If there is a new one, the change is refused. */
  readonly seen?: readonly string[] | undefined;
  /** The host when the run first took it. If another run has had it since, this one must stop. */
  readonly since?:
    | {
        /** Empty if any boot is accepted. */
        readonly boot: string;
        readonly stamps: readonly string[];
        /** Whether the copies of the stamps are unknown. */
        readonly isPartial?: boolean;
      }
    | undefined;
}

/** How a shell takes the lease with its first change. */
export interface LeaseTerms extends EntryTerms {
  /** For how long the host keeps the lease after the connection is lost. */
  readonly graceSeconds: number;
  /** If it is refused, the run reads the logs of the others. */
  readonly follows?: boolean | undefined;
}

/** A running apply. Its author and its task are part of a command line on the host, so they contain no secret. */
export interface ApplyRecord extends Author {
  readonly task: string;
  /** The identity of the change, with the run's id as the key. Only the private log has it. */
  readonly change: string;
  /** Whether other runs may show its output. They can't mask this run's secrets, so it must have none. */
  readonly isPublic?: boolean | undefined;
  readonly terms?: Partial<LeaseTerms>;
  /** The id of its receipt. */
  readonly receipt?: string | undefined;
}

/** What another run has on a host: an apply that is running, or, without a task, its lease, its claim or its reservation. */
export interface Underway extends Author, Pick<ApplyRecord, 'isPublic'> {
  readonly task?: string | undefined;
  /** Where the host keeps what it prints, and the mark of its payload there. */
  readonly log?: string | undefined;
  readonly mark?: string | undefined;
  /** The process id of its shell, and the process group of all its processes. */
  readonly pid: number;
  readonly group: number;
  /** Its run has this host, and waits for another one. */
  readonly isWaiting?: boolean | undefined;
  /** Its run has lost the host, or has ended. */
  readonly isAbandoned: boolean;
}

/** The version of the records in command lines. Those of earlier releases have none. */
const VERSION = 3;
/** The most characters of a task's title; people read command lines. */
const MAX_TITLE = 200;

/** The name of applies in command lines. Runs with different names don't see each other's leases: specs, and the proof's playbooks. */
export const applyName = () => process.env['TS_PLAY_APPLY_NAME'] ?? 'ts-play-apply';

export function makeAuthor(playbook = 'a playbook', lock?: string): Author {
  const who = `${userName()}@${hostname()}`;
  const run = randomBytes(6).toString('hex');
  return { run, who, process: String(process.pid), playbook, lock, since: new Date().toISOString() };
}

export function makeRecord(author: Author, title: string, change: string): ApplyRecord {
  const task = title.length > MAX_TITLE ? `${title.slice(0, MAX_TITLE)}…` : title;
  return { ...author, task, change, since: new Date().toISOString() };
}

/** The argument by which other runs recognise a shell. */
export function recordWord(
  { run, who, process, playbook, lock, project, since }: Author,
  apply?: Pick<Underway, 'task' | 'log' | 'mark' | 'isPublic' | 'isWaiting'> & { readonly claim?: string },
): string {
  return `${applyName()} ${run} ${JSON.stringify({ version: VERSION, who, process, playbook, lock, project, since, ...apply })}`;
}

/**
 * The command for a shell that evaluates its stdin. Its arguments are the process id of the run's lease and the record.
 * @param isFirst the lease itself runs the first change, and its child runs the later ones
 */
export function recordedShell(record: ApplyRecord, mark: string, log?: string, isFirst = false): Script {
  const lease = isFirst ? sh`"$lease"` : sh`"$PPID"`;
  return sh`/bin/sh -c 'eval "$(cat)"' /bin/sh ${lease} ${recordWord(record, { task: record.task, log, mark, isPublic: record.isPublic })}`;
}

/**
 * The command for a shell that reads its commands from stdin. A marked subshell of it is the run's lease on the host. It does
 * not name its log: another user could take that name first.
 */
export function leaseShell(author: Author): string {
  // Login shells other than sh treat these characters differently, also in quotes.
  const plain = Object.entries(author).map(([name, value]) => [
    name,
    value?.replaceAll(/['"!\\]|[^ -~]/g, '?'),
  ]);
  return `/bin/sh -s ${quote(recordWord(Object.fromEntries(plain)))}`;
}

/**
 * Marks a recorded shell for other runs: sets its process name (`comm`) to one that contains its own process id. Its
 * subshells inherit the name, but have other ids. Must run before the shell looks for others, so that of two applies
 * that begin at once at least one sees the other.
 */
export const markShell = sh`{ printf %s "ts-play-$$" >/proc/$$/comm; } 2>/dev/null`;

/**
 * Defines the shell function `chain PID`: it sets `$chain` to the process and all its parents. When a process between a
 * shell and its connection has ended, the shell has another parent.
 */
export const defineChain = sh`chain() {
  chain= at=$1
  while [ "$at" -gt 1 ] && read -r stat <"/proc/$at/stat"; do
    chain="$chain$at "; stat=\${stat##*) }; set -- $stat; at=$2
  done 2>/dev/null
}`;

/** Defines the shell function `alive PID`. A process that only waits for its parent has ended. */
export const defineAlive = sh`alive() {
  { read -r stat <"/proc/$1/stat"; } 2>/dev/null && case \${stat##*) } in Z*) false ;; esac
}`;

/**
 * Defines the shell function `underway`: it sets `$all` to one line for each apply and each lease on the host, except the
 * shell's own, and `$locks` to the processes that hold locks. It starts only one program. An apply or a lease is abandoned if
 * its run has lost the host. The lease of an earlier release, which names its log, is then over. Containers are other hosts.
 * A process that has just been reaped has the group -1.
 */
export function defineUnderway(): Script {
  const name = applyName();
  return sh`${defineChain}
${defineOwn}
underway() {
  all= locks=
  for at in $(grep -ls '^ts-[a-z]*-[0-9]' /proc/[0-9]*/comm); do
    at=\${at%/comm}; pid=\${at#/proc/}; line=
    [ "$pid" != $$ ] && { [ ! -e "$at/ns/pid" ] || [ "$at/ns/pid" -ef /proc/self/ns/pid ]; } || continue
    IFS= read -r line <"$at/comm"
    case $line in
      "ts-play-$pid") abandoned=0 ;;
      "ts-lost-$pid") abandoned=1 ;;
      "ts-lock-$pid") locks="$locks $pid"; continue ;;
      *) continue ;;
    esac
    line=; IFS= read -r line <"$at/cmdline"
    case $line in *${name}" "*) ;; *) continue ;; esac
    read -r stat <"$at/stat" || continue
    stat=\${stat##*) }; set -- $stat
    group=$3 was=
    case $group in -*) continue ;; esac
    log=\${line#*'"log":"'}; log=\${log%%'"'*}
    if own "$log" && [ -f "$log/shell" ] && read -r was <"$log/shell"; then
      chain "\${was%% *}"; [ "\${chain% }" = "\${was% }" ] || abandoned=1
      case $abandoned$line in 0* | *'"task":"'*) ;; *) continue ;; esac
    fi
    all="$all$group $pid $abandoned \${line#*${name} }
"
  done 2>/dev/null
}`;
}

/** A script that prints the running applies of a host. */
export function askUnderway(): Script {
  return lines(defineUnderway(), sh`underway; printf %s "$all"`);
}

/** Parses the output of `underway`. Another user of the host may have forged it: treat it as untrusted text. */
export function readUnderway(printed: string): readonly Underway[] {
  return printed.split('\n').flatMap((line) => {
    const [, group, pid, abandoned, run = '', description = ''] =
      /^(\d+) (\d+) ([01]) (\S+) (.*)$/.exec(line) ?? [];
    if (group === undefined || pid === undefined) return [];
    const given = fields(description);
    const field = (name: string) => {
      const value = given[name];
      return typeof value === 'string' ? value.replaceAll(/\p{Cc}+/gu, ' ') : undefined;
    };
    return {
      group: Number(group),
      pid: Number(pid),
      run,
      who: field('who') ?? 'an unknown user',
      process: field('process') ?? '?',
      playbook: field('playbook') ?? 'a playbook',
      lock: field('lock'),
      task: field('task'),
      since: field('since') ?? '?',
      log: field('log'),
      mark: field('mark'),
      ...(given['isPublic'] === true && { isPublic: true }),
      ...(given['isWaiting'] === true && { isWaiting: true }),
      isAbandoned: abandoned === '1',
    };
  });
}

/** Falls back to the uid: in some containers the user has no name. */
function userName(): string {
  return orUndefined(() => userInfo().username) ?? `user ${process.getuid?.() ?? '?'}`;
}

function fields(json: string): Readonly<Record<string, unknown>> {
  const value: unknown = orUndefined(() => JSON.parse(json));
  return typeof value === 'object' && value !== null ? { ...value } : {};
}
