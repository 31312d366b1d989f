// Every process that runs specs loads this module before them.
import { enableCompileCache } from 'node:module';
import { join } from 'node:path';
import { packageRoot } from '../../lib/util/package.ts';
import { ownCallers } from '../../lib/util/user-caller.ts';

// The cache saves stripping the types again. Functions from it have no precise coverage.
if (!process.env['NODE_V8_COVERAGE']) enableCompileCache(join(packageRoot, '.ts-play/compile-cache'));
// Specs convert secrets to text on purpose. In a user's code, that causes a warning in the next run.
ownCallers.push(join(packageRoot, 'spec', '/'));
