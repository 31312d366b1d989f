// Sends 50 requests a second to a URL, every 25th for a slow response, until SIGTERM. Then it prints the numbers of requests and failures.
import { get } from 'node:http';

const [url] = process.argv.slice(2);
const requests = [];
const send = (path) =>
  new Promise((resolve) => {
    const options = { agent: false, signal: AbortSignal.timeout(20_000) };
    get(url + path, options, (response) =>
      response.resume().on('close', () => resolve(response.statusCode === 200 && response.complete)),
    ).on('error', () => resolve(false));
  });
const began = Date.now();
const timer = setInterval(() => {
  while (requests.length < (Date.now() - began) / 20)
    requests.push(send(requests.length % 25 ? '/' : '/slow'));
}, 20);
process.on('SIGTERM', async () => {
  clearInterval(timer);
  const results = await Promise.all(requests);
  console.log(JSON.stringify({ sent: results.length, failed: results.filter((isOk) => !isOk).length }));
});
console.log(`ready ${process.pid}`);
