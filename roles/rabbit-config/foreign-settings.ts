import type { Gate, HostView } from '../../lib/index.ts';
import {
  askFileSettings,
  foreignSettings,
  REMOVE_FOREIGN_SETTING,
} from '../domain/rabbitmq/node/foreign-settings.ts';
import { configSettings, type Vars } from '../domain/settings/rabbitmq/config.ts';
import { hasPrivatePorts, privateKeys } from '../domain/settings/rabbitmq/listeners.ts';
import { varsOf } from '../domain/vars-of.ts';
import { isAdvancedManaged } from './advanced.ts';
import { settings } from './conf.ts';
import { ADVANCED } from './paths.ts';

/** Rejects a file of others that would override a setting of the role. */
export const noForeignSettings: Gate = {
  name: 'no other file sets what ts-play manages',
  at: ['preflight'],
  async check({ next, query }) {
    const answers = await query(next, askFileSettings);
    return next.flatMap((host) => {
      const own = varsOf<Vars>(host, configSettings);
      const staying = (answers.get(host.name) ?? []).filter(
        ({ path }) => path !== ADVANCED || !isAdvancedManaged(own),
      );
      return foreignSettings(host, staying, writtenKeys(host, own)).map(
        (text) => `${text}: ${REMOVE_FOREIGN_SETTING}`,
      );
    });
  },
};

function writtenKeys(host: HostView, own: Vars): readonly string[] {
  return [...settings(own, []).map(([key]) => key), ...(hasPrivatePorts(host) ? privateKeys(host) : [])];
}
