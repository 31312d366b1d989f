import { daemonReload, reload, requireReboot, restart } from '../../index.ts';
import type { Handler } from '../../model/task.ts';
import type { PredictedChange } from '../../run/predict/basis.ts';
import { Script, sh } from '../../util/sh.ts';
import { pathScript } from './file-script.ts';

/** The task types whose scripts ts-play writes. Their text differs between versions. */
const BUILT_IN = new Set(
  'archive directory download file group line link package package-files package-repository reboot service sysctl user'.split(
    ' ',
  ),
);

/**
 * The text that a plan with the first basis hashed for a change. Undefined for a script of ts-play that can't be rebuilt.
 * @param handlers those that the host's earlier changes notify, by name
 */
export function formerScript(
  { role, task, assessment }: PredictedChange,
  handlers: ReadonlyMap<string, Handler>,
): string | undefined {
  if (BUILT_IN.has(task.type)) return pathScript(task.type, assessment)?.toString();
  if (task.type === 'handler') {
    const handler = handlers.get(task.title);
    return handler === undefined || isBuiltIn(handler) ? undefined : String(withMarker(role, handler));
  }
  const { run } = (assessment.want ?? {}) as { readonly run?: unknown };
  if ((task.type === 'command' || task.type === 'action') && run instanceof Script) return String(run);
  try {
    return String(assessment.apply().script);
  } catch {
    // The change needs something that check mode did not make. Such plans have the hash of this word.
    return 'undefined';
  }
}

function isBuiltIn(handler: Handler): boolean {
  const [, unit] = /^(?:restart|reload) (\w[\w.@:-]*)$/.exec(handler.name) ?? [];
  const units = unit === undefined ? [] : [unit, `${unit}.service`];
  return [daemonReload, requireReboot, ...units.flatMap((name) => [restart(name), reload(name)])].some(
    ({ script }) => String(script) === String(handler.script),
  );
}

function withMarker(role: string, { name, script }: Handler): Script {
  const encoded = (text: string) =>
    text.replaceAll(/[^A-Za-z0-9._-]/gu, (char) =>
      Buffer.from(char).toString('hex').replaceAll(/../g, '%$&'),
    );
  return sh`(
:
${script}
)
rm -f -- ${`/var/lib/ts-play/owed/${encoded(role)}--${encoded(name)}`}`;
}
