// @ts-check
// Builds a cluster on a new lab, and counts the dead letters that a manual restart and restart-rolling.ts lose.
// `node spec/hosts/counts/dead-letters.mjs`, after `npm run build`.
import { root } from '../../bench/lab.mjs';

const support = (/** @type {string} */ name) => import(`${root}/spec/hosts/support/${name}.ts`);
const { CLASSIC, QUORUM, api, declarePair, deletePairs, withDeadLetters } = await support('dead-letters');
const { lab, on, site, troubles } = await support('lab');
const { run } = await support('rolling');
const { freshLab } = await support('cluster');
const { succeeded } = await support('outcomes');

const TARGET_HOST = 'hadoop003';
/** The types of the source and the target. Messages expire in a source with `ttl` in its name, and are rejected in the others. */
const REPLICATED = {
  'quorum-quorum': [QUORUM, QUORUM],
  'mirrored-ttl-quorum': [CLASSIC, QUORUM],
  'mirrored-mirrored': [CLASSIC, CLASSIC],
};

/** @param {string} title @param {Record<string, object[]>} pairs @param {() => Promise<unknown>} restart */
async function count(title, pairs, restart) {
  for (const [name, types] of Object.entries(pairs)) await declarePair(name, ...types, TARGET_HOST);
  console.log(title, await withDeadLetters(Object.keys(pairs), restart));
  await deletePairs(Object.keys(pairs));
}

try {
  // The count is about queues without at-least-once dead-lettering.
  await freshLab();
  succeeded(await site(['-e', 'ha_policy_dead_letter_strategy=at-most-once']));
  await count('restart-rolling.ts', REPLICATED, async () => {
    const result = await run('restart-rolling');
    if (result.code !== 0) throw new Error(troubles(result));
  });
  // This policy replaces the lab's policy, so the queue has no mirrors.
  const policy = { pattern: 'unreplicated[.]dead$', priority: 10, definition: { 'max-length': 1_000_000 } };
  await api(TARGET_HOST, 'PUT', 'policies', 'unreplicated', policy);
  await count('manual restart', { ...REPLICATED, 'quorum-unreplicated': [QUORUM, CLASSIC] }, () =>
    on(TARGET_HOST, 'rabbitmq-upgrade -q drain && systemctl restart rabbitmq-server'),
  );
} finally {
  await lab('down');
}
