import { posix } from 'node:path';
import { defineTask } from '../../model/define-task.ts';
import { unexpandedReferences } from '../../model/environment.ts';
import type { JointProbe } from '../../model/fact.ts';
import { predicted } from '../../model/resources/predicted.ts';
import type { Change, JointApply, Pending, TaskType } from '../../model/task.ts';
import { lines, type Script, sh } from '../../util/sh.ts';
import type { Reply } from '../../util/shell/reply.ts';
import { inContext, type ScriptContext, validateContext } from '../commands/script-context.ts';
import { newPathWithParents } from '../files/support/home-parents.ts';
import { SHAPES } from '../support/argument-shapes.ts';
import { requireUnchanged } from '../support/path-resource.ts';
import { hostPath } from '../support/paths.ts';
import { printedLines, requireProgram } from '../support/programs.ts';
import { ARE_INDEPENDENT, PIP_PROBE } from './pip-probe.ts';

/**
 * The host needs Python 3.8 or later, and `state: 'latest'` needs pip 22.2 or later. Only `latest` contacts the package
 * index in every run. A package from a path is reinstalled when its code changes, and a package from a URL when the URL
 * changes.
 */
export interface PipWant extends Pick<ScriptContext, 'cwd' | 'env'> {
  /**
   * The packages, such as `gunicorn`, `django>=4.2,<5` or `celery[redis]`. An entry can also be a URL or a path on the
   * host.
   */
  readonly names?: readonly string[] | undefined;
  /** The absolute path on the host of a requirements file. */
  readonly requirements?: string | undefined;
  /** `latest` installs the listed packages, or upgrades them if they are already installed. Default `'present'`. */
  readonly state?: 'present' | 'latest' | 'absent' | undefined;
  /** The absolute path of a virtual environment, which is created if it is missing. Default: the system's packages. */
  readonly virtualenv?: string | undefined;
  /** When creating the virtual environment, give it access to the system's Python packages. */
  readonly systemPackages?: boolean | undefined;
  /** The tool that creates the virtual environment. Default `'venv'`. */
  readonly creator?: 'venv' | 'virtualenv' | undefined;
  /** The Python interpreter. The task also uses it to create the virtual environment. Default `'python3'`. */
  readonly python?: string | undefined;
  /**
   * Extra arguments for `pip install`, as in `['--index-url', url]`. If the index URL contains a password, set
   * `PIP_INDEX_URL` in `env` instead.
   */
  readonly args?: readonly string[] | undefined;
  /** The umask, in octal. Default `'022'`. */
  readonly umask?: string | undefined;
}

const BREAK_SYSTEM = '--break-system-packages';
const NO_ENVIRONMENT = 'no virtualenv';
/** With these, the installed packages would not tell whether the task is done. */
const UNSUPPORTED = /^(?:-[Utre]|--(?:upgrade|target|prefix|root|requirement|editable))(?:=|$)/;

const LOCATION = /\/|^\.|\.(?:whl|zip|tar)\b/;

/** The state is what differs; undefined without the virtual environment. */
const pipType: TaskType<PipWant, readonly Change[] | undefined> = {
  name: 'pip',
  argumentShape: SHAPES.PipWant,
  title: (want) =>
    ['pip', rowsOf(want).join(', '), want.state, want.virtualenv && `in ${want.virtualenv}`]
      .filter(Boolean)
      .join(' '),
  resources: (want) => [
    ...rowsOf(want).map((row) => ({
      kind: 'pip',
      id: `${row} of ${pythonOf(want)}`,
      state: { exists: want.state !== 'absent', isLatest: want.state === 'latest' || undefined },
    })),
    ...(rowsOf(want).length === 0 ? [environmentOf(want)] : []),
  ],
  // Tasks that share a resource can't share a round trip.
  leaves: (_, want) => [environmentOf(want)],
  validate,
  warnings: (_, { env }, rule) => unexpandedReferences(env, rule),
  fact: (want) => ({
    name: `packages of ${pythonOf(want)}`,
    script: probe(want, [rowsOf(want)]),
    joint: hasOnlyNames(want) ? { probe: jointProbe(want), item: rowsOf(want) } : undefined,
    parse: (reply) => parse(reply, want),
  }),
  diff,
  // Only the errors of pip tell whether it has reached its index.
  expects: ({ state }) => (state === 'latest' ? undefined : () => sh`'[]'`),
  apply(want, _changes, state) {
    const { virtualenv = '', python = 'python3', systemPackages, umask = '022' } = want;
    const creator =
      want.creator === 'virtualenv' ? ['virtualenv', '--python', python] : [python, '-m', 'venv'];
    const create = sh`${creator} ${systemPackages ? '--system-site-packages' : []} ${virtualenv}`;
    const mayBeLocal = want.state !== 'absent' && rowsOf(want).some((row) => LOCATION.test(row));
    const forPaths = (mode: string) =>
      mayBeLocal &&
      sh`${pythonOf(want)} -c ${PIP_PROBE} ${JSON.stringify([mode, want.args ?? [], rowsOf(want)])}`;
    const all = lines(
      sh`umask ${umask}`,
      state ? forPaths('refresh') : create,
      rowsOf(want).length > 0 && callPip(want),
      forPaths('record'),
    );
    const script = inContext(state ? all : newPathWithParents(virtualenv, all), want);
    const isAddition = state?.every(({ from }) => from === 'absent') && want.state !== 'absent';
    if (!isAddition || !hasOnlyNames(want)) return script;
    const transaction = `${umask} ${jointProbe(want).name}`;
    return {
      script,
      joint: { item: want, transaction, replaces: script, minimum: 3, script: installTogether },
    };
  },
};

