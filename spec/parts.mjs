// @ts-check
// Which parts of the tests the words after `npm test --` select.

/** What plain `npm test` runs. It must fit into ten minutes on a new machine with two cores. */
const DEFAULT = ['lint', 'types', 'core', 'site'];
/** The tests of these parts that it leaves to `npm test -- all`. */
export const NOT_DEFAULT = /^site\.ts on real hosts in operation /;
const ALL = ['lint', 'types', 'package', 'api', 'coverage', 'e2e', 'life'];
/** Specs on real hosts for other platforms, options and rare faults. Each boots a lab of its own, and they don't fit into the hour of CI. */
export const RARE = [
  'lifecycle',
  'chores',
  'first-boot',
  'broker-sources',
  'rpm',
  'inter-node-tls',
  'proxy-health',
  'khepri',
  'prove',
  'tarball',
  'proxy-options',
  'fronts',
  'existing-cluster',
  'broker-life',
  'trixie',
  'new-hosts',
  'firewalls',
  'lock-outs',
  'install',
  'lab',
  'containers',
];
/** The words that stand for several parts. @type {Readonly<Record<string, readonly string[]>>} */
const GROUPS = { all: ALL, ci: ['ci', ...ALL], rare: RARE };
const OTHERS = [...Object.keys(GROUPS), 'specs', 'core', 'quick', 'node'];

/**
 * @param {readonly string[]} words
 * @param {readonly string[]} onHosts the names of the specs on real hosts, each of which is a part
 * @returns {readonly string[]}
 * @throws Error for a word that is no part
 */
export function partsOf(words, onHosts) {
  const known = new Set([...ALL, ...OTHERS, ...onHosts]);
  const isVersion = (/** @type {string} */ word) => words.includes('node') && /^\d+$/.test(word);
  const unknown = words.filter((word) => !known.has(word) && !isVersion(word));
  if (unknown.length > 0)
    throw new Error(
      `there is no part ${unknown.join(', ')}\ngive the path of a .spec.ts file, or: ${[...known].join(', ')}`,
    );
  return words.length === 0 ? DEFAULT : words.flatMap((word) => GROUPS[word] ?? [word]);
}

/**
 * The specs of the engine, the task types and the roles, without those that compile.
 * @param {string} file
 */
export function isCore(file) {
  return /\/dist\/spec\/(util|template|inventory|model|journal|lint|run|tasks|roles(?!\/domain\/build))\//.test(
    file,
  );
}
