import { defineTask } from '../../model/define-task.ts';
import type { JointProbe } from '../../model/fact.ts';
import { pendingStates, predicted } from '../../model/resources/predicted.ts';
import type { Resource } from '../../model/resources/resource.ts';
import type { JointRead } from '../../model/resources/undo.ts';
import type { Change, Expectation, JointApply, TaskType } from '../../model/task.ts';
import { lines, type Script, sh } from '../../util/sh.ts';
import type { Reply } from '../../util/shell/reply.ts';
import { textContent } from '../files/support/content.ts';
import { replaceFile } from '../files/support/replace.ts';
import { jointWrite } from '../files/support/write-many.ts';
import { appendedLine } from '../support/appended-lines.ts';
import { SHAPES } from '../support/argument-shapes.ts';
import { silent } from '../support/in-order.ts';
import { validateName } from '../support/names.ts';
import { editedResource, fileResource } from '../support/path-resource.ts';
import {
  type Assignment,
  assignmentPattern,
  assignmentsProbe,
  defineIsValue,
  isLater,
  isSetTo,
  MAIN_FILE,
  parseAssignments,
  plain,
  rowsFor,
  validateFile,
  withAssignment,
} from './sysctl-values.ts';

/**
 * The task saves the setting in `/etc/sysctl.d/60-ts-play-NAME.conf`. It overrides another value of a later file in
 * `zz-ts-play-NAME.conf`, and comments one in `/etc/sysctl.conf` out.
 */
export interface SysctlWant {
  /**
   * The parameter, such as `net.ipv4.ip_forward`. If a part of the name contains a dot, separate the parts with
   * slashes: `net/ipv4/conf/eth0.1/rp_filter`.
   */
  readonly name: string;
  /** The value. Differences in whitespace are ignored. */
  readonly value: string | number;
  /** If false, change only the running kernel. Default `true`. */
  readonly persist?: boolean | undefined;
  /** The file in `/etc/sysctl.d` to write to. Its other lines are kept. Default: a dedicated file. */
  readonly file?: string | undefined;
  /** If the kernel lacks the parameter, save the setting instead of failing. */
  readonly optional?: boolean | undefined;
}

export interface SysctlState {
  /** The value in the running kernel; undefined if it has no such setting. */
  readonly running?: string | undefined;
  /** The value in the file; undefined if there is no file. */
  readonly persisted?: string | undefined;
  /** The lines that a boot applies after that file, in order. */
  readonly later?: readonly Assignment[];
  /** The output of the probe; undefined for a predicted state. */
  readonly printed?: string;
}

/** The task's file is a link to the main one. */
const IS_MAIN = 'main';

/** The kernel also changes other settings with these. */
const SETS_OTHERS = /forward|disable_ipv6|dirty_|overcommit_/;

export const sysctlType: TaskType<SysctlWant, SysctlState> = {
  name: 'sysctl',
  argumentShape: SHAPES.SysctlWant,
  title: ({ name, value }) => `sysctl ${name} = ${value}`,
  resources,
  leaves: (state, { name, value, persist = true }) =>
    (persist ? rivals(state, plain(value)) : []).map(({ path }) =>
      editedResource(path === MAIN_FILE ? path : persisted(name, 'zz')),
    ),
  predict(now, { name, persist = true, file = persisted(name) }, pending) {
    if (persist && pendingStates(pending, 'file', file).some(({ at }) => pending[at]?.type !== 'sysctl'))
      throw new Error(`the content of ${file} is not known yet`);
    const earlier = predicted(pending, 'sysctl', dotted(name));
    if (earlier === undefined) return now;
    const value = String(earlier['value']);
    const running = now.running === undefined ? undefined : value;
    return earlier[file]
      ? { running, persisted: value }
      : { running, persisted: now.persisted, ...(now.later && { later: now.later }) };
  },
  validate({ name, value, persist, file }) {
    if (file !== undefined) validateFile(file);
    if (file !== undefined && persist === false)
      throw new Error(`sysctl ${name} with persist: false needs no file`);
    validateName('kernel setting', name, /^[A-Za-z0-9_][A-Za-z0-9_:*@./-]*$/);
    if (/(^|[./])([./]|$)/.test(name)) throw new Error(`'${name}' is not the name of a kernel setting`);
    if (plain(value) === '' || /[\0\n]/.test(String(value))) throw new Error(`sysctl ${name} needs a value`);
  },
  fact: ({ name, file }) => ({
    name: `kernel setting ${name}`,
    script: lines(ownProbe(name, file), assignmentsProbe([name])),
    joint: { probe: jointSettings, item: file === undefined ? [name] : [name, file] },
    parse: (reply) => parse(reply, name, file),
  }),
  diff,
  apply: (want, changes, state) => ({
    script: apply(want, changes, state),
    joint: jointOf(want, changes, state),
  }),
  expects: (want) => (state) => expected(want, state),
  // The probe prints only the lines of its own setting, which other tasks for the file leave alone.
  assumes: (want, state, _found, changes = []) =>
    state.printed === undefined
      ? undefined
      : { test: sh`[ "$answer" = ${state.printed} ]`, joint: jointOf(want, changes, state) },
  undo({ name }) {
    const read = sh`[ ! -e ${running(name)} ] || cat ${running(name)}`;
    const [joint, restore] = [{ item: read, script: readEach }, sh`cat >${running(name)}`];
    return { values: [{ name: `kernel setting ${dotted(name)}`, read, joint, restore }] };
  },
};

