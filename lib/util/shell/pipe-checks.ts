// Makes a pipeline fail if any of its parts fails. `pipefail` can't do that: Debian 12's sh lacks it, and it fails `yes | head`.
//
// `a | b` becomes `{ { ( ( a ); REPORT ) | ( ( b ); REPORT ); } | ts_play_pipe a b; }`. Each part still runs in a subshell of the
// same shell, with the same streams and options. It reports its exit code to `ts_play_pipe`, which gives that of the pipeline.
import { launchedBy } from './launched.ts';
import { hasPipe, type Pipeline, type PipelinePart, pipelinesOf, type Use } from './pipelines.ts';
import { programName } from './programs.ts';

/** A text to insert into a script, before an index. */
export type Insertion = readonly [index: number, text: string];

/** Matches each `|` that may be a pipe. */
export const PIPE = /(?<![|>])\|(?!\|)/;

/** Matches the message about a failed part. */
export const FAILED_PART = /^ts-play: part \d+ of a pipeline .*\n?/gm;

/** Programs whose exit code 1 is a result: no match, or a difference. */
const SEARCHES = 'grep|egrep|fgrep|zgrep|pgrep|diff';
/** Programs that may end before their input does, and that leave no process to read the rest. */
const FILTERS = /^(?:head|[ef]?grep|sed|[gm]?awk)$/;

/** The exit code with which `sh -c` passes a lost failure on. Another user could not send the signal. */
const LOST = 199;

/**
 * The first two functions pass `$?` and `set -e` on to a part. A trap can't report its code, because BusyBox undoes all
 * redirections before it.
 *
 * `ts_play_report CODE DESCRIPTOR NUMBER IS_FILTER` ends a part. If a reader has left output unread, its writer may end with any
 * code, because Python, curl and others catch SIGPIPE. The reader then reports 0 for the writer, before it closes the pipe. The
 * first report counts, so a writer that has already failed stays a failure.
 *
 * `ts_play_pipe USE NAME…` ends with the code of the last part that has failed. The name `-` is a part that may fail. If the code
 * is `lost`, a signal ends the script and each subshell that has called `ts_play_watch`. Other processes ignore SIGURG.
 */
const FUNCTIONS = `ts_play_save() { ts_play_code=$1 ts_play_options=$-; set +e; }
ts_play_restore() { case $ts_play_options in *e*) set -e ;; esac; return "$ts_play_code"; }
ts_play_watch() {
  ts_play_shells="$(exec /bin/sh -c 'echo "$PPID"') $ts_play_shells"
  trap 'exit "$((ts_play_end ? ts_play_end : $? ? $? : 1))"' URG; return "$1"
}
ts_play_launched() { [ "$1:$2" != ${LOST}:lost ] || [ -z "$ts_play_shells" ] || kill -s URG $ts_play_shells; return "$1"; }
ts_play_report() {
  exec >&"$2" 2>/dev/null
  case $3:$4:$1 in 1:*) ;; *:1:* | *:141) [ "$(timeout 1 head -c 1 | wc -c)" != 1 ] || echo "$(($3 - 1)) 0" ;; esac
  echo "$3 $1"
}
ts_play_pipe() (
  while IFS=' ' read -r at code; do eval ': \${ts_play_'"$at=$code}"; done
  IFS=' ' use=$1 at=0 result=0 shells=; shift
  case $use in -*e*) use= ;; -*) use=lost ;; esac
  for name; do
    at=$((at + 1)); eval 'code=\${ts_play_'"$at-137}"
    case $code:$name in 0:*) continue ;; 1:*) case $name in ${SEARCHES}) [ "$at:$result" = "$#:0" ] || continue ;; esac ;; esac
    if [ "$at" != "$#" ]; then
      case $code:$name in 141:* | *:-) continue ;; esac
      [ "$use" != lost ] || shells=$ts_play_shells
      [ "$use" = tested ] || echo "ts-play: part $at of a pipeline \${name:+($name) }failed with exit code $code; if that is expected, write it as { \${name:+$name }... || true; }" >&2
    fi
    result=$code
  done
  [ -z "$shells" ] || kill -s URG $shells 2>/dev/null || :
  exit "$result"
)
`;

/** Begins a subshell that ends at a lost failure. */
const WATCH = 'ts_play_watch $? && :; ';

/** Features of bash that read the codes of a pipeline, or pass functions to another shell. */
const NEEDS_PLAIN_PIPES = /PIPESTATUS|\b(?:declare|typeset|export) -f/;

/** A script that may handle a failure on a later line. */
const READS_CODES = /\$\?|\bset \+(?:\w*e|o errexit)/;

