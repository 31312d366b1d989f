import {
  type Change,
  defineFact,
  defineTask,
  type Fact,
  lines,
  type Pending,
  type Script,
  sh,
} from '../../../../lib/index.ts';
import { hasResource, resource } from '../../resources.ts';
import { writer } from '../erlang/writer.ts';
import { askPrivatePorts } from '../network/private-ports.ts';
import { BROKER_SERVICE, underLock } from '../node/commands.ts';
import { forgetSettled, isAsRead, readStart } from '../rollback/previous-settings.ts';
import { explainStart, restartUnit } from './boot.ts';

/** The resource of a task that leaves a broker stopped and without a database, ready for its first start. */
export const FIRST_START = 'rabbitmq first start';

/** systemd creates this link before it starts the broker. Its time decides about a file that has changed in the same second. */
const INVOCATION = `/run/systemd/units/invocation:${BROKER_SERVICE}.service`;

export interface RestartedWant {
  /** What the files contain, as in `configuration`. */
  readonly what: string;
  /** Files that the broker or its unit reads only when it starts. */
  readonly files: readonly string[];
  /**
   * The start of a broker whose private ports listen on other addresses than those in these files. Maintenance mode closes some of
   * these ports, so the sockets alone would not show that the restart is still due.
   */
  readonly misplacedSince?: number | undefined;
}

/** Unix timestamps in seconds; `started` is undefined for a stopped broker. */
interface Times {
  readonly started: number | undefined;
  readonly changed: number;
  readonly isMisplaced?: true;
}

export function timesOf(files: readonly string[], misplacedSince?: number): Fact<Times> {
  return defineFact({
    name: 'start time of the broker and change time of its files',
    script: lines(
      sh`${readStart}
if [ -n "$started" ]; then echo "started=$started"; fi
for f in ${files}; do
  if [ ! -e "$f" ] || ${isAsRead}; then continue; fi
  changed=$(stat -c %Z "$f")
  if [ "$changed" != "$started" ] || [ -z "$(find ${INVOCATION} -newercc "$f" 2>/dev/null)" ]; then echo "changed=$changed"; fi
done`,
      misplacedSince !== undefined && askPrivatePorts.script,
    ),
    parse(reply) {
      const { stdout } = reply;
      const times = (what: string) =>
        [...stdout.matchAll(new RegExp(`^${what}=(\\d+)$`, 'gm'))].map(([, seconds]) => Number(seconds));
      return {
        started: times('started')[0],
        changed: Math.max(0, ...times('changed')),
        ...(askPrivatePorts.parse(reply)?.misplaced.length ? { isMisplaced: true as const } : {}),
      };
    },
  });
}

/**
 * Whether a running broker needs a restart to read its files.
 * @param pending the earlier tasks that check mode did not apply
 */
export function needsRestart(
  { started, changed, isMisplaced }: Times,
  { files, misplacedSince }: RestartedWant,
  pending: readonly Pending[],
): boolean {
  if (started === undefined || pending.some((each) => hasResource(each, FIRST_START))) return false;
  if (isMisplaced || started === misplacedSince) return true;
  // Equal timestamps count as changed: the file may have been written after the broker read it.
  return (
    changed >= started || pending.some((each) => files.some((file) => hasResource(each, `file ${file}`)))
  );
}

/**
 * A broker that started after the last change of its files. Both times are read from the host, so if a run ends before
 * the restart, the next run restarts the broker. For members of a cluster, see `rolling/brokers/restart-steps.ts`.
 */
const task = defineTask<RestartedWant, Times>({
  name: 'rabbit-restarted',
  title: ({ what }) => `broker runs with its ${what}`,
  label: ({ what }) => `restart the broker to load its ${what}`,
  logStyle: { isSelfExplanatory: true },
  resources: ({ what }) => [resource(`rabbitmq ${what}`, 'loaded')],
  fact: ({ files, misplacedSince }) => timesOf(files, misplacedSince),
  diff: (times, want, pending): readonly Change[] =>
    needsRestart(times, want, pending) ? [{ what: want.what, from: 'not loaded', to: 'loaded' }] : [],
  apply: () => restartScript(),
});

/** @param first changes files before the restart */
export function restartScript(first?: Script): Script {
  return lines(
    underLock,
    first,
    forgetSettled,
    // The new start time must be later than the change, in whole seconds.
    sh`sleep 1`,
    // The files may belong to the unit.
    sh`systemctl daemon-reload`,
    sh`${restartUnit} || ${explainStart}`,
    writer.awaitStartup(300),
    forgetSettled,
  );
}

/** Restarts the broker if it has not read its current files, and waits until it is back. */
export function restarted(want: RestartedWant) {
  return task(want, { timeLimit: 900 });
}
