import type { Probe } from '../model/fact.ts';
import type { Listener } from '../model/results/events.ts';

const SLOW_MS = 10_000;

/** Waits for the answers to the probes, and emits `slow-query` events if they are late. */
export function reportIfSlow<T>(
  answers: Promise<T>,
  probes: readonly Probe[],
  host: string,
  emit: Listener,
): Promise<T> {
  const started = performance.now();
  let isSlow = false;
  const report = (hasEnded: boolean): void => {
    isSlow = true;
    const names = probes.map((probe) => ('name' in probe ? probe.name : 'state of the next tasks'));
    const fact = [...new Set(names)].join(', ');
    emit({ type: 'slow-query', host, fact, durationMs: Math.round(performance.now() - started), hasEnded });
  };
  const timer = setTimeout(() => report(false), SLOW_MS).unref();
  const end = (): void => {
    clearTimeout(timer);
    if (isSlow) report(true);
  };
  answers.then(end, end);
  return answers;
}
