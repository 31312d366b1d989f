import type { HostStep } from '../../run/converge/step.ts';
import type { Feature } from '../../run/feature.ts';
import { strictFailure } from '../../validation/rules/strict.ts';
import { unitReload } from './scripts.ts';

/** Reloads systemd after a unit file has changed, and fails the step if systemd still has the old version. */
export const unitReloads: Feature = {
  step({ use }, next) {
    const errors = new Map<HostStep, string>();
    use({
      async list(step, run) {
        const isOk = await run();
        const [error, code] = [errors.get(step), 'daemon-reload-failed'] as const;
        if (isOk && error !== undefined && step.isFatal(code))
          throw strictFailure(`systemd could not be reloaded after a unit file changed (${error})`, code);
        return isOk;
      },
      payload(options, { entries }, step) {
        const atExit = unitReload(entries, step, (error) => errors.set(step, error));
        return atExit ? { ...options, atExit } : options;
      },
    });
    return next();
  },
};
