// Every process that runs specs loads this module before them.
import { enableCompileCache } from 'node:module';
import { join } from 'node:path';
import { packageRoot } from '../../lib/util/package.ts';
import { libraryFolders } from '../../lib/util/user-caller.ts';

// The cache saves stripping the types again. Functions from it have no precise coverage.
if (!process.env['NODE_V8_COVERAGE']) enableCompileCache(join(packageRoot, '.ts-play/compile-cache'));
// Specs convert secrets to text and write faulty scripts on purpose, which ts-play reports in a user's code.
libraryFolders.push(join(packageRoot, 'spec', '/'));
