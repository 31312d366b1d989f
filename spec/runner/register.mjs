// @ts-check
// `npx mocha FILE` loads this module first. It builds the clone, and redirects each spec to its compiled file.
import { createRequire, register } from 'node:module';
import { relative } from 'node:path';
import { prepareClone } from '../../lib/launch/setup.mjs';
import { compiledPath, root } from './files.mjs';

await prepareClone({ specs: true });

const require = createRequire(import.meta.url);
require.extensions['.ts'] = (_, file) => require(compiledPath(relative(root, file)));
// Mocha imports a spec that has a top-level await.
register('./compiled-specs.mjs', import.meta.url);
