import { defineTask } from '../../model/define-task.ts';
import { defineFact } from '../../model/fact.ts';
import { pendingStates } from '../../model/resources/predicted.ts';
import type { Apply, Change, GivenTaskOptions, Handler, Pending, Task, TaskType } from '../../model/task.ts';
import { checkTaskArguments } from '../../model/task-arguments.ts';
import { type Script, sh } from '../../util/sh.ts';
import type { PositiveNumber } from '../../util/shapes/scalars.ts';
import type { WithUndefined } from '../../util/with-undefined.ts';
import { SHAPES } from '../support/argument-shapes.ts';

/** Before the reboot, ts-play runs all notified handlers. */
export interface RebootWant {
  /**
   * `needed` reboots only if a newer kernel of the same flavor is installed, if `dnf needs-restarting -r` says so, or if
   * `/run/reboot-required` exists. Debian and Ubuntu packages create that file, and so does the {@link requireReboot} handler.
   * Default `'needed'`.
   */
  readonly when?: 'needed' | 'always';
  /** Seconds to wait until the host accepts connections again. Default 600. */
  readonly within?: PositiveNumber;
  /** The reboot command, such as ``sh`systemctl kexec` ``. Default: `systemctl reboot`, or `reboot`. */
  readonly run?: Script;
}

/** Why a host needs a restart, for people. Empty if it needs none. */
interface RebootState {
  readonly reasons: readonly string[];
}

const DEFAULT_SECONDS = 600;
const MARKED = '/run/reboot-required exists';
const DNF = 'dnf needs-restarting reports updated core packages';
/** The id of the resource of {@link requireReboot}. */
const REQUIRED = 'that requires a reboot';

/** No package of dnf creates /run/reboot-required. The exit code of dnf is also 1 if it lacks the command. */
const rebootFact = defineFact<RebootState>({
  name: 'reboot required',
  script: sh`if [ -e /run/reboot-required ]; then echo ${MARKED}; fi
if ! command -v apt-get >/dev/null && command -v dnf >/dev/null; then
  case $(LC_ALL=C dnf needs-restarting -r </dev/null 2>&1) in *'Reboot is required'*) echo ${DNF} ;; esac
fi
echo "running $(uname -r)"
for image in /boot/vmlinuz-*; do
  if [ -e "$image" ] && [ -d "/lib/modules/\${image#*vmlinuz-}" ]; then echo "installed \${image#*vmlinuz-}"; fi
done`,
  parse({ stdout }) {
    const running = /^running (.*)$/m.exec(stdout)?.[1] ?? '';
    const installed = [...stdout.matchAll(/^installed (.*)$/gm)].map(([, name = '']) => name);
    // A container, or a host that boots a kernel from elsewhere, would get the same one again.
    const newer = installed.includes(running) ? newerKernel(running, installed) : undefined;
    return {
      reasons: [
        ...[MARKED, DNF].filter((reason) => stdout.includes(reason)),
        ...(newer ? [`kernel ${running} is running, ${newer} is installed`] : []),
      ],
    };
  },
});

function restart({ within = DEFAULT_SECONDS, run }: RebootWant): Apply {
  return {
    script: run ?? sh`if [ -d /run/systemd/system ]; then systemctl reboot; else reboot; fi`,
    restartSeconds: within,
  };
}

/** In check mode, an earlier reboot removes all reasons, and a handler after it adds one. */
function diff({ reasons }: RebootState, _want: RebootWant, pending: readonly Pending[]): readonly Change[] {
  const last = pending.findLastIndex(({ type }) => type === 'reboot');
  const isMarked = pendingStates(pending, 'handler', REQUIRED).some(({ at }) => at > last);
  const all = new Set([...(isMarked ? [MARKED] : []), ...(last < 0 ? reasons : [])]);
  return [...all].map((reason) => ({ what: 'reboot', to: reason }));
}

const whenNeeded: TaskType<RebootWant, RebootState> = {
  name: 'reboot',
  argumentShape: SHAPES.RebootWant,
  title: () => 'reboot if needed',
  fact: () => rebootFact,
  diff,
  apply: restart,
};

const inEveryRun: TaskType<RebootWant, RebootState> = {
  ...whenNeeded,
  always: true,
  title: () => 'reboot',
  diff: () => [{ what: 'reboot' }],
};

const needed = defineTask(whenNeeded);
const always = defineTask(inEveryRun);

/**
 * Reboots the host, by default only if required, and waits until it accepts commands again.
 * @example
 * reboot({ within: 900 })
 */
export function reboot(want: WithUndefined<RebootWant> = {}, options: GivenTaskOptions = {}): Task {
  const { value } = checkTaskArguments(want, whenNeeded);
  const make = value.when === 'always' ? always : needed;
  // A handler may require the reboot, or prepare it.
  return { ...make(want as RebootWant, options), flushesHandlers: true };
}

/**
 * A handler that makes the next {@link reboot} task reboot the host. The mark is gone after the restart.
 * @example sysctl({ name: 'vm.nr_hugepages', value: '1024' }, { notify: requireReboot })
 */
export const requireReboot: Handler = {
  name: 'require a reboot',
  script: sh`: >/run/reboot-required`,
  resources: [{ kind: 'handler', id: REQUIRED, state: 'run' }],
};

/** The newest installed kernel of the running one's flavour, if it is newer. All are names as `uname -r` prints them. */
function newerKernel(running: string, installed: readonly string[]): string | undefined {
  const { flavour } = partsOf(running);
  return installed
    .filter((each) => partsOf(each).flavour === flavour && compare(each, running) > 0)
    .toSorted(compare)
    .at(-1);
}

/** The end of a name: `-rt-amd64`, `-generic` and `-rpi-2712`, or with rpm `.x86_64` and `.aarch64+64k`. */
const FLAVOUR = /(?:-(?!(?:rc|rpi|arch)\d)[a-z]|-686|\.(?:x86_64|aarch64|ppc64le|s390x|i686)).*$/;

function partsOf(name: string): { readonly version: readonly string[]; readonly flavour: string } {
  const version = name.replace(FLAVOUR, '');
  // Some rpm packages have their flavour in the release.
  const vendor = /uek|elrepo|\.rt(?=\d)/.exec(version)?.[0] ?? '';
  return { version: version.match(/\d+|[a-z]+/gi) ?? [], flavour: vendor + name.slice(version.length) };
}

/** Like rpm: a number is newer than a word, so `553.16.1.el8` is newer than `553.el8`. */
function compare(one: string, other: string): number {
  const [left, right] = [partsOf(one).version, partsOf(other).version];
  for (let i = 0; i < Math.max(left.length, right.length); i += 1) {
    const [a = '', b = ''] = [left[i], right[i]];
    if (a !== b) return rank(a) - rank(b) || (a < b ? -1 : 1);
  }
  return 0;
}

function rank(part: string): number {
  if (part === 'rc') return -2;
  return /^\d/.test(part) ? Number(part) : -1;
}
