import type { HostStep } from '../../run/converge/step.ts';
import type { Feature } from '../../run/feature.ts';
import { sh } from '../../util/sh.ts';
import { strictFailure } from '../../validation/rules/strict.ts';
import { type Reload, reloadAtExit, reloadsFor } from './scripts.ts';

/** Reloads systemd after a unit file has changed, and fails the step if systemd still has the old version. */
export const unitReloads: Feature = {
  step({ use }, next) {
    const errors = new Map<HostStep, string>();
    /** The reloads that are left to a later task. */
    const postponed = new Map<HostStep, readonly Reload[]>();
    /** The steps in which a failure may keep that task from running. */
    const overdue = new Set<HostStep>();
    const atExitFor = (reloads: readonly Reload[], step: HostStep) =>
      reloadAtExit(reloads, step, (error) => errors.set(step, error));

    async function reloadNow(step: HostStep): Promise<void> {
      const all = postponed.get(step) ?? [];
      postponed.delete(step);
      for (const reloads of Map.groupBy(
        all,
        ({ task }) => `${task.options.on} ${task.options.as}`,
      ).values()) {
        const { on, as } = reloads[0]?.task.options ?? {};
        const atExit = atExitFor(reloads, step);
        await step.shell(on).apply({ title: 'daemon-reload', apply: { script: sh`:` }, as, atExit }, []);
      }
    }

    use({
      async list(step, run) {
        const isOk = await run();
        if (postponed.has(step)) await reloadNow(step);
        const [error, code] = [errors.get(step), 'daemon-reload-failed'] as const;
        if (isOk && error !== undefined && step.isFatal(code))
          throw strictFailure(`systemd could not be reloaded after a unit file changed (${error})`, code);
        return isOk;
      },
      async entry(entry, step, run) {
        if (overdue.delete(step) && step.list.lost === undefined) await reloadNow(step);
        const outcome = await run();
        const left = postponed.get(step);
        if (left && ['ok', 'changed'].includes(outcome.status))
          postponed.set(
            step,
            left.filter(({ by }) => by !== entry),
          );
        else if (left && outcome.status !== 'skipped') overdue.add(step);
        return outcome;
      },
      payload(options, { entries }, step) {
        const { now = [], later } = Object.groupBy(reloadsFor(entries, step), ({ by }) =>
          by ? 'later' : 'now',
        );
        if (later) postponed.set(step, [...(postponed.get(step) ?? []), ...later]);
        const atExit = atExitFor(now, step);
        return atExit ? { ...options, atExit } : options;
      },
    });
    return next();
  },
};
