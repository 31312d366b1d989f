import { defineFact, sh } from '../../../../lib/index.ts';
import { fieldsOf } from '../../fields.ts';
import { isDrained, STOPPED_BY_DRAIN } from '../../markers/drained.ts';
import { markOf } from '../../markers/out-of-service.ts';
import { askSpace, diskLimitOf } from '../health/disk-space.ts';
import { setNode } from '../node/commands.ts';
import { printSettings } from '../node/config-files.ts';
import { setFolders } from '../node/data-folder.ts';
import { nodeNames } from '../node/names.ts';

/** Where stop-cluster.ts records its order, unless a parameter says otherwise. */
export const STOP_RECORD = '/var/lib/ts-play/rabbitmq/stop-order.json';

/** What the host of a broker that does not run tells about its next start. */
export interface StartConditions {
  /** Its configuration files set `pause_minority`. */
  readonly pausesMinority: boolean;
  /** With Mnesia: the nodes that still ran when it stopped. Its boot waits for them. */
  readonly lastSeen: readonly string[];
  /** stop-cluster.ts has stopped all members, and this one last. The others can't start without it. */
  readonly hasStoppedLast: boolean;
  /** An operator has declared the others lost, with `force_boot` or forget-node.ts. */
  readonly isForced: boolean;
  /** drain.ts has stopped it. */
  readonly isKeptStopped: boolean;
  /** The free space of its data disk is below its limit. */
  readonly isFull: boolean;
}

/** @param members all members of its cluster */
export const askStartConditions = (node: string, members: readonly string[]) =>
  defineFact<StartConditions>({
    name: "conditions for the broker's start",
    fresh: true,
    script: sh`( ${askSpace.script} )
( ${printSettings('cluster_partition_handling')} )
if ${isDrained} && [ -e ${markOf({ id: STOPPED_BY_DRAIN })} ]; then echo kept-stopped=yes; fi
${setNode}
${setFolders}
echo "last-seen=$(tr -d ' \n' 2>/dev/null <"$d/nodes_running_at_shutdown")"
if [ -e "$d/force_load" ]; then echo forced=yes; fi
if [ ${STOP_RECORD} -nt "$d/rabbit_serial" ]; then echo "order=$(tr -d ' \n' <${STOP_RECORD})"; fi`,
    parse(reply) {
      const fields = fieldsOf(reply.stdout);
      const order: readonly string[] = fields.get('order')?.match(/[^"]+@[^"]+/g) ?? [];
      const space = askSpace.parse(reply);
      return {
        pausesMinority: fields.get('cluster_partition_handling') === 'pause_minority',
        lastSeen: nodeNames(fields.get('last-seen')),
        hasStoppedLast: order.at(-1) === node && members.every((member) => order.includes(member)),
        isForced: fields.has('forced'),
        isKeptStopped: fields.has('kept-stopped'),
        isFull: space.free < diskLimitOf(space),
      };
    },
  });
