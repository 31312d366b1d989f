import { defineTask } from '../../model/define-task.ts';
import { pendingStates } from '../../model/resources/predicted.ts';
import type { Change, Expectation, Pending, TaskType } from '../../model/task.ts';
import { lines, type Script, sh } from '../../util/sh.ts';
import type { Integer } from '../../util/shapes/scalars.ts';
import type { Reply } from '../../util/shell/reply.ts';
import { SHAPES } from '../support/argument-shapes.ts';
import { validateName } from '../support/names.ts';
import { newPath } from '../support/new-path.ts';
import { hostPath } from '../support/paths.ts';
import { willExist } from '../support/pending.ts';
import { abort, printedLines } from '../support/programs.ts';

/**
 * The task registers or selects a program with `update-alternatives`, on Debian and Ubuntu. It keeps secondary links.
 */
export interface AlternativeWant {
  /** The link group, such as `editor`. */
  readonly name: string;
  /** The absolute path of the program. */
  readonly path: string;
  /** The generic link, such as `/usr/bin/editor`; required for a new group. Default: unchanged. */
  readonly link?: string | undefined;
  /**
   * If no program is selected manually, the link points to the program with the highest priority. Default: unchanged;
   * 50 if new.
   */
  readonly priority?: Integer | undefined;
  /**
   * `selected` points the link to this program, regardless of priorities. `present` only registers the program. Default
   * `'selected'`.
   */
  readonly state?: 'selected' | 'present' | 'absent' | undefined;
}

interface AlternativeState {
  readonly hasPath: boolean;
  /** Undefined if there is no such group. */
  readonly link: string | undefined;
  /** The path in use, and ` (automatic)` if its priority chose it. */
  readonly selected: string | undefined;
  /** Undefined if the group lacks the choice. */
  readonly priority: number | undefined;
  /** The link, name and path of each of its slaves. */
  readonly slaves: readonly (readonly string[])[];
}

const DEFAULT_PRIORITY = 50;

const alternativeType: TaskType<AlternativeWant, AlternativeState> = {
  name: 'alternative',
  argumentShape: SHAPES.AlternativeWant,
  title: ({ name, path, state }) => `alternative ${name}: ${path}${state ? ` ${state}` : ''}`,
  resources: ({ name, path, link, priority, state = 'selected' }) => [
    { kind: 'alternatives', id: name, state: { link, selected: state === 'selected' ? path : undefined } },
    { kind: 'alternative', id: `${path} of ${name}`, state: { exists: state !== 'absent', priority } },
  ],
  validate({ name, path, link }) {
    validateName('group of alternatives', name, /^[^-\s/][^\s/]*$/);
    for (const each of [path, link ?? path]) hostPath(each);
  },
  fact: (want) => ({
    name: `alternatives of ${want.name}`,
    script: probe(want),
    parse: (reply) => parse(reply, want),
  }),
  predict(now, { name }, pending) {
    if (pendingStates(pending, 'alternatives', name).length > 0)
      throw new Error(`the alternatives of ${name} are not known yet`);
    return now;
  },
  diff,
  apply,
  expects: (want) => (now) => expected(want, now),
  // Only a new group has an answer that is known in advance.
  assumes: ({ state }, now) =>
    now.link === undefined && state !== 'absent' ? sh`'Path: exists'` : undefined,
  reads: ({ path }) => [path],
};

/**
 * Registers or selects a program with `update-alternatives`.
 * @example
 * alternative({ name: 'editor', path: '/usr/bin/vim.basic' })
 */
export const alternative = defineTask(alternativeType);

