// @ts-check
// A worker runs one spec file after another. These hooks keep a file from affecting the next file.
import { pathToFileURL } from 'node:url';
import { compiledPath } from './files.mjs';

const { prepareStackTrace } = Error;

export const mochaHooks = {
  async afterAll() {
    // Temporal's replay installs its own format of stacks, in which a task cannot find the file of its caller.
    Error.prepareStackTrace = prepareStackTrace;
    // The warnings about scripts that no run has reported would belong to the next run.
    const { scriptWarnings } = await import(pathToFileURL(compiledPath('lib/util/shell/warnings.ts')).href);
    scriptWarnings();
  },
};
