import type { Inventory } from '../../lib/index.ts';
import { rabbitMend as mendWith } from '../domain/rolling/brokers/operation-plays.ts';
import * as operation from '../operations/rabbit-restart/index.ts';
import { asRole } from './as-role.ts';

export type { Roll } from '../operations/rabbit-restart/index.ts';

/** @deprecated Use `rabbitRestart` of `ts-play/operations/rabbit-restart`. */
export const rabbitRestart = asRole('restart_', operation.rabbitRestart);

/** @deprecated Use `rabbitRolled` of `ts-play/operations/rabbit-restart`. */
export const rabbitRolled = asRole('restart_', operation.rabbitRolled);

/** The cleanup of a roll, with the proxies of the variable `restart_proxy_group`. */
const rabbitMend = asRole('restart_', {
  params: operation.rabbitRestart.params,
  definition: {
    name: 'rabbit-mend',
    description: 'Returns hosts to service after an interrupted run.',
    steps: ({ proxy_group }: { readonly proxy_group: string }) => mendWith(proxy_group).steps,
  },
});

/** @deprecated Use `rollOver` of `ts-play/operations/rabbit-restart`. */
export function rollOver(
  inventory: Pick<Inventory, 'groups'>,
  roll: Parameters<typeof operation.rollOver>[1],
): ReturnType<typeof operation.rollOver> {
  const { lock, plays } = operation.rollOver(inventory, roll);
  const mend = rabbitMend();
  return {
    lock,
    plays: plays.map(({ roles = [], ...play }) => ({
      ...play,
      roles: roles.map((role) => (role.name === mend.name ? mend : role)),
    })),
  };
}
