// `requeuing-client.ts URL QUEUE…` requeues one message of each queue 30 times, and then rejects it. For each queue, it prints
// the number of deliveries, and whether the message has reached the queue QUEUE.dead.
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from 'amqplib';

const [, , url = '', ...queues] = process.argv;
setTimeout(() => process.exit(1), 120_000);
const connection = await connect(url);

async function follow(queue: string) {
  const channel = await connection.createConfirmChannel();
  let [deliveries, isDead] = [0, false];
  await channel.consume(`${queue}.dead`, (message) => {
    if (message) channel.ack(message);
    isDead = true;
  });
  await channel.consume(queue, (message) => message && channel.reject(message, ++deliveries <= 30));
  channel.sendToQueue(queue, Buffer.from('x'), { persistent: true });
  await channel.waitForConfirms();
  for (let tries = 0; tries < 600 && !isDead; tries++) await sleep(100);
  await channel.close();
  return { deliveries, isDead };
}

console.log(JSON.stringify(await Promise.all(queues.map(follow))));
await connection.close();
process.exit(0);
