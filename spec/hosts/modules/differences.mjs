// @ts-check
import { isDeepStrictEqual } from 'node:util';
import { CASES } from './cases.mjs';

/** @typedef {import('./sides.mjs').Seen} Seen */

/** What `ansible-playbook` adds to a result or takes from it. */
const OF_CONTROLLER = /^(?:_ansible.*|action|invocation|failed|exception|warnings|deprecations)$/;
/** What differs between equal hosts, at any depth. */
const BY_CHANCE = /^(?:[acm]time|inode|dev|version|start|end|delta|elapsed|execution_time_ms)$/;

/**
 * A sentence for each difference between the two programs in a pass, and for each case that does not test what it is meant to.
 * @param {import('./sides.mjs').Pass} pass
 * @param {Seen} ours
 * @param {Seen} theirs
 */
export function differences(pass, ours, theirs) {
  const ofTasks = CASES.flatMap(({ module, varies = [], fails = false }, index) => {
    const [a, b] = [ours.outcomes[index], theirs.outcomes[index]];
    if (pass !== 'check' && (b?.status === 'failed') !== fails)
      return `${module}: the case is wrong, Ansible says ${b?.status}: ${b?.result?.['msg']}`;
    if (a?.status !== b?.status) return `${module}: ${a?.status}, but ${b?.status} with Ansible`;
    if (pass !== 'first') return [];
    const [x, y] = [a?.result ?? {}, b?.result ?? {}];
    return Object.keys({ ...x, ...y })
      .filter((key) => !OF_CONTROLLER.test(key) && !BY_CHANCE.test(key) && !varies.includes(key))
      .filter((key) => !isDeepStrictEqual(steady(x[key], varies), steady(y[key], varies)))
      .map(
        (key) => `${module}: ${key} is ${JSON.stringify(x[key])}, but ${JSON.stringify(y[key])} with Ansible`,
      );
  });
  const [here, there] = [linesOf(ours.state), linesOf(theirs.state)];
  return [
    ...ofTasks,
    ...here.filter((line) => !there.includes(line)).map((line) => `only on our host: ${line}`),
    ...there.filter((line) => !here.includes(line)).map((line) => `only on Ansible's host: ${line}`),
  ];
}

/** A line that is repeated gets a number, so that it counts each time. @param {string} state */
function linesOf(state) {
  return state.split('\n').map((line, index, all) => {
    const earlier = all.slice(0, index).filter((each) => each === line).length;
    return earlier === 0 ? line : `${line} (${earlier + 1})`;
  });
}

/** @param {unknown} value @param {readonly string[]} varies @returns {unknown} */
function steady(value, varies) {
  const isLeftOut = (/** @type {string} */ key) => BY_CHANCE.test(key) || varies.includes(key);
  return JSON.parse(JSON.stringify(value ?? null, (key, each) => (isLeftOut(key) ? undefined : each)));
}
