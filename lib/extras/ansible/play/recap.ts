import type { ExternalResult } from '../../../model/external.ts';
import type { Status } from '../../../model/results/events.ts';
import type { EndMessage, ResultMessage } from './messages.ts';

/** The results that ts-play's recap has in another column than Ansible's recap. */
type Difference = 'ignored change' | 'unknown ok' | 'unknown skipped' | 'refused';

const NO_COUNTS = { ok: 0, changed: 0, failures: 0, ignored: 0, rescued: 0, unreachable: 0, skipped: 0 };

/** Converts Ansible's recap to the columns of ts-play, in which `ok` includes neither changed nor ignored tasks. */
export class Recap {
  /** Set when Ansible has finished. */
  result?: ExternalResult;
  readonly #differences = new Map<string, Difference[]>();

  /** @param reported the status that ts-play has reported for the result */
  note({ host, status, result }: ResultMessage, reported: Status): void {
    const differences = this.#differences.getOrInsertComputed(host, () => []);
    if (status === 'ignored' && result['changed'] === true) differences.push('ignored change');
    if (reported === 'unknown') differences.push(status === 'ok' ? 'unknown ok' : 'unknown skipped');
  }

  /** For a reachable host that was reported to Ansible as unreachable, such as a locked host. */
  noteRefusal(host: string): void {
    this.#differences.getOrInsertComputed(host, () => []).push('refused');
  }

  finish({ code, stats }: EndMessage): void {
    // Ansible omits a host whose only task was an include that has failed.
    const uncounted = Object.fromEntries([...this.#differences.keys()].map((host) => [host, NO_COUNTS]));
    const hosts = Object.entries({ ...uncounted, ...stats }).map(
      ([host, { changed, ignored, rescued, ...rest }]) => {
        const count = (kind: Difference) =>
          this.#differences.get(host)?.filter((each) => each === kind).length ?? 0;
        const counts = {
          ok: Math.max(0, rest.ok - changed - ignored + count('ignored change') - count('unknown ok')),
          changed,
          unknown: count('unknown ok') + count('unknown skipped'),
          failed: rest.failures + count('refused'),
          ignored,
          rescued,
          unreachable: rest.unreachable - count('refused'),
          skipped: rest.skipped - count('unknown skipped'),
        };
        return [host, counts] as const;
      },
    );
    this.result = { isSuccess: code === 0, hosts: new Map(hosts) };
  }
}
