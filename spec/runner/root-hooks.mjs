// @ts-check
// A worker runs one spec file after another. These hooks keep a file from affecting the next file.
import { pathToFileURL } from 'node:url';
import { compiledPath } from './files.mjs';

export const mochaHooks = {
  /** The warnings about scripts that no run has reported would belong to the next run. */
  async afterAll() {
    const { scriptWarnings } = await import(pathToFileURL(compiledPath('lib/util/shell/warnings.ts')).href);
    scriptWarnings();
  },
};
