// @ts-check
// Loaded into a run with `--import` and `--output json`: prints its CPU time and its phases to stderr, in milliseconds.
const { writeSync } = process.getBuiltinModule('node:fs');

/** When the first event of each type was printed, since the start of the process. @type {Map<string, number>} */
const printed = new Map();
let durationMs = 0;

const write = process.stdout.write;
process.stdout.write = (/** @type {unknown[]} */ ...args) => {
  const [, type = ''] = /^\{"type":"(\w+)"/.exec(String(args[0])) ?? [];
  if (type === 'connected' || !printed.has(type)) printed.set(type, performance.now());
  if (type === 'recap') ({ durationMs } = JSON.parse(String(args[0])));
  return Reflect.apply(write, process.stdout, args);
};

process.on('exit', () => {
  const at = (/** @type {string} */ type) => printed.get(type) ?? Number.NaN;
  const loaded = at('recap') - durationMs;
  const { user, system } = process.cpuUsage();
  const phases = {
    loading: loaded,
    validation: at('run') - loaded,
    connecting: at('connected') - at('run'),
    'lock, preflight and probes': at('play') - at('connected'),
    plays: performance.now() - at('play'),
  };
  writeSync(2, `\n${JSON.stringify({ cpuMs: (user + system) / 1000, phases })}`);
});
