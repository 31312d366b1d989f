import type { Gate } from '../../lib/index.ts';
import { configSettings, type Vars } from '../domain/settings/rabbitmq/config.ts';
import { varsOf } from '../domain/vars-of.ts';
import { isAdvancedManaged } from './advanced.ts';
import { isConfManaged } from './conf.ts';
import { askPartitionFiles, type PartitionFiles } from './partition-files.ts';
import { ADVANCED, CONF, FOLDER, OLD_CONF } from './paths.ts';

/** Refuses to write configuration files that the broker does not read. */
export const readByBroker: Gate = {
  name: 'brokers read the configuration files of ts-play',
  at: ['preflight'],
  async check({ next, query }) {
    const own = new Map(next.map((host) => [host.name, varsOf<Vars>(host, configSettings)]));
    const managed = next.filter(({ name }) => {
      const vars = own.get(name);
      return vars !== undefined && (isConfManaged(vars) || isAdvancedManaged(vars));
    });
    const files = await query(managed, askPartitionFiles);
    return [...files].flatMap(([host, found]) => {
      const vars = own.get(host);
      return vars === undefined ? [] : unread(vars, found).map((why) => `${host}: ${why}`);
    });
  },
};

const KEEP = `replace the variables rabbit_config_* with rabbit_config_keep: [${CONF}]`;

function unread(own: Vars, { main, advanced }: PartitionFiles): readonly string[] {
  if (main === OLD_CONF)
    return [
      `its broker reads ${OLD_CONF}, which has the old format, and so neither ${CONF} nor ${ADVANCED}. To keep the settings, copy this file to the controller and set rabbit_config_advanced_file to its path there. Then delete it on the host, and run this again. Or ${KEEP}`,
    ];
  return [
    ...(main !== undefined && isConfManaged(own) ? [elsewhere('CONFIG_FILE', main, CONF)] : []),
    ...(advanced !== undefined && isAdvancedManaged(own)
      ? [elsewhere('ADVANCED_CONFIG_FILE', advanced, ADVANCED)]
      : []),
  ];
}

function elsewhere(setting: string, found: string, ours: string): string {
  // A tarball has an etc of its own.
  if (found.indexOf(FOLDER) > 0)
    return `its broker reads ${found}, and ts-play writes only ${ours}: ${KEEP}, and change that file yourself`;
  return `its broker reads ${found}, because of RABBITMQ_${setting} in rabbitmq-env.conf or in the unit. ts-play writes only ${ours}: remove RABBITMQ_${setting}, or ${KEEP}, and change ${found} yourself`;
}
