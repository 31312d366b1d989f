import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import type { WorkerOptions as SdkOptions } from '@temporalio/worker';
import { codeCache } from '../../../load/code-cache.ts';
import { defaultCacheDir } from '../../../run/options.ts';
import { onAbort } from '../../../util/abort.ts';
import { storeInCache } from '../../../util/files/cache-files.ts';
import { orUndefined } from '../../../util/or-undefined.ts';
import { packageRoot } from '../../../util/package.ts';
import type { Count } from '../../../util/shapes/scalars.ts';
import type { WithUndefined } from '../../../util/with-undefined.ts';
import { reach } from '../client/reach.ts';
import { digest, programPrint } from '../fingerprint.ts';
import { TEMPORAL_SHAPES } from '../option-shapes.ts';
import { checkTemporalOptions, type TemporalOptions } from '../options.ts';
import { controlQueue, DEFAULT_QUEUE } from '../protocol.ts';
import { sdk, unusable } from '../sdk.ts';
import { fleetActivities } from './activities.ts';
import { workerName } from './process/run-process.ts';
import { type ActivityOptions, createActivities } from './run-playbook.ts';

/** With two slices, the last hosts of one don't leave the forks idle. */
const SLOTS = 2;
/**
 * By default, the SDK interrupts workflow code after 5 seconds, which a busy machine can exceed. Node.js then aborts the whole
 * worker with "async hook stack has become corrupted". The SDK's types do not list this option.
 */
const SANDBOX = { isolateExecutionTimeout: '2 minutes' };

/** The options of a worker. Its project is the working directory. */
export interface WorkerOptions extends TemporalOptions, ActivityOptions {
  /** How many slices it runs at the same time. Those of one run share its forks. Default 2. */
  readonly slots?: Count | undefined;
  /** Called when it takes work, with a line that says where. */
  readonly onReady?: ((text: string) => void) | undefined;
}

/**
 * Runs a Temporal worker, like `ts-play worker`. It stops when the signal aborts.
 * @throws PlayError `input` if a package or the server is missing
 */
export async function runWorker(settings: WithUndefined<WorkerOptions> = {}): Promise<void> {
  const options = settings as WorkerOptions;
  checkTemporalOptions(options, 'a worker', TEMPORAL_SHAPES.WorkerOptions);
  const { queue = DEFAULT_QUEUE, slots = SLOTS, vault, signal = new AbortController().signal } = options;
  const { Worker, NativeConnection } = sdk('worker');
  // This client tells the reasons apart, and does not try for long.
  const { server, close } = await reach(options);
  await close();
  programPrint();
  installRuntime();
  const connection = await NativeConnection.connect(server.connection).catch((thrown: unknown) => {
    throw unusable(server, thrown);
  });
  const { tsPlayPart, end, ...short } = fleetActivities(vault, signal);
  const common = {
    connection,
    namespace: server.namespace,
    identity: workerName(),
  } satisfies Partial<SdkOptions>;
  const workers = [
    await Worker.create({
      ...common,
      ...SANDBOX,
      taskQueue: queue,
      workflowBundle: await workflowBundle(),
      activities: { tsPlayPart, ...createActivities({ vault, signal }) },
      maxConcurrentActivityTaskExecutions: slots,
      // With more, a worker would take two slices while another one has none.
      maxConcurrentActivityTaskPolls: 1,
      maxCachedWorkflows: 20,
      maxConcurrentWorkflowTaskExecutions: 10,
      stickyQueueScheduleToStartTimeout: '2s',
    }),
    await Worker.create({
      ...common,
      taskQueue: controlQueue(queue),
      activities: short,
      maxConcurrentActivityTaskPolls: 2,
    }),
  ];
  const stop = () => {
    for (const worker of workers) if (worker.getState() === 'RUNNING') worker.shutdown();
  };
  const running = workers.map((worker) => worker.run().finally(stop));
  const release = onAbort([signal], stop);
  options.onReady?.(
    `worker ${workerName()} is ready: task queue ${queue}, namespace ${server.namespace} at ${server.address}, project ${process.cwd()}`,
  );
  const results = await Promise.allSettled(running);
  release();
  await end();
  await connection.close();
  for (const result of results) if (result.status === 'rejected') throw result.reason;
}

/** Without the SDK's handlers of signals, and its chatter. A program may have installed its own. */
export function installRuntime(): void {
  const { Runtime, DefaultLogger, IllegalStateError, makeTelemetryFilterString } = sdk('worker');
  try {
    Runtime.install({
      logger: new DefaultLogger('ERROR'),
      shutdownSignals: [],
      telemetryOptions: {
        logging: { filter: makeTelemetryFilterString({ core: 'ERROR', other: 'ERROR' }), forward: {} },
      },
    });
  } catch (thrown) {
    if (!(thrown instanceof IllegalStateError)) throw thrown;
  }
}

/** The workflow together with the installed SDK, for its sandbox. It is cached, because bundling takes most of a worker's start. */
export async function workflowBundle(): Promise<{ readonly code: string }> {
  const { bundleWorkflowCode, DefaultLogger } = sdk('worker');
  const require = createRequire(import.meta.url);
  const workflowsPath = join(packageRoot, 'dist/bundle/temporal-workflow.js');
  const versions = ['worker', 'workflow'].map((name) => require(`@temporalio/${name}/package.json`).version);
  const folder = codeCache(defaultCacheDir());
  const file = folder && join(folder, `temporal-${digest(`${versions}${readFileSync(workflowsPath)}`)}.js`);
  const cached = file && orUndefined(() => readFileSync(file, 'utf8'));
  if (cached) return { code: cached };
  const { code } = await bundleWorkflowCode({ workflowsPath, logger: new DefaultLogger('ERROR') });
  if (file) storeInCache(file, code);
  return { code };
}
