import { withRemoteUser } from '../../../connection/host-login.ts';
import type { InventoryHost } from '../../../inventory/inventory.ts';
import { externalPlayOf } from '../../../model/external.ts';
import { isInProcessPlay } from '../../../model/in-process.ts';
import { orUndefined } from '../../../util/or-undefined.ts';
import { becomeUser } from '../../prepare/become.ts';
import { namedHost } from '../../prepare/hosts-of.ts';
import type { PlannedPlay } from '../../prepare/plan.ts';
import { isPosixOnly } from '../../prepare/posix-controller.ts';
import { isLocal } from '../hosts/local.ts';
import type { Running } from '../running.ts';
import type { Target } from './claims.ts';

/**
 * The hosts that these plays may change, as far as that is known before they run.
 * @param first the host of the first change
 */
export function targetsOf(
  plays: readonly PlannedPlay[],
  running: Running,
  first?: InventoryHost,
): readonly Target[] {
  const { options, contacted } = running;
  const targets = new Map<string, Target>();
  const add = (host: InventoryHost | undefined, wanted?: boolean | string) => {
    if (host === undefined || targets.has(host.name) || isPosixOnly(host, options)) return;
    if (options.refuse?.(host.name)) return;
    const become = wanted === false ? undefined : orUndefined(() => becomeUser(host, wanted, running));
    targets.set(host.name, { host, become: become?.user === 'root' ? become : undefined });
  };
  // Another program may use other logins than those of the inventory.
  const hasUsualLogin = first !== undefined && first.loginId === undefined && !isLocal(first);
  for (const { play, hosts } of plays.filter(({ play }) => !isInProcessPlay(play))) {
    if (externalPlayOf(play)) {
      for (const host of hasUsualLogin ? hosts : [])
        if (contacted.has(host) && !isLocal(host)) add(host, false);
      continue;
    }
    // A play and its `undo` share their hosts.
    const steps = running.steps.filter(({ plannedStep }) => plannedStep.planned.hosts === hosts);
    const mayChange = steps.some((step) => step.changed.has(undefined) || step.unknown || step.hasMore);
    for (const host of mayChange || steps.length === 0 ? hosts : []) add(host, play.become);
    for (const name of new Set(steps.flatMap(({ changed }) => [...changed])))
      if (name !== undefined)
        add(
          orUndefined(() => withRemoteUser(namedHost(name, options.inventory), play.remoteUser)),
          false,
        );
  }
  return [...targets.values()];
}