const readEach: JointRead['script'] = (reads, record) =>
  lines(...(reads as readonly Script[]).map((read, index) => record(index, read)));

/**
 * Sets a kernel parameter persistently.
 * @example
 * sysctl({ name: 'vm.swappiness', value: 10 })
 */
export const sysctl = defineTask(sysctlType);

/** The setting has a property for the file that keeps it. */
function resources({ name, value: given, persist = true, file }: SysctlWant): readonly Resource[] {
  const value = plain(given);
  const path = file ?? persisted(name);
  const own = {
    kind: 'sysctl',
    id: dotted(name),
    state: { value, [path]: persist || undefined },
  };
  if (!persist) return [own];
  const content = file === undefined ? `sysctl ${value}` : 'lines';
  return [own, fileResource(path, {}, content)];
}

/** Prints what precedes the lines of the files. */
function ownProbe(name: string, file: string | undefined): Script {
  return lines(
    sh`printf 'running: '
cat ${running(name)} 2>/dev/null || if [ -f ${running(name)} ]; then echo unreadable; else echo absent; fi
echo 'persisted:'`,
    file !== undefined && sh`[ ! ${file} -ef ${MAIN_FILE} ] || echo ${IS_MAIN}`,
  );
}

/** Searches the files once for all settings. */
const jointSettings: JointProbe = {
  name: 'kernel settings',
  script: (items) =>
    lines(
      ...items.flatMap(([name = '', file]) => [ownProbe(name, file), sh`echo @`]),
      assignmentsProbe(items.map(([name = '']) => name)),
    ),
  split({ stdout }, items) {
    const parts = stdout.split(/\n@(?:\n|$)/);
    const rows = parts.pop()?.split('\n') ?? [];
    if (parts.length !== items.length) return undefined;
    return items.map(([name = ''], i) => ({
      code: 0,
      stdout: [parts[i], ...rowsFor(name, rows)].join('\n'),
      stderr: '',
    }));
  },
};

function parse({ stdout }: Reply, name: string, file = persisted(name)): SysctlState {
  const [, now, kept = ''] = /^running: ([\s\S]*?)\npersisted:([\s\S]*)$/.exec(stdout) ?? [];
  if (now === undefined) throw new Error(`unexpected output for ${name}: '${stdout}'`);
  if (now === 'unreadable')
    throw new Error(
      `can't read the kernel setting ${name}: run as root, or use action() if it can only be written`,
    );
  const all = parseAssignments(kept);
  const own = kept.split('\n').includes(IS_MAIN) ? MAIN_FILE : file;
  // systemd reads the main file only through this link.
  const position = file === MAIN_FILE ? '99-sysctl.conf' : file;
  const later = all.filter(({ path }) => path !== own && isLater(path, position));
  return {
    running: now === 'absent' ? undefined : plain(now),
    persisted: all.findLast(({ path }) => path.endsWith(own))?.value,
    ...(later.length > 0 && { later }),
    printed: stdout,
  };
}

function diff(state: SysctlState, { name, value, persist = true, optional }: SysctlWant): readonly Change[] {
  if (state.running === undefined && !optional) throw new Error(`the kernel has no setting ${name}`);
  const to = plain(value);
  const changes: Change[] = [];
  if (state.running !== undefined && !isSetTo(name, state.running, to))
    changes.push({ what: 'running value', from: state.running, to });
  if (persist && state.persisted !== to)
    changes.push({ what: 'persisted value', from: state.persisted ?? 'absent', to });
  for (const rival of persist ? rivals(state, to) : []) {
    if (rival.path !== MAIN_FILE && isLater(rival.path, persisted(name, 'zz')))
      throw new Error(`${rival.path} sets ${name} to ${rival.value} at boot: remove that line`);
    changes.push({ what: 'value at boot', from: `${rival.value} (${rival.path})`, to });
  }
  return changes;
}

/** The lines that would win with another value. Not every host reads the main file at boot, so the folders count, too. */
function rivals({ later = [] }: SysctlState, value: string): readonly Assignment[] {
  return [
    later.findLast(({ path }) => path !== MAIN_FILE),
    later.findLast(({ path }) => path === MAIN_FILE),
  ].flatMap((last) => (last && last.value !== value ? [last] : []));
}

