import type { InventoryHost } from '../../inventory/inventory.ts';
import { checkEnvironment, type Environment } from '../../model/environment.ts';
import { inputError } from '../../util/errors.ts';
import { MISTAKE, originOf } from '../../validation/mistakes/unknown-keys.ts';
import { taskHost, taskVars } from '../../variables/play-vars.ts';
import { watchHost } from '../../variables/watch.ts';
import type { PlannedPlay } from './plan.ts';

/**
 * The environment variables of a play on a host; undefined if there are none.
 * @throws PlayError `input`
 */
export function playEnvironment(
  { name, play, views }: PlannedPlay,
  host: InventoryHost,
): Environment | undefined {
  if (play.env === undefined) return undefined;
  const subject = `play "${name}"`;
  const unset = new Set<string>();
  const view = () =>
    watchHost(views.withVars(host, taskVars(play, host, views)), (path) => void unset.add(path));
  const given = typeof play.env === 'function' ? play.env(taskHost(view())) : play.env;
  const env = checkEnvironment(given, { subject, origin: originOf(play) });
  for (const [variable, value] of Object.entries(env)) {
    if (typeof value !== 'string') continue;
    const error = (problem: string, next: string) =>
      inputError(`env.${variable} of ${subject} contains ${problem}`, {
        where: { host: host.name },
        next,
        cause: MISTAKE,
      });
    if (unset.size > 0 && value.includes('undefined'))
      throw error('the word "undefined"', `set ${[...unset].join(' or ')} in the inventory or with -e`);
    if (value.includes('[object Object]')) throw error('"[object Object]"', 'use one field of the map');
    const [, used] = (given === play.env && /\{\{ *([A-Za-z_][\w.]*) *(?:\||\}\})/.exec(value)) || [];
    if (used)
      throw error(
        'Jinja, which is not evaluated',
        `write env: ({ vars }) => ({ ${variable}: vars.${used} })`,
      );
  }
  return Object.keys(env).length > 0 ? env : undefined;
}
