// The process of the AMQP clients, in the lab's network. It answers each request of load.ts, and ends with its parent.
import type { Figures } from '../../../../roles/proof/client/figures.ts';
import type { Load } from '../../../../roles/proof/client/load.ts';
import { startApplication } from './application.ts';
import type { Answer, ClientSettings, QueueType, Request } from './model.ts';
import { QueueClient } from './queue-client.ts';

/** A parked queue has this many messages before the work starts, and gets another one after each pause. */
const PARKED = { messages: 20, pause: 500 };

const clients: QueueClient[] = [];
let application: Load | undefined;
const onAll = (action: (client: QueueClient) => Promise<void>) => Promise.all(clients.map(action));
const send = (answer: Answer) => process.send?.(answer);

process.on('disconnect', () => process.exit());
process.on('message', (request: Request) => {
  Promise.all([performInApplication(request), perform(request)]).then(
    ([figures]) =>
      send({ reports: clients.map((client) => client.report()), application: figures?.queues ?? [] }),
    (error: unknown) => send({ error: String(error) }),
  );
});

async function performInApplication(request: Request): Promise<Figures | undefined> {
  if (request === 'finish') return application?.finish();
  if (request === 'abort') return application?.finish(0);
  if (request !== 'confirms' && request.start.hasApplication)
    application = await startApplication(request.start);
  return undefined;
}

async function perform(request: Request): Promise<void> {
  if (typeof request === 'object') await start(request.start);
  else if (request === 'confirms') await onAll((client) => client.confirms());
  else {
    await onAll((client) => client.stop());
    if (request === 'finish') await onAll((client) => client.readBack());
    await onAll((client) => client.cleanUp(request === 'finish' ? 60 : 0));
  }
}

async function start(settings: ClientSettings): Promise<void> {
  const { type, pause } = settings;
  const consumed = new QueueClient(
    { name: `e2e.${type ?? 'client'}`, type, pause, isParked: false },
    settings,
  );
  clients.push(consumed);
  await consumed.start(1);
  for (const type of settings.parked ?? replicatedTypes(consumed.brokerVersion)) {
    const queue = { name: `e2e.parked.${type}`, type, pause: PARKED.pause, isParked: true };
    const parked = new QueueClient(queue, settings);
    clients.push(parked);
    await parked.start(PARKED.messages);
  }
}

function replicatedTypes(version: string): readonly QueueType[] {
  return version.startsWith('3.') ? ['classic', 'quorum', 'stream'] : ['quorum', 'stream'];
}
