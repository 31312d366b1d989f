import type { Gate, GateContext } from '../../model/flow/gate.ts';
import { orAborted } from '../../util/abort.ts';
import { attempts } from '../../util/attempts.ts';
import { asPlayError } from '../../util/errors.ts';
import type { Running } from './running.ts';

/** Seconds between two checks of a gate. */
const INTERVAL = 2;

/**
 * Checks a play's gates in parallel, each one until it holds or its time limit ends.
 * @returns whether all gates hold; the events have the reasons
 * @throws PlayError `aborted`
 */
export async function checkGates(
  play: string,
  gates: readonly Gate[],
  context: GateContext,
  running: Pick<Running, 'emit' | 'options' | 'hooks' | 'branch'>,
): Promise<boolean> {
  const { emit, options, hooks, branch } = running;
  const { moment } = context;
  const current = gates.filter(({ at }) => at?.includes(moment) ?? moment !== 'preflight');
  const results = await Promise.all(
    current.map(async (gate) => {
      const started = performance.now();
      const reasons = await hooks.gate(gate, [branch, play, moment], (own) =>
        reasonsOf(own, context, options.signal),
      );
      const durationMs = Math.round(performance.now() - started);
      emit({ type: 'gate', play, gate: gate.name, moment: context.moment, reasons, durationMs });
      return reasons.length === 0;
    }),
  );
  return results.every(Boolean);
}

async function reasonsOf(gate: Gate, context: GateContext, signal?: AbortSignal): Promise<readonly string[]> {
  signal?.throwIfAborted();
  const { within = 0 } = gate;
  // Check mode doesn't wait, because it changes nothing that could make the gate hold.
  if (within === 0 || context.check) return orAborted(attempt(gate, context), signal);
  let reasons: readonly string[] = [];
  for await (const _ of attempts({ within, pause: INTERVAL, signals: [signal] })) {
    reasons = await orAborted(attempt(gate, context), signal);
    if (reasons.length === 0) break;
  }
  return reasons;
}

/** A gate that throws does not hold. */
async function attempt({ name, check }: Gate, context: GateContext): Promise<readonly string[]> {
  try {
    return await check(context);
  } catch (thrown) {
    const error = asPlayError(thrown, 'failed', { task: name });
    if (error.kind === 'aborted') throw error;
    const reason = [error.what, error.why].filter(Boolean).join(': ');
    return [error.next === undefined ? reason : `${reason}; ${error.next}`];
  }
}
