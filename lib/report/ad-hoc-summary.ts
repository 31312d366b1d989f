import type { RunEvent } from '../model/results/events.ts';
import { EXIT } from '../model/results/exit-code.ts';
import { someOf } from '../util/text/some-of.ts';
import { countTroubled, type RecapEvent, taskError } from './state.ts';
import { statusWord } from './text/describe.ts';
import type { Paint } from './text/paint.ts';
import { duration, oneLine, plural, shorten } from './text/text.ts';

/** The most names of hosts in one line. */
const MAX_NAMES = 20;
/** The most characters of an error that is repeated in the summary. */
const MAX_ERROR = 100;

/** Counts the results of an ad hoc command, and groups the hosts that failed by their error. */
export class AdHocSummary {
  readonly #errors = new Map<string, string[]>();
  #isCheck = false;

  take(event: RunEvent): void {
    if (event.type === 'run') this.#isCheck = event.check;
    if (event.type === 'unreachable') this.#add(event.host, 'unreachable');
    if (event.type === 'host-failed') this.#add(event.host, event.error.what);
    if (event.type === 'task' && event.status === 'failed') this.#add(event.host, taskError(event).what);
  }

  /** The last lines: totals, and the hosts of each error. */
  lines(recap: RecapEvent, paint: Paint): readonly string[] {
    const hosts = Object.values(recap.hosts);
    const count = (has: (host: (typeof hosts)[number]) => boolean) => hosts.filter(has).length;
    const { failed, unreachable } = countTroubled(hosts);
    const unknown = count((host) => host.unknown > 0 && host.failed + host.unreachable === 0);
    const changed = count((host) => host.changed > 0 && host.unknown + host.failed + host.unreachable === 0);
    const ok = count(
      (host) => host.ok > 0 && host.changed + host.unknown + host.failed + host.unreachable === 0,
    );
    const open = hosts.length - unreachable - failed - unknown - changed - ok;
    const parts = [
      ok > 0 && paint('green', `${ok} ok`),
      changed > 0 && paint('yellow', `${changed} ${statusWord('changed', this.#isCheck)}`),
      unknown > 0 && paint('magenta', `${unknown} unknown`),
      failed > 0 && paint('red', `${failed} failed`),
      unreachable > 0 && paint('red', `${unreachable} unreachable`),
      open > 0 && paint('yellow', `${open} not finished`),
      duration(recap.durationMs),
    ];
    const total = `${plural(hosts.length, 'host')}: ${parts.filter((part) => part !== false).join(', ')}`;
    const errors = [...this.#errors].map(
      ([what, names]) => `  ${paint('red', what)}: ${someOf(names, MAX_NAMES)}`,
    );
    return [total, ...errors, ...interrupted(recap)];
  }

  #add(host: string, error: string): void {
    const names = this.#errors.getOrInsertComputed(shorten(oneLine(error), MAX_ERROR), () => []);
    if (!names.includes(host)) names.push(host);
  }
}

function interrupted({ interrupted: tasks = [], exitCode }: RecapEvent): readonly string[] {
  if (tasks.length === 0) return [];
  const how = exitCode === EXIT.aborted ? 'interrupted on' : 'running when a host was lost';
  const hosts = tasks.map(({ host }) => host);
  return [`  ${how}: ${someOf(hosts, MAX_NAMES)}`];
}
