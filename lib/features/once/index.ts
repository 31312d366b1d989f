import type { Feature } from '../../run/feature.ts';
import { onceTasks } from './once-tasks.ts';

/** The option `once`: the other hosts wait for the task on the first host, and get its result. */
export const once: Feature = {
  async step(step, next) {
    const hooks = onceTasks(step);
    step.use(hooks);
    const isOk = await next();
    hooks.end(isOk);
    return isOk;
  },
};
