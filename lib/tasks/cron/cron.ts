import { posix } from 'node:path';
import { defineTask } from '../../model/define-task.ts';
import type { Removable } from '../../model/resources/removable.ts';
import type { BuiltInType, GivenTaskOptions, Task } from '../../model/task.ts';
import { checkTaskArguments } from '../../model/task-arguments.ts';
import { orUndefined } from '../../util/or-undefined.ts';
import { Secret } from '../../util/secrets/secret.ts';
import { lines, Script, sh } from '../../util/sh.ts';
import type { Reply } from '../../util/shell/reply.ts';
import { bytesOf, textOf } from '../../util/text/bytes.ts';
import type { WithUndefined } from '../../util/with-undefined.ts';
import { editType, type FileEdit, isSecretText } from '../edits/edited-file.ts';
import { type HostText, shownTexts } from '../edits/host-text.ts';
import { lostLines } from '../edits/lost-lines.ts';
import { accountsOf } from '../files/support/attributes.ts';
import { sha256Of } from '../files/support/checksum.ts';
import { textContent, writeContent } from '../files/support/content.ts';
import { refuseExposure } from '../files/support/secret-mode.ts';
import { SHAPES } from '../support/argument-shapes.ts';
import { fingerprint } from '../support/fingerprint.ts';
import { inOrder } from '../support/in-order.ts';
import { ACCOUNT, validateName } from '../support/names.ts';
import { abort, printedLines, requireProgram } from '../support/programs.ts';
import { isNew } from '../support/removable.ts';
import { checkedSchedule, replacedJobs, withJob, withVariable } from './crontab.ts';

interface CronEntry {
  /** The name of the job. If you set `value`, this is the name of the crontab variable instead. */
  readonly name: string;
  /** The user that runs the job. Default: the task's user, or root if `file` is set. */
  readonly user?: string | undefined;
  /**
   * A file name in `/etc/cron.d`, or an absolute path. The file is deleted when it becomes empty. Default: the user's
   * crontab.
   */
  readonly file?: string | undefined;
  /** Comment the job out. */
  readonly disabled?: boolean | undefined;
  /** The desired state. Default `'present'`. */
  readonly state?: 'present' | 'absent' | undefined;
}

interface CronLine {
  /** Five fields as in `'30 2 * * 1-5'`, or a word such as `'@daily'` or `'@reboot'`. */
  readonly schedule: string;
  /** One line of shell code. `%` is escaped automatically, because cron treats it as the end of the command. */
  readonly run: string | Script | Secret;
  /**
   * The value of a crontab variable, such as `MAILTO`. To remove the variable, pass any value with `state: 'absent'`.
   */
  readonly value: string | Secret;
}

/**
 * Like Ansible, the task identifies a job by the comment `#Ansible: NAME` on the line above it. If sorting has
 * separated the two, the task moves the comment back.
 */
export type CronWant = CronEntry &
  (Pick<CronLine, 'schedule' | 'run'> | Pick<CronLine, 'value'> | { readonly state: 'absent' }) &
  Partial<CronLine>;

const common = {
  name: 'cron',
  argumentShape: SHAPES.CronWant,
  title: ({ name, user, state }: CronWant) =>
    `cron ${name}${user ? ` of ${user}` : ''}${state === 'absent' ? ' absent' : ''}`,
  validate,
  builtInRemoval: ({ name, user, file, value }: CronWant, id: string, as = ''): readonly Removable[] => [
    {
      type: 'cron',
      names: [`${id}${(user ?? file) ? '' : as}`],
      want: { name, user, file, value: value === undefined ? undefined : '' },
      isCreated: (changes, state) => isNew(changes, state) || changes[0]?.from === undefined,
    },
  ],
};

interface Crontab {
  readonly text: string;
  /** What the host still has, if earlier tasks have left their changes to this one. */
  readonly onHost?: string;
}

