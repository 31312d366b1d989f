// Samples for each row of the support table. A sample that changes something creates the file `out`.
import { inventoryPlay } from '../../../lib/adhoc/inventory-play.ts';
import { ansibleModule, ansibleRole } from '../../../lib/extras/ansible/api.ts';
import {
  action,
  command,
  confirmed,
  debug,
  defineTask,
  fetchFile,
  file,
  flushHandlers,
  type Play,
  parseInventory,
  sh,
  type Task,
  type TaskOptions,
  until,
  withResult,
} from '../../../lib/index.ts';
import type { SUPPORT } from '../../../lib/model/kinds/support.ts';
import { actionType } from '../../../lib/tasks/commands/action.ts';
import type { World } from '../../features/undo/world.ts';

/** The task under test is the last one. A sample without the second parameter takes no task options. */
export type Sample = (world: World, options: TaskOptions) => readonly Task[] | Play;

const create = (world: World) => ({ title: 'create out', run: sh`echo x >${world.at('out')}` });
const write = (world: World, options: TaskOptions) => [
  file({ path: world.at('out'), content: 'x' }, options),
];
const act = (world: World, options: TaskOptions) => [action(create(world), options)];

function reversibleAction(world: World, options: TaskOptions): readonly Task[] {
  const files = [{ kind: 'file', id: world.at('out'), state: { type: 'file' } }];
  return [defineTask({ ...actionType, undo: () => ({ files }) })(create(world), options)];
}

function afterAction(next: (world: World, options: TaskOptions) => readonly Task[]): Sample {
  return (world, options) =>
    withResult(action({ title: 'read', run: sh`:`, changedWhen: false }, options), () =>
      next(world, options),
    );
}

function notifying(world: World, options: TaskOptions): readonly Task[] {
  const [path, out] = [world.at('config'), world.at('out')];
  const notify = { name: 'load', script: sh`cp ${path} ${out} || rm -f ${out}` };
  return [file({ path, content: 'x' }, { ...options, notify })];
}

const lineInOut = (world: World) => ({ path: world.at('out'), line: 'x', create: true });
const module = (world: World, options: TaskOptions) => [
  ansibleModule('ansible.builtin.lineinfile', lineInOut(world), options),
];

function role(world: World): Play {
  const tasks = JSON.stringify([{ lineinfile: lineInOut(world) }]);
  world.sh(`mkdir -p ../out/tasks; echo '${tasks}' >../out/tasks/main.yml`);
  return { name: 'p', hosts: 'here', roles: [ansibleRole(`${world.top}/out`, { gatherFacts: false })] };
}

export const moduleAfterAction = afterAction(module);

/** A row with `if reversible` has a reversible sample, and then an irreversible one. */
export const SAMPLES: Readonly<Record<keyof typeof SUPPORT, readonly Sample[]>> = {
  state: [
    write,
    (world, options) => [
      command({ run: create(world).run, creates: world.at('out') }, { title: 'create out', ...options }),
    ],
  ],
  action: [reversibleAction, act],
  call: [module],
  wait: [
    (world, options) => [
      until(
        {
          that: 'ready',
          holds: ({ code }) => code === 0 || 'missing',
          probe: sh`test -e ${world.at('ready')}`,
          within: 1,
        },
        options,
      ),
    ],
  ],
  download: [(world, options) => [fetchFile({ path: world.at('source'), to: world.at('out') }, options)]],
  message: [(_, options) => [debug('hello', options)]],
  handler: [notifying],
  flush: [() => [flushHandlers()]],
  confirm: [() => confirmed({ tasks: [debug('hello')] })],
  inProcess: [
    (world) =>
      inventoryPlay(
        {
          file: world.at('out'),
          text: 'x',
          patch: '+x',
          inventory: parseInventory('all: { hosts: { here: } }', 'hosts.yml'),
        },
        { write: true },
      ),
  ],
  result: [afterAction(write), afterAction(act)],
  role: [role],
};