/** For a script that passes a pipeline to a shell in which it can't be checked. */
export const UNCHECKABLE_PIPE = {
  what: 'a failure in a pipeline for a second shell would go unnoticed',
  next: 'pass the pipeline to bash -o pipefail -c, or run it directly, with the option as for another user',
};
const REFUSAL = `echo "ts-play: the script was not run, because ${UNCHECKABLE_PIPE.what}: ${UNCHECKABLE_PIPE.next}" >&2; exit 2`;
const REFUSED: readonly Insertion[] = [[0, `${REFUSAL}\n`]];

/** For a script that can't be rewritten. */
const WITH_PIPEFAIL = `(set -o pipefail) 2>/dev/null || {
  echo "ts-play: the script was not run, because a failure in its pipelines would go unnoticed: write it in POSIX sh, or pass it to bash -o pipefail -c" >&2
  exit 2
}; set -o pipefail
`;

/** Which pipelines of a script are checked. */
export interface PipeScope {
  /** Whether the pipeline with a `|` at this index is checked. Default: all are. */
  readonly includes?: (index: number) => boolean;
  /** In a script that only reads, `2>/dev/null` declares that a part may fail. It runs to its end: the message fails it. */
  readonly isProbe?: boolean;
  /** For the script of a second shell: the uses of the command that starts it. */
  readonly outer?: readonly Use[];
}

/** What to insert into a script so that its pipelines are checked, in order. */
export function pipeChecks(code: string, scope: PipeScope = {}): readonly Insertion[] {
  if (!PIPE.test(code)) return [];
  const { includes = () => true, isProbe } = scope;
  const pipelines = pipelinesOf(code);
  const [out, report] = [9, 8, 7, 6, 5, 4, 3].filter(
    (each) => !new RegExp(`(?<![\\w.-])${each}[<>]|[<>]&${each}|fd/${each}`).test(code),
  );
  if (!pipelines || report === undefined || NEEDS_PLAIN_PIPES.test(code))
    return hasPipe(code) ? [[0, WITH_PIPEFAIL]] : [];
  for (const { uses } of pipelines) if (!uses.has('lost')) for (const use of scope.outer ?? []) uses.add(use);
  // `$!` stays the last part of a job, unless the script only needs its exit code.
  const awaitsJobs = /\bwait\b/.test(code) && !/\bkill\b/.test(code);
  const checked = pipelines.filter(
    (each) =>
      each.parts.slice(0, -1).some(({ end }) => includes(code.indexOf('|', end))) &&
      !((each.uses.has('tested') || each.uses.has('&&')) && isSearch(each, code)) &&
      (awaitsJobs || !each.uses.has('&')),
  );
  const insertions = checked.flatMap((pipeline) => {
    const { parts } = pipeline;
    const names = parts.map((part) =>
      isProbe && /2> ?\/dev\/null/.test(code.slice(part.start, part.end)) ? '-' : nameOf(part),
    );
    const judge = `} ${report}>&1 | ts_play_pipe ${useOf(pipeline, code)} ${names.join(' ')}`;
    return parts.flatMap((part, at): readonly Insertion[] => {
      const begin = '( ts_play_save $?; ( ts_play_restore && :; ';
      const close = `${out}>&- ${report}>&-; ts_play_report $? ${report} ${at + 1} ${Number(FILTERS.test(nameOf(part)))} )`;
      return [
        [part.start, at === 0 ? `{ { ${begin}` : begin],
        [part.end, at < parts.length - 1 ? ` ) ${close}` : ` ) >&${out} ${close}; ${judge}; } ${out}>&1 `],
      ];
    });
  });
  const functions = pipelines.flatMap(({ parts }) => parts.flatMap(({ defines }) => defines ?? []));
  const launches = new Map(
    pipelines.flatMap((each) => each.parts.map((part) => [part, launchedChecks(code, each, part, scope)])),
  );
  if ([...launches.values()].includes(REFUSED)) return REFUSED;
  const passesUse =
    launches.values().some(({ length }) => length > 0) || checked.some(({ uses }) => uses.has('function'));
  for (const pipeline of pipelines)
    for (const part of pipeline.parts) {
      const encloses = ({ parts: [first] }: Pipeline) =>
        first !== undefined && first.start > part.start && first.end < part.end;
      if (!isProbe && checked.some(encloses)) {
        if (code[part.start] === '(') insertions.unshift([part.start + 1, WATCH]);
        else if (checked.includes(pipeline)) insertions.push([part.start, WATCH]);
        // After `exec`, no shell would be left to receive the signal.
        else if (part.rawWords[0] === 'exec' && part.rawWords.length > 1)
          insertions.push([part.start, '{ ( '], [part.end, ' ); exit; }']);
      }
      const [name = ''] = passesUse && functions.length > 0 ? part.rawWords : [];
      if (functions.includes(name) || /^"?\$(?:[@\w]+|\{\w+\})"?$/.test(name))
        insertions.push([part.start, `ts_play_use=${useOf(pipeline, code)} `]);
      const launched = launches.get(part) ?? [];
      if (launched.length > 0 && isLost(outerUses(pipeline))) {
        insertions.push([part.start, '{ ']);
        insertions.unshift([part.end, ` || ts_play_launched $? ${useOf(pipeline, code)}; }`]);
      }
      insertions.unshift(...launched);
    }
  insertions.sort(([one], [other]) => one - other);
  if (insertions.length === 0) return [];
  const variables = `ts_play_use= ts_play_shells= ts_play_end=${isLost(scope.outer) ? LOST : 0}`;
  return [[0, `${FUNCTIONS}${variables}${isProbe ? '' : '; ts_play_watch 0'}\n`], ...insertions];
}

