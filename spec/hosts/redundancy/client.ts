// `client.ts URL NAME…` declares a quorum queue and a stream for each name, and publishes to both with confirms.
import { connect } from 'amqplib';

const [, , url = '', ...names] = process.argv;
setTimeout(() => process.exit(1), 20_000);
const channel = await (await connect(url)).createConfirmChannel();
for (const name of names)
  for (const type of ['quorum', 'stream']) {
    const { queue } = await channel.assertQueue(`${name}.${type}`, { arguments: { 'x-queue-type': type } });
    channel.sendToQueue(queue, Buffer.from('x'), { persistent: true });
    await channel.waitForConfirms();
    console.log(`confirmed by ${queue}`);
  }
process.exit(0);
