import { defineParametricPlaybook } from 'ts-play';
import {
  blueGreenPlays,
  definitionsCopied,
  lastPlay,
  rabbitBlueGreen,
  replaceBrokers,
} from 'ts-play/operations/rabbit-blue-green';
import { erlangCookie } from 'ts-play/roles/erlang-cookie';
import { haPolicy } from 'ts-play/roles/ha-policy';
import { haproxySwitch, haproxyUpdate } from 'ts-play/roles/haproxy-build';
import { rabbitConfig, rabbitRestarts } from 'ts-play/roles/rabbit-config';
import { rabbitEntities, rabbitVhosts } from 'ts-play/roles/rabbit-entities';
import { rabbitJoin } from 'ts-play/roles/rabbit-join';

/**
 * Moves clients and messages from the cluster in the group `brokers` to a new one with RabbitMQ 4 in the group `green`, behind the
 * same proxies. `--check` prints what applications will notice. An interrupted run can be repeated: it continues. The inventory
 * file is changed last.
 */
export default defineParametricPlaybook({
  name: 'blue-green',
  params: rabbitBlueGreen.params,
  make({ params, inventory, write }) {
    const lock = { name: 'rabbitmq', hosts: 'blue,brokers' };
    const replacement = replaceBrokers(inventory);
    if (replacement === undefined) {
      if (params.back) throw new Error('the migration has ended: going back is another one');
      return { lock, plays: [lastPlay()] };
    }
    const site = {
      // As in site.ts. The inventory has the last word over the copied definitions.
      brokers: [
        erlangCookie(),
        rabbitConfig(),
        rabbitJoin(),
        definitionsCopied(params),
        rabbitVhosts(),
        haPolicy(),
        rabbitRestarts(),
        rabbitEntities(),
      ],
      switch: [haproxySwitch()],
      proxies: [haproxyUpdate()],
    };
    return {
      inventory: replacement.inventory,
      lock,
      plays: blueGreenPlays({ ...params, write }, replacement, site),
    };
  },
});
