// @ts-check
import { createServer } from 'node:http';
import { query } from './database.js';

const server = createServer(async ({ url }, response) => {
  try {
    const products = await query('SELECT name FROM products ORDER BY name');
    response.end(url === '/health' ? 'ok\n' : `We sell ${products.join(', ')}\n`);
  } catch (error) {
    console.error(error);
    response.writeHead(500).end('The shop is unavailable\n');
  }
});

server.listen(process.env.PORT);
// Finish the current requests before a restart.
process.on('SIGTERM', () => server.close());
