import { type Load, startLoad } from '../../../../roles/proof/client/load.ts';
import { queuesFor } from '../../../../roles/proof/queues.ts';
import { until } from '../../../support/polling.ts';
import type { ClientSettings } from './model.ts';

/** Starts the clients of prove.ts at a low rate, and waits for their first confirms. */
export async function startApplication({
  urls: [url = ''],
  password,
  startWithin,
}: ClientSettings): Promise<Load> {
  const { hostname, port, username } = new URL(url);
  const load = await startLoad({
    hostname,
    port: Number(port),
    username,
    password,
    run: String(process.pid),
    // The other clients use mirrored queues.
    queues: queuesFor({ vhost: '/', mirrors: false, control: false }),
    publishers: 2,
    rate: 1,
    atMost: 3600,
  });
  await until(
    () => load.hasConfirms(1),
    Boolean,
    startWithin,
    () => 'the application gets no first confirms',
  );
  return load;
}