function apply({ name, value, file }: SysctlWant, changes: readonly Change[], state: SysctlState): Script {
  const has = (what: string) => changes.some((change) => change.what === what);
  const write = (path: string) =>
    replaceFile({ path, content: textContent(`${name} = ${value}\n`), attributes: {} });
  // No file can win against the main one.
  const commented = sh`sed -E ${`\\,${assignmentPattern(name)},s/^/# /`} <${MAIN_FILE} >"$candidate"`;
  return lines(
    has('running value') && sh`printf '%s\n' ${String(value)} >${running(name)}`,
    has('persisted value') &&
      (file === undefined
        ? write(persisted(name))
        : replaceFile({
            path: file,
            content: withAssignment(file, name, `${name} = ${value}`),
            attributes: {},
          })),
    ...(has('value at boot') ? rivals(state, plain(value)) : []).map(({ path }) =>
      path === MAIN_FILE
        ? replaceFile({ path, content: commented, attributes: {} })
        : write(persisted(name, 'zz')),
    ),
  );
}

/** The value that the kernel should print after the change; undefined if it lacks the setting. */
function runningAfter({ name, value }: SysctlWant, now: SysctlState): string | undefined {
  return now.running === undefined || isSetTo(name, now.running, plain(value)) ? now.running : plain(value);
}

/** No line may have another value, unless the task's file overrides it. */
function expected(want: SysctlWant, state: SysctlState): Expectation {
  const { name, value, persist = true, file = persisted(name) } = want;
  const printed = state.printed ?? '';
  const own = printed.split('\n').includes(IS_MAIN) ? MAIN_FILE : file;
  const overridden = parseAssignments(printed)
    .map(({ path }) => path)
    .filter((path) => !path.endsWith(own) && !state.later?.some((each) => each.path === path));
  return {
    test: lines(
      defineIsValue,
      sh`now=\${answer#running: }; is_value "\${now%%persisted:*}" ${runningAfter(want, state) ?? 'absent'} || exit 1`,
      persist &&
        sh`printf '%s\n' "$answer" | { saved=; while read -r row; do
  case $row in ${own}:*) saved=1 ;; /*) case ${`:${overridden.join(':')}:`} in *":\${row%%:*}:"*) continue ;; esac ;; *) continue ;; esac
  is_value "\${row#*=}" ${plain(value)} || exit 1
done; [ -n "$saved" ]; }`,
    ),
  };
}

/** For a setting that is not saved yet. The probes after a joint script would blame a setting that a later one has reset. */
function jointOf(want: SysctlWant, changes: readonly Change[], state: SysctlState): JointApply | undefined {
  const { name, value, persist = true, file } = want;
  const isNew = persist && state.persisted === undefined && state.later === undefined;
  if (!isNew || SETS_OTHERS.test(name)) return undefined;
  const now = runningAfter(want, state);
  const change = lines(
    apply(
      want,
      changes.filter(({ what }) => what === 'running value'),
      state,
    ),
    defineIsValue,
    now === undefined ? sh`[ ! -e ${running(name)} ]` : sh`is_value "$(cat ${running(name)})" ${now}`,
  );
  const line = `${name} = ${value}`;
  if (file !== undefined) return appendedLine({ path: file, line, change });
  const write = jointWrite(persisted(name), textContent(`${line}\n`), {}, { entry: { kind: 'absent' } });
  return write && { item: { change, write } satisfies OwnFile, script: writeOwnFiles };
}

interface OwnFile {
  /** Sets the running value, and verifies it. */
  readonly change: Script;
  readonly write: JointApply;
}

/** Prepares all files, and puts each in place once the kernel has its value. */
const writeOwnFiles: JointApply['script'] = (all, around) => {
  const items = all as readonly OwnFile[];
  const files = items.map(({ write }) => write.item);
  return lines(
    items[0]?.write.script(files, (index, rename) =>
      around(index, lines(...[index].flat().map((i) => items[i] && silent(items[i].change)), rename)),
    ),
  );
};

function running(name: string): string {
  return `/proc/sys/${slashed(name)}`;
}

function persisted(name: string, order: '60' | 'zz' = '60'): string {
  return `/etc/sysctl.d/${order}-ts-play-${name.replaceAll('/', '.').replaceAll('*', '_')}.conf`;
}

/** Like sysctl, takes the first separator in a name as the real one, and exchanges the two. */
function slashed(name: string): string {
  const first = /[./]/.exec(name)?.[0];
  return first === '/' ? name : name.replace(/[./]/g, (c) => (c === '.' ? '/' : '.'));
}

function dotted(name: string): string {
  return slashed(name).replace(/[./]/g, (c) => (c === '.' ? '/' : '.'));
}
