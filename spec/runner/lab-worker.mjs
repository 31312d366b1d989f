// @ts-check
// The process for one spec on real hosts. It sends its result to labs.mjs.
import { runMocha } from './mocha.mjs';
import { total } from './results.mjs';

const [, , file = ''] = process.argv;
const result = total(file, await runMocha([file]));
// Exit explicitly, so that a leftover handle can't keep the process alive.
process.send?.(result, () => process.exit(0));
