import { chance, oneOf, pick, type Random } from '../../../oracle/random.ts';
import type { Bare } from '../make-case.ts';
import { LOCAL, PACKAGES, ROOT, SETTINGS } from '../world.ts';
import { maybe } from './files.ts';

export const DONE = [`${ROOT}/done1`, `${ROOT}/done2`, `${ROOT}/old`];

/** A task of another type. */
export function others(random: Random): Bare {
  const path = pick(random, DONE.slice(0, 2));
  // Installing takes seconds.
  if (chance(random, 0.03))
    return {
      type: 'packages',
      want: {
        names: [pick(random, PACKAGES)],
        ...maybe<unknown>(random, { state: () => 'absent', hold: () => true }),
      },
    };
  return oneOf<Bare>(random, [
    () => ({ type: 'command', want: { run: `echo done >${path}`, creates: path } }),
    () => ({ type: 'command', want: { run: `rm -f ${ROOT}/old`, removes: `${ROOT}/old` } }),
    () => ({ type: 'command', want: { run: `echo ok >${path}`, unless: `grep -q ok ${path}` } }),
    () => ({ type: 'action', want: { title: `write ${path}`, run: `echo again >${path}` } }),
    () => ({ type: 'check', want: { that: `${path} exists`, probe: `[ -e ${path} ]` } }),
    () => ({ type: 'until', want: { that: `${path} exists`, probe: `[ -e ${path} ]` } }),
    () => ({ type: 'flushHandlers', want: {} }),
    () => ({
      type: 'sysctl',
      want: {
        name: pick(random, SETTINGS),
        value: pick(random, [60, 64]),
        ...maybe(random, { persist: () => false }),
      },
    }),
    () => ({
      type: 'archive',
      want: {
        source: { path: `${LOCAL}/${pick(random, ['one.tar', 'two.tar.gz'])}` },
        to: `${ROOT}/${pick(random, ['tree', 'tree2'])}`,
        ...maybe<unknown>(random, { strip: () => 1, force: () => true, mode: () => '0700' }),
      },
    }),
    () => ({
      type: 'download',
      want: { source: { path: `${LOCAL}/binary` }, to: `${ROOT}/${pick(random, ['b', 'g/h'])}` },
    }),
  ]);
}

/** A command that changes something else than files and accounts. */
export function otherStart(random: Random): string {
  return oneOf(random, [
    () => `echo ok >${pick(random, DONE)}`,
    () => `echo ${pick(random, [60, 64])} >/proc/sys/${pick(random, SETTINGS).replaceAll('.', '/')}`,
    () => {
      const role = pick(random, ['case', 'tasks']);
      return `mkdir -p /var/lib/ts-play/owed; touch '/var/lib/ts-play/owed/${role}--${pick(random, ['first', 'second'])}%20handler'`;
    },
  ]);
}
