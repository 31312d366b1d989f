// Tests the platform of a user's disposable servers, and prints a row for the support matrix.
import { Command } from 'commander';
import Mocha from 'mocha';
import { asPlayError, errorsIn, formatError } from '../../lib/util/errors.ts';
import { type ClusterOptions, validateCluster } from './cluster.ts';
import { inspect } from './platform.ts';
import { runForRow } from './row.ts';
import { DECLARATION, disposableServers } from './servers.ts';
import { describePlatform } from './suites.ts';

const options = new Command('npm run test:platform --')
  .description('tests ts-play on servers that you will reinstall afterwards')
  .requiredOption('-i, --inventory <path>', `the servers, each with ${DECLARATION}: true`)
  .option('--vip <address/prefix>', "an unused address in the servers' subnet, to test the proxies too")
  .option('--subnet <address/prefix>', 'the network in which the servers reach each other')
  .option('--accept-new', 'save the keys of new hosts')
  .option('-g, --grep <pattern>', 'run only the tests whose full title matches')
  .parse()
  .opts<ClusterOptions & { inventory: string; acceptNew?: boolean; grep?: string }>();

async function main(): Promise<number> {
  const servers = await disposableServers(options.inventory, options.acceptNew);
  validateCluster(servers, options);
  const mocha = new Mocha({ timeout: '15m', ...(options.grep && { grep: options.grep }) });
  const platform = await inspect(servers);
  // This defines the global functions, such as `describe`.
  mocha.suite.emit('pre-require', globalThis, '', mocha);
  describePlatform(platform, options);
  const { row, hasPassed } = await runForRow(mocha, platform.name);
  console.log(`The row for docs/reference/support.md:\n\n${row}`);
  return hasPassed ? 0 : 2;
}

const exitCode = await main().catch((thrown: unknown) => {
  for (const error of errorsIn(asPlayError(thrown, 'input'))) console.error(formatError(error));
  return 1;
});
// A leftover handle must not keep the process alive.
process.stdout.write('', () => process.exit(exitCode));
