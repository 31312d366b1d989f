// Interrupts a playbook with Ctrl-C, and then does only what status.ts says.
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import type { RunEvent } from '../../../lib/model/results/events.ts';
import { statusOf } from '../states/situations.ts';
import { type Options, on, type Played, troubles } from '../support/lab.ts';
import { assertUnchanged } from '../support/outcomes.ts';
import { random } from '../support/random.ts';

type Play = (playbook: string, args?: readonly string[], options?: Options) => Promise<Played>;

const INTERRUPTED = 130;
const MAX_STEPS = 6;
/** How often status.ts may name no command, for example while a broker boots. */
const MAX_WAITS = 12;

/**
 * Sends SIGINT up to 1.5 s after a random change. Counting changes makes the moment independent of the machine's speed.
 * @param changes the last change that may be chosen. A task counts once for all hosts.
 * @returns the chosen change; undefined if the run has ended before the signal
 */
export async function interrupt(
  play: Play,
  [playbook = '', ...args]: readonly string[],
  changes: number,
): Promise<string | undefined> {
  const [chosen, delay] = [1 + Math.floor(random() * changes), random() * 1500];
  const seen = new Set<string>();
  let moment: string | undefined;
  const played = await play(playbook, args, {
    onLine(line, kill) {
      const event: RunEvent = JSON.parse(line);
      if (event.type !== 'task' || event.status !== 'changed' || moment !== undefined) return;
      if (seen.add(`${event.role} ${event.task}`).size < chosen) return;
      moment = `${Math.round(delay)} ms after change ${chosen}, "${event.task}"`;
      setTimeout(() => kill('SIGINT'), delay);
    },
  });
  assert.ok(played.code === 0 || played.code === INTERRUPTED, troubles(played));
  return played.code === INTERRUPTED ? moment : undefined;
}

/** Follows the first advice until status.ts finds no problem. The next site.ts must change nothing. @returns the commands */
export async function followAdvice(play: Play): Promise<readonly string[]> {
  const steps: string[] = [];
  for (let waits = 0; ;) {
    const { causes = [] } = await statusOf(play);
    if (causes.length === 0) break;
    const story = `after ${steps.join('; ') || 'the interruption'}: ${JSON.stringify(causes, null, 1)}`;
    assert.ok(steps.length < MAX_STEPS && waits < MAX_WAITS, story);
    const { host, command } = commandIn(causes[0]?.next ?? '');
    if (command === undefined) {
      waits += 1;
      await sleep(5000);
    } else if (host === undefined) {
      steps.push(command);
      const [playbook = '', ...args] = command.split(' ');
      const played = await play(playbook, args);
      assert.equal(played.code, 0, `${command} fails ${story}\n${troubles(played)}`);
    } else {
      steps.push(`${host}: ${command}`);
      await on(host, command);
    }
  }
  assertUnchanged(await play('site.ts'));
  return steps;
}

/** The first command that an advice names. The hosts have no socat. */
function commandIn(advice: string): {
  readonly host?: string | undefined;
  readonly command?: string | undefined;
} {
  const [, host, command] = /^on (\S+), run: (?:.*without socat: )?([^;)]+)/.exec(advice) ?? [];
  return host ? { host, command } : { command: /ts-play (\S+\.ts(?: --[a-z]+ [\w,-]+)*)/.exec(advice)?.[1] };
}
