import { dirname } from 'node:path';
import { defineTask } from '../../../model/define-task.ts';
import type { Retry } from '../../../model/flow/retry.ts';
import type { Task, WrittenTaskOptions } from '../../../model/task.ts';
import { type ScriptContext, validateContext } from '../../../tasks/commands/script-context.ts';
import { SHAPES } from '../../../tasks/support/argument-shapes.ts';
import { currentStack } from '../../../util/caller.ts';
import { shortenedTitle } from '../../../util/secrets/plain-values.ts';
import { sh } from '../../../util/sh.ts';
import { pickFields } from '../../../util/shapes/shape.ts';
import type { Reply } from '../../../util/shell/reply.ts';
import { callerFile } from '../../../util/stack.ts';
import { checkArguments } from '../catalog/check-arguments.ts';
import { resolveModule } from '../catalog/resolve.ts';
import { versionWarning } from '../installation.ts';
import { readAnswer } from './answer.ts';
import { modulePackage } from './packages.ts';
import type { ModuleResult, Verdicts } from './result.ts';
import { hostProgram, type Item, modulesScript } from './script.ts';
import { separate } from './values.ts';

/** The arguments that name what a module manages, for its title. */
const SUBJECTS = ['path', 'dest', 'name', 'db', 'user', 'lv', 'vg', 'dev', 'section'];

/** The variables that the loader of libraries or Python reads only at its start. */
const AT_START = /^(?:LD_|PYTHON|LC_|LANG$|TZ$)/;

/** The options of every task, and those that only modules have. */
export interface ModuleOptions<Result = ModuleResult>
  extends Omit<WrittenTaskOptions, 'retry'>,
    Verdicts<Result> {
  /** The Python on the host, such as that of a virtual environment. Default: `ansible_python_interpreter`, that of `ansible.cfg`, or the system's. */
  readonly python?: string | undefined;
  /** If the task fails, try again. `until` gets the module's result as `data`. */
  readonly retry?: Omit<Retry, 'until'> & {
    /** Returns `true`, or why the task has not succeeded yet. */
    readonly until?: (reply: Reply & { readonly data: Result }) => true | string;
  };
}

interface Want
  extends Pick<ScriptContext, 'env'>,
    Pick<ModuleOptions, 'python' | 'changedWhen' | 'failedWhen'> {
  readonly name: string;
  readonly args: Readonly<Record<string, unknown>>;
  /** The file that makes the task. */
  readonly caller: string | undefined;
}

const make = defineTask<Want, undefined>({
  name: 'ansibleModule',
  argumentShape: {
    fields: { ...pickFields(SHAPES.CommandWant, 'env', 'changedWhen', 'failedWhen'), python: ['string'] },
    rest: ['unknown'],
  },
  always: true,
  title: ({ name, args }) => [name, subjectOf(args)].filter(Boolean).join(' '),
  validate(want) {
    const { name, caller, args, python } = want;
    hostProgram();
    const module = resolveModule(name, caller);
    checkArguments(module, args);
    const own = Object.keys(args).find((key) => key.startsWith('_ansible_'));
    if (own !== undefined) throw new Error(`${own} is set by the run: remove it`);
    validateContext({ env: want.env });
    if (python?.trim() === '') throw new Error('python must be a path, such as /usr/bin/python3');
    modulePackage(module);
    // The run must hide them also in the output of earlier tasks.
    for (const { secret } of itemOf(want).secrets) secret.reveal();
  },
  judge: ({ changedWhen }) => (changedWhen === false ? { hasChanged: false } : undefined),
  sideEffects: ({ changedWhen }) => (changedWhen === false ? undefined : 'anything'),
  fact: ({ name }) => ({ name, script: sh`:`, parse: () => undefined }),
  diff: () => [{ what: 'run' }],
  apply: (want) => modulesScript([itemOf(want)], { isCheck: false, hasDiffs: false, seconds: 0, needs: [] }),
  call(want) {
    const { name, args, python = '', changedWhen, failedWhen } = want;
    const item = itemOf(want);
    const isAbsent = (key: string) => args[key] === 'absent';
    const reading = { ...item, subject: subjectOf(args) || name, changedWhen, failedWhen };
    return {
      group: `ansibleModule ${JSON.stringify([python, item.startEnv])}`,
      item,
      isRemoval: ['state', item.module.options?.['state']?.aliases ?? []].flat().some(isAbsent),
      // The host can't know whether these fail.
      isLast: typeof changedWhen === 'function' || failedWhen !== undefined,
      script: (items, mode) => modulesScript(items as readonly Item[], mode),
      read: (answer, isCheck) => readAnswer(answer, isCheck, reading),
      data: dataOf,
    };
  },
});

/** The task of `ansibleModule`, without the types of single modules. */
export function moduleTask(name: string, args: Want['args'], options: ModuleOptions): Task {
  const { env: given, python, changedWhen, failedWhen, retry, ...common } = options;
  // Python sets literal variables itself, so that adjacent modules can share its process.
  const needsShell = Object.entries(given ?? {}).some(([key, value]) =>
    typeof value === 'string'
      ? key === 'PATH' && value.includes('$')
      : typeof value === 'boolean' || (value ?? null) === null,
  );
  const env = needsShell ? undefined : (given as Want['env']);
  const caller = callerFile(currentStack());
  const until = retry?.until;
  const withData = typeof until === 'function' && {
    until: (reply: Reply) => until({ ...reply, data: dataOf(reply) }),
  };
  const task = make(
    { name, args, caller, env, python, changedWhen, failedWhen },
    {
      ...common,
      ...(needsShell && { env: given }),
      ...(retry && { retry: { ...(retry as Retry), ...withData } }),
    },
  );
  const { deprecation } = resolveModule(name, caller);
  const deprecated = deprecation === undefined ? [] : [`${name} is deprecated: ${deprecation}`];
  return Object.assign(task, { warnings: [task.warnings ?? [], deprecated, versionWarning() ?? []].flat() });
}

function itemOf({ name, caller, args, env = {}, python }: Want): Item {
  const folder = caller === undefined ? process.cwd() : dirname(caller);
  const atStart = Object.entries(env).filter(
    ([key, value]) => AT_START.test(key) && typeof value !== 'object',
  );
  const startEnv = Object.fromEntries(atStart);
  return { module: resolveModule(name, caller), python, startEnv, folder, ...separate({ args, env }) };
}

function dataOf(reply: Reply | undefined): ModuleResult {
  return reply ? JSON.parse(reply.stdout) : { changed: false, failed: true };
}

function subjectOf(args: Want['args']): string {
  const values = SUBJECTS.map((key) => [args?.[key]].flat().filter((each) => typeof each === 'string'));
  const text = values.find((each) => each.length > 0)?.join(', ') ?? '';
  // A URL can have a password.
  const [line = ''] = text.includes('://') ? [] : text.split('\n');
  return shortenedTitle(line, 100);
}
