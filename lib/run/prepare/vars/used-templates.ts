import type { Vars } from '../../../inventory/inventory.ts';
import type { ExtraVars } from '../../../inventory/vars/extra-vars.ts';
import { hasTemplates, isTemplateRefusal } from '../../../inventory/vars/templates.ts';
import { PlayError } from '../../../util/errors.ts';
import { Mistakes } from '../../../util/mistakes.ts';
import { deferredSecrets, isSecretRefusal } from '../../../util/secrets/deferred-secret.ts';
import { allVars, type PlannedPlay } from '../plan.ts';
import { taskVars } from './play-vars.ts';

/**
 * Refuses a play whose own tasks read a variable with a template that can't be evaluated, or a secret that can't be decrypted.
 * It calls their function before the run, so that the error comes before an earlier play has changed anything. Only for hosts
 * that have such variables.
 * @throws PlayError `input` with the place of the template or the secret
 */
export function refuseUsedTemplates(plays: readonly PlannedPlay[], extra: ExtraVars): void {
  const mistakes = new Mistakes();
  for (const { play, hosts, views } of plays) {
    for (const host of hosts) {
      const vars = mistakes.attempt(() => taskVars(play, host, extra) as Vars);
      if (vars === undefined) continue;
      const all = allVars(host, extra);
      if (!hasTemplates(all) && deferredSecrets(Object.values(vars)).size === 0) continue;
      for (const tasks of [play.tasks, play.undo]) {
        if (typeof tasks === 'function')
          mistakes.attempt(() => refuseRead(() => tasks({ ...views.of(host), vars })));
      }
    }
  }
  mistakes.refuse();
}

function refuseRead(layOut: () => unknown): void {
  try {
    const result = layOut();
    // A promise is a mistake that the run reports. Here it must only not cause an unhandled rejection.
    if (result instanceof Promise) result.catch(() => {});
  } catch (thrown) {
    if (thrown instanceof PlayError && (isTemplateRefusal(thrown) || isSecretRefusal(thrown)))
      throw thrown.at({ role: 'tasks' });
    // The run reports all other errors.
  }
}
