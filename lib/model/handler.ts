import { type Script, sh } from '../util/sh.ts';
import type { Reply } from './fact.ts';
import type { Handler, Task } from './task.ts';

/**
 * The directory on a host that has one empty file for each pending handler. Don't rename it: hosts may have files of earlier
 * runs there.
 */
const MARKERS = '/var/lib/ts-play/owed';

/** The handlers that the tasks notify, each once, in the order in which they are first notified. */
export function handlersOf(tasks: readonly Task[]): readonly Handler[] {
  const byName = new Map<string, Handler>();
  for (const handler of tasks.flatMap(notified))
    if (!byName.has(handler.name)) byName.set(handler.name, handler);
  return [...byName.values()];
}

/** The handlers that one task notifies. */
export function notified(task: Task): readonly Handler[] {
  const { notify = [] } = task.options;
  return 'name' in notify ? [notify] : notify;
}

/** The script that marks handlers as pending. It must run before the change that notifies them. */
export function markPending(role: string, handlers: readonly Handler[]): Script | undefined {
  if (handlers.length === 0) return undefined;
  return sh`mkdir -p ${MARKERS}
touch -- ${handlers.map((handler) => markerPath(role, handler))}`;
}

/** A handler as a task. Its state is the marker file: without one there is nothing to do. */
export function handlerTask(role: string, handler: Handler): Task {
  const marker = markerPath(role, handler);
  const { timeLimit, oneAtATime } = handler;
  return {
    type: 'handler',
    title: handler.name,
    always: false,
    options: {
      ...(timeLimit === undefined ? {} : { timeLimit }),
      ...(oneAtATime === undefined ? {} : { oneAtATime }),
    },
    // Check mode runs a pending handler once, also if several plays would.
    claims: { ...handler.claims, [`handler ${marker}`]: 'run' },
    probe: { script: sh`if [ -e ${marker} ]; then echo pending; fi` },
    assess: ({ stdout }) => ({
      state: stdout,
      changes: stdout === 'pending' ? [{ what: 'pending', to: 'run' }] : [],
      apply: () => ({
        // The subshell makes sure that the marker is removed even if the handler calls `exit 0`.
        script: sh`(
:
${handler.script}
)
rm -f -- ${marker}`,
      }),
    }),
  };
}

/** Lists the pending handlers of all roles on a host. */
export const listPending = sh`ls -A -- ${MARKERS} 2>/dev/null || :`;

/** Parses the output of {@link listPending}: one `restart web (role site)` for each handler. */
export function parsePending({ stdout }: Reply): readonly string[] {
  return stdout.split('\n').flatMap((file) => {
    const [, role, handler] = /^(.+?)--(.+)$/.exec(file) ?? [];
    return role === undefined || handler === undefined
      ? []
      : [`${decodedName(handler)} (role ${decodedName(role)})`];
  });
}

function markerPath(role: string, handler: Handler): string {
  return `${MARKERS}/${fileName(role)}--${fileName(handler.name)}`;
}

/** Different names always give different file names. Otherwise one handler would remove the marker of another. */
function fileName(name: string): string {
  const hex = (char: string) =>
    [...Buffer.from(char)].map((byte) => `%${byte.toString(16).padStart(2, '0')}`).join('');
  return name.replaceAll(/[^A-Za-z0-9._-]/gu, hex);
}

/** The reverse of {@link fileName}. */
function decodedName(file: string): string {
  return file.replaceAll(/(?:%[0-9a-f]{2})+/g, (hex) =>
    Buffer.from(hex.replaceAll('%', ''), 'hex').toString(),
  );
}
