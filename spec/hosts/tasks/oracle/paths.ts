import { type Attributes, lines, type Script, sh } from '../../../../lib/index.ts';
import { chance, pick, type Random } from '../../../oracle/random.ts';
import { ROOT } from '../world.ts';
import type { Deliberate, Difference } from './kind.ts';

/** The path that cases of files are about. A link there leads to `real`. */
export const PATH = `${ROOT}/d/f`;

/** One of the values, or undefined. */
export function maybe<const T>(random: Random, values: readonly T[], probability = 0.4): T | undefined {
  return chance(random, probability) ? pick(random, values) : undefined;
}

/** Both programs have the same names for them. */
export function attributes(random: Random): Attributes {
  return {
    owner: maybe(random, ['root', 'games', '4711'], 0.3),
    group: maybe(random, ['root', 'mail', '4712'], 0.3),
    mode: maybe(random, [
      '0644',
      '0600',
      '755',
      '2750',
      '4755',
      'u=rwX,go=rX',
      'g+w',
      'go-rwx',
      '+x',
      'g=u,o=',
    ]),
  };
}

/** Gives an existing path another owner, mode, ACL or extended attribute. */
export function history(random: Random, path: string): Script {
  return lines(
    chance(random, 0.4) && sh`chown ${pick(random, ['games', 'games:mail', '4711:4712'])} ${path}`,
    chance(random, 0.5) && sh`chmod ${pick(random, ['600', '640', '755', '444', '2775', '4750'])} ${path}`,
    chance(random, 0.08) && sh`setfacl -m u:daemon:rw ${path}`,
    chance(random, 0.08) && sh`setfattr -n user.note -v kept ${path}`,
  );
}

/** Creates the directory of {@link PATH}, which may pass on its group or an ACL. */
export function parent(random: Random): Script {
  return lines(
    sh`mkdir d`,
    maybe(random, [sh`chgrp staff d; chmod 2775 d`, sh`setfacl -dm u:daemon:rwx d`], 0.2),
  );
}

/** Mostly a file with this text at {@link PATH}; or a link to it, or nothing. */
export function startingFile(random: Random, text: string): Script {
  const at = (path: string) => lines(sh`printf %s ${text} >${path}`, history(random, path));
  const other = [sh`:`, sh`:`, lines(at('real'), sh`ln -s ../real d/f`), lines(at('real'), sh`ln real d/f`)];
  return lines(parent(random), chance(random, 0.6) ? at('d/f') : pick(random, other));
}

/** Whether ts-play left the value as it was. */
export function isKept({ key, before, ours }: Difference): boolean {
  return key !== 'status' && ours.state[key] === before[key];
}

/** Recognises that ts-play failed with this error and changed nothing. */
export function refusal(error: RegExp): (difference: Difference) => boolean {
  return (each) => error.test(each.ours.error) && (each.key === 'status' || isKept(each));
}

/** The bits in which the modes of both programs differ; 0 for another key. */
export function differingBits({ key, ours, ansible }: Difference): number {
  return key.startsWith('mode') ? Number(`0o${ours.state[key]}`) ^ Number(`0o${ansible.state[key]}`) : 0;
}

/** For all types that set a mode. */
export const modes: Deliberate = {
  'a symbolic mode works as in `chmod`': (each) =>
    String(each.args['mode']).includes('=') && [0o2000, 0o4000, 0o6000].includes(differingBits(each)),
  'a new file gets the group and default ACL that its directory passes on': ({ key, before, ours }) =>
    !(key in before) &&
    (key.startsWith('owner d/')
      ? before['mode d'] === '2775' && ours.state[key]?.endsWith(':50') === true
      : /^(?:mode|xattrs) d\//.test(key) &&
        Boolean(before['xattrs d'] && ours.state[key.replace('mode', 'xattrs')])),
};

/** For all types that replace a file. */
export const replacing: Deliberate = {
  ...modes,
  'a replaced file keeps its ACL and extended attributes': ({ key, before, ours }) =>
    key.startsWith('xattrs') && ours.state[key]?.length === before[key]?.length,
  'a replaced file keeps its set-user-id and set-group-id bits': (each) =>
    [0o2000, 0o4000].includes(differingBits(each)) &&
    each.ours.state[each.key]?.[0] === each.before[each.key]?.[0] &&
    isKept({ ...each, key: each.key.replace('mode', 'owner') }),
  'a replaced file keeps its hard links': ({ key, before, ours }) =>
    key.endsWith(' real') &&
    before['content real'] === before['content d/f'] &&
    ours.state[key] === ours.state[key.replace('real', 'd/f')],
  'a symbolic link stays, and its target is changed': (each) =>
    each.ours.state['content d/f'] === 'link ../real' &&
    each.key !== 'status' &&
    (each.ansible.state['content d/f'] !== 'link ../real' ||
      (!each.args['follow'] &&
        /^(?:owner|mode) /.test(each.key) &&
        ['owner', 'group', 'mode'].some((name) => each.args[name]))),
};
