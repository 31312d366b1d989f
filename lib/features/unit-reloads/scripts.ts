// systemd keeps the units that it has loaded, so a changed unit file has no effect until systemd is reloaded.

import type { ApplyOptions } from '../../host/session-options.ts';
import { handlerTask, notifies } from '../../model/handler.ts';
import type { Resource, ResourceKinds } from '../../model/resources/resource.ts';
import type { Task } from '../../model/task.ts';
import type { HostStep } from '../../run/converge/step.ts';
import type { Entry } from '../../run/converge/task-list.ts';
import { lines, type Script, sh } from '../../util/sh.ts';

/** A path in a directory of the unit search path. `home` is set for the units of one user. */
const UNIT_PATH =
  /^(?:(?:\/etc|\/run|(?:\/usr(?:\/local)?)?\/lib)\/systemd\/(?<scope>system|user)|(?<home>.*)\/\.(?:config|local\/share)\/systemd\/user)(?:$|\/(?<unit>[^/]+?)(?:\.service)?(?:\.d)?(?:$|\/))/;

const FAILED = 'reload failed: ';

/** The reload that a changed file needs. */
export interface Reload {
  readonly task: Task;
  readonly script: Script;
  /** The later task or handler that includes it. */
  readonly by: Entry | undefined;
}

/** A self-contained role chooses the time of its reloads. */
export function reloadsFor(entries: readonly Entry[], step: HostStep): readonly Reload[] {
  return (step.isSelfContained ? [] : entries).flatMap((entry) =>
    (entry.task.resources ?? []).flatMap((resource) => {
      const found = canChangeUnit(resource) && UNIT_PATH.exec(resource.id)?.groups;
      if (!found) return [];
      return {
        task: entry.task,
        script: found['scope'] === 'system' ? reloadSystem : reloadUsers(found['home']),
        by: reloadingEntry(entry, found, step),
      };
    }),
  );
}

/**
 * Reloads systemd at the end of a payload. The host does that by itself, so the reload also happens if a later task fails or the
 * controller is lost.
 */
export function reloadAtExit(
  reloads: readonly Reload[],
  step: HostStep,
  onError: (text: string) => void,
): ApplyOptions['atExit'] {
  const [first] = reloads;
  if (!first) return undefined;
  const all = lines(...new Map(reloads.map(({ script }) => [script.reveal(), script])).values());
  // The next run finds the files unchanged, so a failed reload stays on the host as a pending handler.
  const script = lines(sh`reload() { "$@" daemon-reload; }`, all);
  const pending = handlerTask('unit files', { name: 'daemon-reload', script });
  return {
    script: lines(
      sh`is_pending=
reload() { error=$("$@" daemon-reload 2>&1) || { is_pending=1; printf '%s%s\n' ${FAILED} "$error"; }; }`,
      all,
      step.isFatal('daemon-reload-failed') &&
        sh`if [ -n "$is_pending" ]; then
${pending.mark(first.task, 'reload', step.playbook)}
fi`,
    ),
    onNotice(text) {
      if (text.startsWith(FAILED)) onError(text.slice(FAILED.length));
    },
  };
}

/** False for a task that only creates a directory or sets attributes. */
function canChangeUnit({ kind, state }: Resource): boolean {
  const { exists, content }: ResourceKinds['file'] = typeof state === 'string' ? { content: state } : state;
  return kind === 'file' && (exists === false || content !== undefined);
}

/** The handler of the task or the `service` task that reloads systemd for this unit, before any other task could start the unit. */
function reloadingEntry(
  { task, index }: Entry,
  { unit = '', scope }: Partial<Record<string, string>>,
  { list }: HostStep,
): Entry | undefined {
  const next = list.entries.slice(index + 1).find((later) => list.willRun(later) && !changesOnlyFiles(later));
  // The tasks of a continuation are not in the list yet. A unit for all users needs a reload of each manager.
  if (next === undefined || task.continuation || scope === 'user') return undefined;
  const { title, options, resources = [] } = next.task;
  if (next.kind.name === 'handler') {
    const titles = scope === 'system' ? ['daemon-reload', `restart ${unit}`, `reload ${unit}`] : [];
    return notifies(task, title) && titles.includes(title) ? next : undefined;
  }
  // systemd never loads a template, so its task does not notice a changed file.
  if (options.on !== task.options.on || /@(?:\.[a-z]+)?$/.test(unit)) return undefined;
  const isOwn = (id: string) => (scope === 'system' ? id === unit : id.startsWith(`${unit} of `));
  return resources.some(({ kind, id }) => kind === 'service' && isOwn(id)) ? next : undefined;
}

function changesOnlyFiles({ task: { resources = [], judge, continuation } }: Entry): boolean {
  return !judge && !continuation && resources.length > 0 && resources.every(({ kind }) => kind === 'file');
}

const reloadSystem = sh`[ ! -d /run/systemd/system ] || reload systemctl --no-ask-password`;

/** Reloads the running manager of the user with this home directory, or the managers of all users. */
function reloadUsers(home: string | undefined): Script {
  return sh`for runtime in /run/user/*; do
  [ -e "$runtime/systemd/private" ] && row=$(getent passwd "\${runtime##*/}") || continue
  home=\${row%:*}
  ${home === undefined ? sh`:` : sh`[ "\${home##*:}" -ef ${`${home}/`} ] || continue`}
  set -- env -u DBUS_SESSION_BUS_ADDRESS XDG_RUNTIME_DIR="$runtime" systemctl --user
  if [ -O "$runtime" ]; then reload "$@"; else reload runuser -u "\${row%%:*}" -- "$@"; fi
done`;
}