const crontabType: BuiltInType<CronWant, Crontab> = {
  ...common,
  resources(want) {
    const { part, desired } = editOf(want);
    return [{ kind: 'cron', id: `${part} in ${tableName(want)}`, state: desired }];
  },
  accounts,
  fact: (want) => ({
    name: tableName(want),
    script: lines(defineTable(want), sh`table -l | base64`),
    parse: (reply) => ({ text: parseTable(reply, want) }),
  }),
  diff({ text }, want) {
    const { edit, change, lost, hasSecret } = editOf(want);
    const next = edit(text);
    if (next === text) return [];
    const [from] = lost(text);
    const texts = !hasSecret && shownTexts(tableName(want), text, next, true);
    return [{ ...change, ...(from && { from }), ...texts }];
  },
  after: ({ text }, want) => ({ text: editOf(want).edit(text) }),
  deferral: {
    key: (want) => `crontab ${editOf(want).hasSecret}`,
    after: ({ text, onHost = text }, want) => ({ text: editOf(want).edit(text), onHost }),
  },
  expects:
    (want) =>
    ({ text }) => {
      const next = editOf(want).edit(text);
      // The output is also empty if the table can't be read.
      return next === '' ? undefined : printedTable(next, want);
    },
  assumes: (want, { text }) => ({
    test: sh`[ "$answer" = ${printedTable(text, want)} ]`,
    joint: inOrder(sh`:`, lines(defineTable(want), hasText(text, editOf(want).hasSecret))),
  }),
  undo: (want) => ({
    values: [
      {
        name: tableName(want),
        read: lines(
          defineTable(want),
          sh`table -l || :`,
          want.user !== undefined && printOrphanedTable(want.user),
        ),
        restore: lines(
          defineTable(want),
          sh`old=$(cat)
if [ -z "$old" ]; then table -r; else printf '%s\n' "$old" | table -; fi`,
        ),
      },
    ],
  }),
  apply(want, _changes, { text, onHost = text }) {
    const { edit, hasSecret } = editOf(want);
    const next = edit(text);
    // Also for a removal, because its script may add the jobs of earlier tasks.
    const script = sh`${requireUser({ user: want.user })}
${defineTable(want)}
new=$(mktemp)
trap 'rm -f -- "$new"' EXIT
${writeContent(textContent(next, hasSecret), sh`"$new"`)}
${hasText(onHost, hasSecret)} || ${abort(`${tableName(want)} was changed by someone else in the meantime: run again`)}
table - <"$new"`;
    return { script, joint: inOrder(script, lines(defineTable(want), hasText(next, hasSecret))) };
  },
};

const editedFile = editType<CronWant>(common, (want) => ({
  ...editOf(want),
  // Cron ignores a file that others may write.
  file: {
    path: pathOf(want),
    ...(want.state !== 'absent' && pathOf(want).startsWith('/etc/') && { owner: 'root', mode: 'go-w' }),
  },
  ifMissing: want.state === 'absent' ? 'nothing' : 'create',
}));

const cronFileType: BuiltInType<CronWant, HostText> = {
  ...editedFile,
  // The warning of an edit asks for `mode`, which this type does not have.
  warnings({ entry, text }, want) {
    const { edit, hasSecret } = editOf(want);
    const [path, line] = [pathOf(want), lineOf(want)];
    const repair = `add permissions({ path: '${path}', mode: '0600' }) before it, or use a file of its own`;
    if (line !== undefined && edit(text) !== text) refuseExposure(path, entry, line, repair, hasSecret);
    return [];
  },
  undo: () => ({}),
  // The script also requires the user, and a removal may delete the file.
  deferral: editedFile.deferral && {
    ...editedFile.deferral,
    key: (want) => (want.state === 'absent' ? undefined : `${want.user} ${editedFile.deferral?.key(want)}`),
  },
  // A removal may take the file with it.
  expects: (want) => (want.state === 'absent' ? undefined : editedFile.expects?.(want)),
  accounts,
  apply: (want, changes, state) =>
    lines(
      requireUser(want),
      editedFile.apply(want, changes, state).script,
      editOf(want).edit(state.text).trim() === '' && sh`rm -f -- ${pathOf(want)}`,
    ),
};

const [inCrontab, inFile] = [defineTask(crontabType), defineTask(cronFileType)];

/**
 * Manages a job or a variable in a user's crontab or in `/etc/cron.d`.
 * @example
 * cron({ name: 'backup', schedule: '30 2 * * *', run: '/usr/local/bin/backup', user: 'app' })
 */
export function cron(want: WithUndefined<CronWant>, options?: GivenTaskOptions): Task {
  const { value } = checkTaskArguments(want, crontabType);
  return (value.file === undefined ? inCrontab : inFile)(want as CronWant, options);
}

function validate(want: CronWant): void {
  const { name = '', user, file, schedule, run, value, state } = want;
  if (value === undefined) validateName('cron job', name, /^[^\n\r\0]+$/);
  else validateName('variable', name, /^[A-Za-z_]\w*$/);
  if (user !== undefined) validateName('user', user, ACCOUNT);
  if (file !== undefined && !/^[\w-]+$/.test(posix.basename(file)))
    throw new Error(`cron ignores a file named '${file}': use only letters, digits, _ and -`);
  if (value !== undefined && (schedule ?? run ?? want.disabled) !== undefined)
    throw new Error(`cron ${name} takes either value, or schedule and run`);
  if (value === undefined && state !== 'absent' && (!schedule || !plain(run).trim()))
    throw new Error(`cron ${name} needs schedule and run`);
  if (/[\n\r\0]/.test(lineOf(want) ?? ''))
    throw new Error(`cron ${name} must be a single line: put a longer script into a file`);
}

function plain(text: string | Script | Secret = ''): string {
  return typeof text === 'string' ? text : text.reveal();
}

