import type { Feature } from '../../run/feature.ts';
import { pendingTimers } from './confirmed/pending.ts';
import { loginRisks } from './confirmed/untested-logins.ts';
import { predictionHooks, undoHooks } from './step.ts';
import { customStore } from './store/location.ts';

/** The records for `ts-play undo`, `confirmed`, and the protection against lockouts. */
export const undo: Feature = {
  session(host, { options, emit }) {
    const warn = (text: string) => emit({ type: 'warning', code: 'rollback-timer', host, text });
    return { notices: pendingTimers(customStore(options.undo), warn) };
  },
  step(step, next) {
    step.use(undoHooks(step));
    if (step.batch.running.options.check) step.use(predictionHooks(step));
    return next();
  },
  async close(running) {
    if (loginRisks(running).size > 0 && !running.options.signal?.aborted)
      await (await import('./confirmed/lock-outs.ts')).warnOfLockOuts(running);
  },
};
