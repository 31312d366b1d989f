// Sends 20 requests a second to each URL, with keep-alive, until SIGTERM. Every third is a POST, and every tenth asks for a slow response.
// Then it prints the numbers of requests and the failures of each URL.
import { Agent, request } from 'node:http';

const agent = new Agent({ keepAlive: true });
const targets = process.argv.slice(2).map((url) => ({ url, requests: [] }));
/** Resolves to the reason of a failure, or to nothing. */
const send = (url, number) =>
  new Promise((resolve) => {
    const method = number % 3 ? 'GET' : 'POST';
    const fail = (reason) => resolve(`${method} after ${number / 20} s: ${reason}`);
    request(
      url + (number % 10 ? '/' : '/slow'),
      { agent, method, signal: AbortSignal.timeout(20_000) },
      (response) =>
        response
          .resume()
          .on('close', () =>
            response.statusCode === 200 && response.complete ? resolve() : fail(response.statusCode),
          ),
    )
      .on('error', ({ code }) => fail(code))
      .end(method === 'POST' ? 'order=1' : undefined);
  });
const began = Date.now();
const timer = setInterval(() => {
  for (const { url, requests } of targets)
    while (requests.length < (Date.now() - began) / 50) requests.push(send(url, requests.length));
}, 50);
process.on('SIGTERM', async () => {
  clearInterval(timer);
  const results = await Promise.all(targets.map(({ requests }) => Promise.all(requests)));
  console.log(JSON.stringify(results.map((all) => ({ sent: all.length, failures: all.filter(Boolean) }))));
  agent.destroy();
});
console.log(`ready ${process.pid}`);