function lineOf({
  name,
  schedule = '',
  run,
  value,
  user = 'root',
  file,
  disabled,
  state,
}: CronEntry & Partial<CronLine>): string | undefined {
  if (state === 'absent') return undefined;
  if (value !== undefined) return `${name}="${plain(value)}"`;
  const command = plain(run)
    .trim()
    .replace(/\\.|%/g, (each) => (each === '%' ? '\\%' : each));
  return `${disabled ? '#' : ''}${checkedSchedule(schedule)} ${file === undefined ? '' : `${user} `}${command}`;
}

/** The line that a removal describes, if any. Its schedule need not be valid. */
function removedLine(want: CronWant): string | undefined {
  return orUndefined(() => (want.run === undefined ? undefined : lineOf({ ...want, state: 'present' })));
}

interface TableEdit extends Omit<FileEdit, 'file' | 'ifMissing'> {
  /** All in one item. */
  lost(text: string): readonly string[];
}

function editOf(want: CronWant): TableEdit {
  const { name, run, value, state } = want;
  const line = lineOf(want);
  const isAbsent = state === 'absent';
  const job = { name, isAbsent, line: isAbsent ? removedLine(want) : line };
  const hasSecret = isSecretText(value ?? run) || (run instanceof Script && run.secrets.length > 0);
  const what = value === undefined ? 'job' : 'variable';
  const change =
    line === undefined ? { what, from: 'present', to: 'absent' } : { what, to: hasSecret ? '***' : line };
  return {
    hasSecret,
    part: `${what} ${name}`,
    desired: hasSecret ? fingerprint(line) : (line ?? 'absent'),
    change,
    lost(text) {
      const all =
        value === undefined
          ? replacedJobs(text, job, want.file !== undefined)
          : lostLines(text, withVariable(text, name, line), 'name');
      return all.length === 0 ? [] : [all.join(', ')];
    },
    edit(text) {
      const next = value === undefined ? withJob(text, job) : withVariable(text, name, line);
      // Cron ignores a table without the final newline.
      return next === '' || next.endsWith('\n') || (line === undefined && next === text) ? next : `${next}\n`;
    },
  };
}

function accounts({ user, state }: CronWant): readonly string[] {
  return state === 'absent' ? [] : accountsOf({ owner: user });
}

function requireUser({ user, state }: Pick<CronEntry, 'user' | 'state'>): Script {
  if (user === undefined || state === 'absent') return sh`:`;
  return sh`id -u ${user} >/dev/null 2>&1 || ${abort(`the host has no user ${user}: add user({ name: '${user}' }) before it`)}`;
}

function pathOf({ file = '' }: CronWant): string {
  return file.startsWith('/') ? file : `/etc/cron.d/${file}`;
}

function tableName({ user }: CronWant): string {
  return user === undefined ? 'the crontab' : `the crontab of ${user}`;
}

/** Defines `table`, which is `crontab` for the user. Only root may say `-u`. A user who does not exist yet has no jobs. */
function defineTable({ user }: CronWant): Script {
  const call =
    user === undefined
      ? sh`crontab "$1"`
      : sh`if [ "$(id -un)" = ${user} ]; then crontab "$1"; elif id ${user} >/dev/null 2>&1; then crontab -u ${user} "$1"; fi`;
  return lines(
    requireProgram('crontab', 'cron'),
    sh`table() { ${call} || { echo 'crontab failed' >&2; false; }; }`,
  );
}

/** Succeeds if the table has this text. Needs {@link defineTable}. */
function hasText(text: string, isSecret: boolean): Script {
  const sum = sha256Of(bytesOf(text));
  return sh`now=$(table -l 2>/dev/null | sha256sum)
[ "\${now%% *}" = ${isSecret ? new Secret(sum) : sum} ]`;
}

/** The output of the probe for a table with this text. */
function printedTable(text: string, want: CronWant): Script {
  const rows = bytesOf(text)
    .toString('base64')
    .replace(/.{76}(?!$)/g, '$&\n');
  return sh`${rows && editOf(want).hasSecret ? new Secret(rows) : rows}`;
}

/** The table of a removed user stays in the spool, where undo must find it. `crontab -l` omits Debian's header. */
function printOrphanedTable(user: string): Script {
  return sh`id ${user} >/dev/null || sed '1,3{/^#/d;}' /var/spool/cron/crontabs/${user} || cat /var/spool/cron/${user} || :`;
}

/** A table that can't be read must not pass for an empty one: its jobs would be lost. */
function parseTable(reply: Reply, want: CronWant): string {
  const base64 = printedLines(reply).join('');
  if (reply.stderr.endsWith('crontab failed') && !/no crontab for|No such file/.test(reply.stderr))
    throw new Error(`can't read ${tableName(want)}: ${reply.stderr}`);
  return textOf(Buffer.from(base64, 'base64'));
}
