import { defineOperation, type Play, type RoleUse, step } from '../../../lib/index.ts';
import { few } from '../../domain/few.ts';
import { askAdmission, clientsAdmitted, switchedTo } from '../../domain/haproxy/tasks/held.ts';
import { SWITCH_OPERATION } from '../../domain/migration/progress/switch.ts';
import { CLUSTER_ROLE, selfContainedSteps } from '../../domain/self-contained-steps.ts';
import { backPlays } from './back.ts';
import { admittedAt, finishPlays, restPlay } from './finish.ts';
import { NEW, PROXIES, type Replacement } from './inventory.ts';
import { type Params, params } from './params.ts';
import { pausePlay } from './pause.ts';
import { beginPlay, linksPlay } from './prepare.ts';
import { reportPlay } from './report.ts';
import { namesOf } from './stage.ts';

export { lastPlay } from './finish.ts';
export { type Replacement, replaceBrokers } from './inventory.ts';
export { definitionsCopied } from './prepare.ts';

/**
 * Switches the proxies to the new cluster in a blue-green migration. Paused clients then continue.
 * {@link blueGreenPlays} puts it in its place.
 */
export const rabbitBlueGreen = defineOperation({
  name: SWITCH_OPERATION,
  ...CLUSTER_ROLE,
  description: 'Moves clients and messages to a new cluster with quorum queues, behind the same proxies.',
  params,
  validate(_params, hosts, { playHosts }) {
    const left = namesOf(playHosts).filter((name) => !namesOf(hosts).includes(name));
    if (left.length > 0) throw new Error(`all proxies must switch together: don't exclude ${few(left)}`);
  },
  steps: () => [
    step('let the clients into the new cluster', async ({ hosts, group, query, handOff }) => {
      const isHeld = [...(await query(hosts, askAdmission)).values()].some(({ held }) => held);
      handOff(admittedAt, isHeld ? 0 : Number.NaN);
      return () => [clientsAdmitted({ hosts: namesOf(group(NEW)) })];
    }),
    step('note the end of the pause', async ({ received, handOff }) => {
      if ((await received(admittedAt)) === 0) handOff(admittedAt, Date.now());
    }),
  ],
});

const toNew = selfContainedSteps('migration-switch', [
  step('choose the new cluster', ({ handOff }) => handOff(switchedTo, NEW)),
]);

/**
 * What the playbook contributes to {@link blueGreenPlays}.
 * @internal A part of `ts-play/playbooks/blue-green`.
 */
export interface SiteRoles {
  /** Build the new cluster, with {@link definitionsCopied} among them. */
  readonly brokers: readonly RoleUse[];
  /** Write the configuration of the proxies for it, or for the old one again. */
  readonly switch: readonly RoleUse[];
  /** Whatever else the proxies need for it. */
  readonly proxies: readonly RoleUse[];
}

/**
 * All plays of the migration, for the inventory of the replacement.
 * @internal A part of `ts-play/playbooks/blue-green`.
 */
export function blueGreenPlays(
  given: Params & { readonly write: boolean },
  { edit }: Replacement,
  site: SiteRoles,
): readonly Play[] {
  const { write, ...own } = given;
  if (own.back) return backPlays(true, site.switch);
  const all = { become: true, anyErrorsFatal: true };
  return [
    reportPlay(own),
    beginPlay(own),
    { name: 'new cluster', hosts: NEW, ...all, maxFailed: 0, roles: site.brokers },
    linksPlay(),
    pausePlay(own),
    // No proxy reloads unless all have the new file.
    {
      name: 'switch',
      hosts: PROXIES,
      ...all,
      maxFailed: 0,
      roles: [toNew, ...site.switch, rabbitBlueGreen(own)],
    },
    ...backPlays(false, site.switch),
    restPlay(own),
    // The operation finds nothing to do here. With it, the roles don't refuse the unfinished switch.
    { name: 'proxies', hosts: PROXIES, ...all, roles: [rabbitBlueGreen(own), ...site.proxies] },
    ...finishPlays(edit, write),
  ];
}
