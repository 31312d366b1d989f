// @ts-check
// `npx mocha FILE` loads this module first. It builds the clone, and redirects each spec to its compiled file.
import { relative } from 'node:path';
import Mocha from 'mocha';
import { prepareClone } from '../../lib/launch/setup.mjs';
import { compiledPath, root } from './files.mjs';

await prepareClone({ specs: true });

// A module loader would make each `import()` wait for another thread, which changes the order of events on simulated hosts.
const { loadFilesAsync } = Mocha.prototype;
Mocha.prototype.loadFilesAsync = function (...options) {
  this.files = this.files.map((file) => (file.endsWith('.ts') ? compiledPath(relative(root, file)) : file));
  return loadFilesAsync.apply(this, options);
};
