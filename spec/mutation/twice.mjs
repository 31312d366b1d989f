// @ts-check
// Stryker runs the specs again and again in one process. One that passes only the first time would seem to catch every mutant.
import Mocha from 'mocha';

const mocha = new Mocha({ timeout: 60_000, reporter: 'dot' }).cleanReferencesAfterRun(false);
for (const file of process.argv.slice(2)) mocha.addFile(file);
await mocha.loadFilesAsync();
const run = () => new Promise((resolve) => mocha.run(resolve));
process.exit((await run()) || (await run()) ? 1 : 0);
