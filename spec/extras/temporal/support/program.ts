// The command line without its bundle, so that the coverage counts what it runs.
import { main } from '../../../../roles/program.ts';

process.exit(await main(process.argv.slice(2)));