function isLost(uses: readonly Use[] = []): boolean {
  return uses.length > 0 && !uses.includes('tested');
}

/** Who handles the failure of a pipeline, as a word for `ts_play_pipe`. In a function, that depends on the call. */
function useOf(pipeline: Pipeline, code: string): string {
  const { uses } = pipeline;
  if (uses.has('tested')) return 'tested';
  // `wait` returns the code of a job only if it names the job.
  if (uses.has('background') && !/\bwait *(?:[;)]|$)/m.test(code)) return 'returned';
  const isKept = isSearch(pipeline, code);
  if (uses.has('lost') && !isKept) return 'lost';
  const own = !isKept && (uses.has('&&') || !READS_CODES.test(code)) ? 'lost' : '';
  // With `set -e`, the assignment ends the script. A signal would reach bash before it has set the exit code.
  if (own && uses.has('assigned') && uses.size === 1) return '-$-';
  if (!uses.has('function')) return `"${own}"`;
  return isKept ? `"\${ts_play_use#lost}"` : `"\${ts_play_use:-${own}}"`;
}

function outerUses({ uses }: Pipeline): readonly Use[] {
  return [...uses].filter((use) => /tested|lost|&&|function/.test(use));
}

/** The checks for the script that a part passes to a second shell. */
function launchedChecks(
  code: string,
  pipeline: Pipeline,
  part: PipelinePart,
  scope: PipeScope,
): readonly Insertion[] {
  const { parts, uses } = pipeline;
  const writer = parts[parts.indexOf(part) - 1];
  const text = code.slice((writer ?? part).start, part.end);
  const launched = PIPE.test(text) || text.includes('<<') ? launchedBy(code, part, writer) : undefined;
  if (!launched) return [];
  const { script, start, letters, shell } = launched;
  const includes = (at: number) => scope.includes?.(letters?.[at]?.at ?? code.indexOf('|', start)) ?? true;
  if (!includes(script.search(PIPE))) return [];
  const checks = pipeChecks(script, { ...scope, includes, outer: outerUses(pipeline) });
  const isKnown = /^(?:[bd]?a)?sh$/.test(shell ?? '');
  if (checks.length === 0 || (!(letters && isKnown) && /-\w*o pipefail|setopt pipe_?fail/.test(script)))
    return [];
  if (checks === REFUSED || !letters || (shell && !isKnown)) return uses.has('background') ? [] : REFUSED;
  // The checks are a syntax error in csh and fish. zsh would run them with another meaning.
  const guard: readonly Insertion[] = shell ? [] : [[0, `[ -z "\${ZSH_VERSION-}" ] || { ${REFUSAL}; }\n`]];
  return [...guard, ...checks].flatMap(([index, added]): readonly Insertion[] => {
    const near = letters[index] ?? letters.at(-1);
    return near ? [[index < letters.length ? near.at : near.end, near.escape(added)]] : [];
  });
}

/** Whether a host would refuse the script, whichever shells it has. */
export function hasUncheckablePipe(code: string): boolean {
  return pipeChecks(code) === REFUSED;
}

/** A script with checks for all its pipelines. */
export function withPipeChecks(code: string): string {
  return pipeChecks(code).reduceRight((all, [at, text]) => all.slice(0, at) + text + all.slice(at), code);
}

/** In `if a | grep -q b`, a match is the answer, even if `a` reports the state with its exit code too. */
function isSearch({ parts }: Pipeline, code: string): boolean {
  const last = parts.at(-1);
  if (!last || !/^[ef]?grep$/.test(nameOf(last))) return false;
  return /\s(?:-[a-zA-Z]*q|--quiet|--silent|> ?\/dev\/null)/.test(code.slice(last.start, last.end));
}

/** The name of a part's program, if it needs no quotes, or else an empty word. */
function nameOf({ words }: PipelinePart): string {
  const name = programName(words[0]);
  return /^[a-z\d][\w.+-]*$/i.test(name) ? name : `''`;
}
