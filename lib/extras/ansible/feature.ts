import { externalPlayOf } from '../../model/external.ts';
import type { Feature } from '../../run/feature.ts';
import { reportLateWarnings } from '../../util/late-warnings.ts';
import { withCode } from '../../validation/rules/warning.ts';
import type { RunnablePlay } from './run/jobs.ts';
import { refuseLostHandlers, resumeHandlers } from './run/pending-handlers.ts';

/** Roles and playbooks that Ansible runs over the run's connections. Their code is loaded on first use. */
export const ansible: Feature = {
  async prepare(input, next) {
    const { playbook: written, options, warnings, cleanup } = input;
    if (![written.plays].flat().some((play) => 'foreignPlaybook' in Object(play))) return next();
    const { withExternalPlays } = await import('./run/external-playbooks.ts');
    const { playbook, inventory } = await withExternalPlays(
      written,
      options,
      withCode(warnings.add, 'ansible'),
      cleanup,
    );
    // What Ansible has found in its playbooks may stop the run.
    reportLateWarnings(warnings.add);
    return next({ ...input, playbook, options: { ...options, inventory } });
  },
  run(running, next) {
    resumeHandlers(running);
    return next();
  },
  async play(planned, running, removed, next) {
    const play = externalPlayOf(planned.play) as RunnablePlay | undefined;
    if (!play) return next();
    running.controllerWrites.push({ title: planned.name, isSpeculative: true });
    const { runExternalPlay } = await import('./run/run-external-play.ts');
    return runExternalPlay(play, planned, running, removed);
  },
  async steps(group, next) {
    const { laidOut, shells, batch } = group;
    const roles = laidOut.flatMap(({ plannedStep: { use } }) => (use?.foreign ? use : []));
    if (roles.length === 0) return next();
    const { runExternal } = await import('./run/run-external.ts');
    const done = await runExternal(laidOut, shells, batch);
    for (const { name } of roles) batch.running.controllerWrites.push({ title: name, isSpeculative: true });
    return next({ ...group, done });
  },
  close(running, isComplete) {
    if (isComplete === true && !running.isPart) refuseLostHandlers(running);
  },
};
