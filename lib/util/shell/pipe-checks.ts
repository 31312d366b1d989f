// Makes a pipeline fail if any of its parts fails. `pipefail` can't do that: Debian 12's sh lacks it, and it fails `yes | head`.
//
// `a | b` becomes `{ { ( ( a ); REPORT ) | ( ( b ); REPORT ); } | ts_play_pipe a b; }`. Each part still runs in a subshell of the
// same shell, with the same streams and options. It reports its exit code to `ts_play_pipe`, which gives that of the pipeline.
import { hasPipe, type Pipeline, type PipelinePart, pipelinesOf } from './pipelines.ts';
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

/**
 * The first two functions pass `$?` and `set -e` on to a part. A trap can't report its code, because BusyBox undoes all
 * redirections before it.
 *
 * `ts_play_report CODE DESCRIPTOR NUMBER IS_FILTER` ends a part. If a reader has left output unread, its writer may end with any
 * code, because Python, curl and others catch SIGPIPE. The reader then reports 0 for the writer, before it closes the pipe. The
 * first report counts, so a writer that has already failed stays a failure.
 *
 * `ts_play_pipe IS_TESTED NAME…` ends with the code of the last part that has failed. The name `-` is a part that may fail.
 */
const FUNCTIONS = `ts_play_save() { ts_play_code=$1 ts_play_options=$-; set +e; }
ts_play_restore() { case $ts_play_options in *e*) set -e ;; esac; return "$ts_play_code"; }
ts_play_report() {
  exec >&"$2" 2>/dev/null
  case $3:$4:$1 in 1:*) ;; *:1:* | *:141) [ "$(timeout 1 head -c 1 | wc -c)" != 1 ] || echo "$(($3 - 1)) 0" ;; esac
  echo "$3 $1"
}
ts_play_pipe() (
  while IFS=' ' read -r at code; do eval ": \\\${ts_play_$at=$code}"; done
  is_tested=$1 at=0 result=0; shift
  for name; do
    at=$((at + 1)); eval "code=\\\${ts_play_$at-137}"
    case $code:$name in 0:*) continue ;; 1:*) case $name in ${SEARCHES}) [ "$at:$result" = "$#:0" ] || continue ;; esac ;; esac
    if [ "$at" != "$#" ]; then
      case $code:$name in 141:* | *:-) continue ;; esac
      [ "$is_tested" = 1 ] || echo "ts-play: part $at of a pipeline ($name) failed with exit code $code; if that is expected, write it as { $name ... || true; }" >&2
    fi
    result=$code
  done
  exit "$result"
)
`;

/** Features of bash that read the codes of a pipeline, or pass functions to another shell. */
const NEEDS_PLAIN_PIPES = /PIPESTATUS|\b(?:declare|typeset|export) -f/;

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
  /** In a script that only reads, `2>/dev/null` declares that a part may fail. */
  readonly isProbe?: boolean;
}

/** What to insert into a script so that its pipelines are checked, in order. */
export function pipeChecks(
  code: string,
  { includes = () => true, isProbe }: PipeScope = {},
): readonly Insertion[] {
  if (!PIPE.test(code)) return [];
  const pipelines = pipelinesOf(code);
  const [out, report] = [9, 8, 7, 6, 5, 4, 3].filter(
    (each) => !new RegExp(`(?<![\\w.-])${each}[<>]|[<>]&${each}|fd/${each}`).test(code),
  );
  if (!pipelines || report === undefined || NEEDS_PLAIN_PIPES.test(code))
    return hasPipe(code) ? [[0, WITH_PIPEFAIL]] : [];
  // `$!` stays the last part of a job, unless the script only needs its exit code.
  const awaitsJobs = /\bwait\b/.test(code) && !/\bkill\b/.test(code);
  const checked = pipelines.filter(
    (each) =>
      each.parts.slice(0, -1).some(({ end }) => includes(code.indexOf('|', end))) &&
      !isSearchCondition(each, code) &&
      (awaitsJobs || !each.uses.has('&')),
  );
  const insertions = checked.flatMap(({ parts, uses }) => {
    const names = parts.map((part) =>
      isProbe && /2> ?\/dev\/null/.test(code.slice(part.start, part.end)) ? '-' : nameOf(part),
    );
    return parts.flatMap((part, at): readonly Insertion[] => {
      const begin = '( ts_play_save $?; ( ts_play_restore && :; ';
      const close = `${out}>&- ${report}>&-; ts_play_report $? ${report} ${at + 1} ${Number(FILTERS.test(nameOf(part)))} )`;
      const judge = `} ${report}>&1 | ts_play_pipe ${Number(uses.has('tested'))} ${names.join(' ')}`;
      return [
        [part.start, at === 0 ? `{ { ${begin}` : begin],
        [part.end, at < parts.length - 1 ? ` ) ${close}` : ` ) >&${out} ${close}; ${judge}; } ${out}>&1 `],
      ];
    });
  });
  return insertions.length === 0 ? [] : [[0, FUNCTIONS], ...insertions.sort(([one], [other]) => one - other)];
}

/** A script with checks for all its pipelines. */
export function withPipeChecks(code: string): string {
  return pipeChecks(code).reduceRight((all, [at, text]) => all.slice(0, at) + text + all.slice(at), code);
}

/** In `if a | grep -q b`, a match is the answer, even if `a` reports the state with its exit code too. */
function isSearchCondition({ parts, uses }: Pipeline, code: string): boolean {
  const last = parts.at(-1);
  if (!last || !(uses.has('tested') || uses.has('&&')) || !/^[ef]?grep$/.test(nameOf(last))) return false;
  return /\s(?:-[a-zA-Z]*q|--quiet|--silent|> ?\/dev\/null)/.test(code.slice(last.start, last.end));
}

/** The name of a part's program, if it needs no quotes. */
function nameOf({ words }: PipelinePart): string {
  const name = programName(words[0]);
  return /^[a-z\d][\w.+-]*$/i.test(name) ? name : 'COMMAND';
}
