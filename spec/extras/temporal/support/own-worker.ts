import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../../../lib/util/package.ts';
import type { Fleet, Program } from './fleet.ts';

const WORKFLOWS = `import { CancellationScope, condition, defineSignal, proxyActivities, setHandler } from '@temporalio/workflow';
export async function release(request, more) {
  const options = { taskQueue: 'ts-play', startToCloseTimeout: '1 hour', heartbeatTimeout: '20 seconds', ...more };
  return proxyActivities(options).runPlaybook(request);
}
/** At the signal \`end\`, it cancels only the activity and goes on, or completes without it. */
export async function leave(request, how) {
  const scope = new CancellationScope();
  void scope.run(() => release(request)).catch(() => {});
  await new Promise((resolve) => setHandler(defineSignal('end'), resolve));
  if (how !== 'scope') return;
  scope.cancel();
  await condition(() => false);
}`;
const WORKER = `import { NativeConnection, Worker } from '@temporalio/worker';
const connection = await NativeConnection.connect({ address: process.argv[2] });
await (await Worker.create({ connection, taskQueue: 'own', workflowsPath: process.cwd() + '/workflows.js' })).run();`;

/** A user's worker for the queue `own`. Its workflow `release` takes a request and options of the activity. */
export function ownWorker(fleet: Fleet): Program {
  const cwd = join(fleet.folder, 'own');
  fleet.write({ 'workflows.js': WORKFLOWS, 'worker.mjs': WORKER }, cwd);
  symlinkSync(join(packageRoot, 'node_modules'), join(cwd, 'node_modules'));
  return fleet.node(['worker.mjs', fleet.server.address], { cwd });
}