/**
 * Installs Python packages in a virtual environment or system-wide.
 * @example
 * pip({ requirements: '/srv/shop/requirements.txt', virtualenv: '/srv/venv' })
 */
export const pip = defineTask(pipType);

function validate(want: PipWant): void {
  const { names = [], requirements, virtualenv, args = [], umask = '022' } = want;
  validateContext(want);
  if ((want.names ?? requirements ?? virtualenv) === undefined)
    throw new Error('pip needs names, requirements or virtualenv');
  for (const path of [requirements, virtualenv]) if (path !== undefined) hostPath(path);
  for (const name of names)
    if (!/^[^-\s].*$/.test(name))
      throw new Error(`'${name}' is no requirement of pip: put options into args`);
  const wrong = args.find((arg) => UNSUPPORTED.test(arg));
  if (wrong)
    throw new Error(`pip can't have ${wrong} in args: use state: 'latest', virtualenv or requirements`);
  if (!/^[0-7]{3,4}$/.test(umask)) throw new Error(`umask must be an octal string such as '022'`);
}

function pythonOf({ virtualenv, python = 'python3' }: PipWant): string {
  return virtualenv === undefined ? python : `${hostPath(virtualenv)}/bin/python`;
}

function environmentOf(want: PipWant) {
  return { kind: 'python', id: pythonOf(want), state: { exists: true } };
}

/** Whether the installed packages alone tell what differs. */
function hasOnlyNames(want: PipWant): boolean {
  return want.state !== 'latest' && !rowsOf(want).some((row) => LOCATION.test(row));
}

/** Starts Python once for the tasks that differ only in their names. */
function jointProbe(want: PipWant): JointProbe {
  return {
    name: probe(want, []).reveal(),
    script: (items) => probe(want, items),
    split(reply, items) {
      const rows = reply.stdout.split('\n');
      if (rows[0] === NO_ENVIRONMENT) return items.map(() => reply);
      const isComplete = reply.code === 0 && rows.length === items.length;
      return isComplete ? rows.map((stdout) => ({ ...reply, stdout })) : undefined;
    },
  };
}

/** What is wanted, as the lines of a requirements file. */
function rowsOf({ names = [], requirements }: PipWant): readonly string[] {
  return requirements === undefined ? names : [...names, `-r ${requirements}`];
}