/** update-alternatives would leave a file at the link's path, and still succeed. */
function probe({ name, path, link, state }: AlternativeWant): Script {
  return lines(
    sh`export LC_ALL=C
update-alternatives --help 2>&1 | grep -qe --query || ${abort('the host has no update-alternatives of Debian: use command()')}`,
    link !== undefined &&
      state !== 'absent' &&
      sh`[ -L ${link} ] || [ ! -e ${link} ] || ${abort(`${link} exists and is no link: remove it first`)}`,
    sh`[ ! -e ${path} ] || echo 'Path: exists'
update-alternatives --query ${name} 2>/dev/null || :`,
  );
}

/** The first paragraph is about the group, and each further one about a choice. */
function parse(reply: Reply, { path }: AlternativeWant): AlternativeState {
  const [group = '', ...choices] = printedLines(reply).join('\n').split('\n\n');
  const field = (text: string, name: string) => new RegExp(`^${name}: (.*)`, 'm').exec(text)?.[1];
  const slavesIn = (text: string) =>
    new Map([...text.matchAll(/^ (\S+) (.+)/gm)].map(([, name = '', target = '']) => [name, target]));
  const own = choices.find((choice) => field(choice, 'Alternative') === path) ?? '';
  const [value, priority] = [field(group, 'Value'), field(own, 'Priority')];
  return {
    hasPath: field(group, 'Path') !== undefined,
    link: field(group, 'Link'),
    selected: value && `${value}${field(group, 'Status') === 'auto' ? ' (automatic)' : ''}`,
    priority: priority === undefined ? undefined : Number(priority),
    slaves: [...slavesIn(own)].map(([name, target]) => [slavesIn(group).get(name) ?? '', name, target]),
  };
}

function diff(now: AlternativeState, want: AlternativeWant, pending: readonly Pending[]): readonly Change[] {
  const { name, path, link = now.link, priority = now.priority, state = 'selected' } = want;
  if (state === 'absent')
    return now.priority === undefined ? [] : [{ what: 'choice', from: 'present', to: 'absent' }];
  if (!willExist(pending, path, now.hasPath)) throw new Error(`${path} doesn't exist`);
  if (link === undefined)
    throw new Error(`the host has no alternatives of ${name}: give link to create them`);
  const changes = [
    now.priority === undefined
      ? { what: 'choice', from: 'absent', to: 'present' }
      : { what: 'priority', from: String(now.priority), to: String(priority) },
    { what: 'link', from: now.link ?? 'absent', to: link },
    ...(state === 'selected' ? [{ what: 'selected', from: now.selected ?? 'none', to: path }] : []),
  ];
  return changes.filter(({ from, to }) => from !== to);
}

function expected(want: AlternativeWant, now: AlternativeState): Expectation {
  const { path, link = now.link, priority = now.priority ?? DEFAULT_PRIORITY, state = 'selected' } = want;
  const choice = `Alternative: ${path}`;
  const has = (rows: string) => sh`case ${'\n'}$answer${'\n'} in *${`\n${rows}\n`}*) ;; *) false ;; esac`;
  if (state === 'absent') return { test: sh`! ${has(choice)}` };
  const rows = ['Path: exists', `Link: ${link}`, `${choice}\nPriority: ${priority}`];
  if (state === 'selected') rows.push('Status: manual', `Value: ${path}`);
  return { test: lines(...rows.map((each) => sh`${has(each)} || exit 1`)) };
}

/** `--install` forgets the slaves that it is not given again. */
function apply(want: AlternativeWant, changes: readonly Change[], now: AlternativeState): Script {
  const {
    name,
    path,
    link = now.link ?? '',
    priority = now.priority ?? DEFAULT_PRIORITY,
    state = 'selected',
  } = want;
  if (state === 'absent') return sh`update-alternatives --remove ${name} ${path}`;
  const slaves = now.slaves.flatMap((slave) => ['--slave', ...slave]);
  return lines(
    changes.some(({ what }) => what !== 'selected') &&
      newPath(link, sh`update-alternatives --install ${[link, name, path, priority, ...slaves]}`),
    state === 'selected' && sh`update-alternatives --set ${name} ${path}`,
  );
}
