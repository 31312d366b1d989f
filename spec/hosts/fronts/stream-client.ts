// Sends a message through a stream, and prints it when it returns. Arguments: FOLDER HOST PORT [CA FILE]; stdin: the password.
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';

const [folder, host, port, ca] = process.argv.slice(2);
const installed = createRequire(`${folder}/`);
const { connect, Offset } = installed('rabbitmq-stream-js-client');

// RabbitMQ 3.10 closes the connection for this command, which is newer.
const { prototype } = installed('./node_modules/rabbitmq-stream-js-client/dist/connection.js').Connection;
const exchange = prototype.exchangeCommandVersions;
prototype.exchangeCommandVersions = async function (this: { rabbitManagementVersion: string }) {
  if (!this.rabbitManagementVersion.startsWith('3.10.')) await exchange.call(this);
};

const client = await connect({
  hostname: host,
  port: Number(port),
  username: 'admin',
  password: readFileSync(0, 'utf8'),
  vhost: '/',
  addressResolver: { enabled: true },
  ...(ca && { ssl: { ca: readFileSync(ca, 'utf8') } }),
});
const stream = 'fronts';
await client.createStream({ stream });
const publisher = await client.declarePublisher({ stream });
await publisher.send(Buffer.from('stream'));
const text = await new Promise((resolve, reject) => {
  const onMessage = ({ content }: { content: Buffer }) => resolve(String(content));
  client.declareConsumer({ stream, offset: Offset.first() }, onMessage).catch(reject);
});
await client.deleteStream({ stream });
console.log(text);
process.exit(0);
