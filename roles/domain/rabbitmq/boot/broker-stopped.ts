import { defineFact, defineTask, lines, sh } from '../../../../lib/index.ts';
import { resource } from '../../resources.ts';
import { BROKER_SERVICE, underLock } from '../node/commands.ts';
import { stopUnit } from './boot.ts';

/** systemd's ActiveState of the broker's unit. */
const unit = defineFact({
  name: "state of the broker's unit",
  script: sh`systemctl show -p ActiveState --value ${BROKER_SERVICE}`,
  parse: ({ stdout }) => stdout.trim(),
});

/** Stops a broker's unit. The resource names the node, because one host's tasks may stop several nodes. */
export const brokerStopped = defineTask<{ readonly node: string }, string>({
  name: 'rabbit-stopped',
  title: ({ node }) => `stop ${node}`,
  resources: ({ node }) => [resource(`broker ${node}`, 'stopped')],
  fact: () => unit,
  diff: (state) =>
    state === 'inactive' || state === 'failed' ? [] : [{ what: 'broker', from: state, to: 'stopped' }],
  apply: () => lines(underLock, stopUnit),
});
