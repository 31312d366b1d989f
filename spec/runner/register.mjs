// @ts-check
// `npx mocha FILE` loads this module first. Specs run from their source, but the command line and the Erlang code need a build.
import { prepareClone } from '../../lib/launch/setup.mjs';

await prepareClone({ specs: true });