/** pip builds all packages before it installs any, so a failure usually leaves all tasks to their own scripts. */
function installTogether(items: readonly unknown[], around: Parameters<JointApply['script']>[1]): Script {
  const wants = items as readonly PipWant[];
  const lists = wants.map(rowsOf);
  const all = { ...wants[0], names: lists.flat() };
  const install = sh`if ${callPip(all)} >"$work/log" 2>&1; then show_output <"$work/log"; else
  met=$(${pythonOf(all)} -c ${PIP_PROBE} ${JSON.stringify(['present', all.args ?? [], ...lists])})
  case $met in *'[]'*) ;; *) exit ;; esac
  at=0 failed= later=
  for names in ${lists.map((names) => names.join(' '))}; do
    at=$((at + 1))
    if [ "$(printf '%s\n' "$met" | sed -n "\${at}p")" != '[]' ]; then failed=\${failed:-$at}
    elif [ -n "$failed" ]; then later="$later $names"; fi
  done
  [ -z "$later" ] || echo "the same call has installed packages of later tasks:$later" >>"$work/log"
  fail_item $((\${failed:-1} - 1)) <"$work/log"
fi`;
  return inContext(
    lines(
      sh`umask ${all.umask ?? '022'}
work=$(mktemp -d); trap 'rm -rf -- "$work"' EXIT
${callPip(all)} --dry-run --report "$work/report" >"$work/log" 2>&1
if grep -qF 'multiple versions' "$work/log"; then exit; fi
${pythonOf(all)} -c ${ARE_INDEPENDENT} "$work/report" ${JSON.stringify(lists)}`,
      around([...items.keys()], install),
    ),
    all,
  );
}

function callPip(want: PipWant): Script {
  const { names = [], requirements, state = 'present', args = [] } = want;
  const words = {
    present: ['install', ...args],
    latest: ['install', '--upgrade', ...args],
    absent: ['uninstall', '--yes', ...args.filter((arg) => arg === BREAK_SYSTEM)],
  }[state];
  return sh`${pythonOf(want)} -m pip --disable-pip-version-check --no-input ${words} ${names} ${requirements ? ['-r', requirements] : []}`;
}

function probe(want: PipWant, lists: readonly (readonly string[])[]): Script {
  const { virtualenv, state = 'present', args = [], python = 'python3' } = want;
  const constraints = args.join('\n').match(/^(?:-c|--constraint)\n?.+/gm) ?? [];
  const rows = lists.map((list) => [...list, ...constraints.map((row) => row.replace('\n', ' '))]);
  return inContext(
    lines(
      sh`export PYTHONDONTWRITEBYTECODE=1`,
      // A creation that has failed leaves python without pip.
      virtualenv === undefined
        ? requireProgram(python)
        : sh`if [ ! -e ${virtualenv}/bin/pip ]; then ${requireProgram(want.creator === 'virtualenv' ? want.creator : python)}; echo ${NO_ENVIRONMENT}; exit; fi`,
      sh`unmet=$(${pythonOf(want)} -c ${PIP_PROBE} ${JSON.stringify([state, args, ...rows])}) || exit
printf '%s\n' "$unmet"`,
      state === 'latest' &&
        rowsOf(want).length > 0 &&
        sh`[ "$unmet" != '[]' ] || ${callPip(want)} --dry-run --no-cache-dir --quiet --report -`,
    ),
    want,
  );
}

/** Of `pip install --report`. */
interface Report {
  readonly install?: readonly {
    readonly is_direct: boolean;
    readonly metadata: { readonly name: string; readonly version: string };
  }[];
}

function parse(reply: Reply, { state = 'present' }: PipWant): readonly Change[] | undefined {
  const [first = '', ...report] = printedLines(reply);
  if (first === NO_ENVIRONMENT) return undefined;
  // Without its index, pip calls the installed version the latest.
  if (/Retrying \(Retry\(total=0/.test(reply.stderr))
    throw new Error("pip can't reach its index, so the latest versions are unknown");
  const unmet = JSON.parse(first) as readonly (readonly [string, string])[];
  const { install = [] } = JSON.parse(report.join('') || '{}') as Report;
  return [
    ...unmet.map(([what, from]) => ({ what, from, to: state })),
    ...install
      .filter((each) => !each.is_direct)
      .map(({ metadata }) => ({ what: metadata.name, to: metadata.version })),
  ];
}

function diff(
  changes: readonly Change[] | undefined,
  want: PipWant,
  pending: readonly Pending[],
): readonly Change[] {
  const { requirements, state = 'present' } = want;
  if (changes) {
    if (requirements) requireUnchanged(pending, requirements);
    for (const name of changes.length === 0 && state !== 'absent' ? (want.names ?? []) : [])
      if (/^[./]/.test(name)) requireUnchanged(pending, posix.resolve(want.cwd ?? '/', name));
    return changes;
  }
  if (state === 'absent') return [];
  const isMade = predicted(pending, 'python', pythonOf(want)) !== undefined;
  return [
    ...(isMade ? [] : [{ what: 'virtualenv', from: 'absent', to: 'present' }]),
    ...rowsOf(want).map((what) => ({ what, from: 'absent', to: state })),
  ];
}
