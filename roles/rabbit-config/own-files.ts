import { onlyOwnFiles } from '../domain/own-files.ts';
import { withoutPasswords } from '../domain/passwords.ts';
import { brokersOf } from '../domain/rabbitmq/membership/founding-node.ts';
import { configSettings, type Vars } from '../domain/settings/rabbitmq/config.ts';
import { varsOf } from '../domain/vars-of.ts';
import { advancedConfig, isAdvancedManaged, withoutStrings } from './advanced.ts';
import { isConfManaged, shownConf } from './conf.ts';
import { interNodeOptions } from './inter-node.ts';
import { namesOf } from './partition-step.ts';
import { ADVANCED, CONF, INTER_NODE, TLS } from './paths.ts';

/** The texts that identify a file as ours. The options for TLS between nodes have no comment. */
export const MARKS = ['ts-play', `{cacertfile, "${TLS}/ca.pem"}`];

/** Refuses to replace the configuration of others. */
export const ownFiles = onlyOwnFiles({
  variable: 'rabbit_config_adopt',
  marks: MARKS,
  files(host) {
    const own = varsOf<Vars>(host, configSettings);
    return {
      written: [
        ...(isConfManaged(own) ? [CONF, ...(own.rabbit_config_tls_inter_node ? [INTER_NODE] : [])] : []),
        ...(isAdvancedManaged(own) ? [ADVANCED] : []),
      ],
      adopted: own.rabbit_config_adopt,
    };
  },
  keep(path) {
    if (path === CONF)
      return 'to keep its settings, copy them to rabbit_config_settings; to leave the file alone, list it in rabbit_config_keep';
    return path === ADVANCED ? 'to keep its settings, copy them to rabbit_config_advanced' : undefined;
  },
  hidden: (path, text) => (path === ADVANCED ? withoutStrings(text) : withoutPasswords(text)),
  async content(path, host, context) {
    const own = varsOf<Vars>(host, configSettings);
    if (path === ADVANCED) return advancedConfig(own)?.reveal();
    return path === CONF
      ? shownConf(own, namesOf(await brokersOf(context)))
      : interNodeOptions(own.rabbit_config_tls_versions);
  },
});
