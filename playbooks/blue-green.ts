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

/** Moves clients and messages to a new cluster. */
export default defineParametricPlaybook({
  name: 'blue-green',
  description:
    'Moves clients and messages from the group `brokers` to a new RabbitMQ 4 cluster in the group `green`, behind the same proxies, and then updates the inventory file. --check prints what applications will notice. If the run is interrupted, run it again to continue.',
  examples: ['-i inventory.yml --check', '-i inventory.yml'],
  params: rabbitBlueGreen.params,
  make({ params, inventory, write }) {
    const lock = { name: 'rabbitmq', hosts: 'blue,brokers' };
    const replacement = replaceBrokers(inventory);
    if (replacement === undefined) {
      if (params.back)
        throw new Error('the migration has ended: returning to the old cluster requires a new migration');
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
