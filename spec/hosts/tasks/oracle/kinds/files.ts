import {
  directory,
  file,
  lines,
  link,
  permissions,
  type Script,
  sh,
  touch,
} from '../../../../../lib/index.ts';
import { chance, pick, type Random } from '../../../../oracle/random.ts';
import type { Deliberate, Kind } from '../kind.ts';
import {
  attributes,
  history,
  isKept,
  maybe,
  modes,
  PATH,
  parent,
  refusal,
  replacing,
  startingFile,
} from '../paths.ts';

const TEXTS = ['', 'a\n', 'a', 'a\r\nb\n\n', "é '$x' \\n %s\n"];

/** A directory with contents at `PATH`; or an empty one, a link, a file or nothing. */
function startingDirectory(random: Random): Script {
  const full = lines(
    sh`mkdir -p d/f/sub; : >d/f/.a; : >d/f/sub/b; : >real; ln -s ../../real d/f/link`,
    history(random, 'd/f'),
    history(random, 'd/f/sub/b'),
  );
  const others = [
    sh`mkdir d/f`,
    sh`mkdir real; ln -s ../real d/f`,
    sh`ln -s gone d/f`,
    sh`: >d/f`,
    sh`rmdir d`,
  ];
  return lines(parent(random), pick(random, [full, sh`:`, pick(random, others)]));
}

const startingPath = (random: Random) =>
  chance(random, 0.5) ? startingFile(random, 'a') : startingDirectory(random);

const dangling: Deliberate = {
  'a task can create the missing target of a symbolic link only as a file': (each) =>
    each.before['content d/f'] === 'link gone' &&
    (each.args['state'] === 'touch'
      ? each.ours.state['content d/gone'] === 'file '
      : refusal(/dangling|doesn't exist/)(each)),
};

export const fileKind: Kind = {
  name: 'file',
  weight: 12,
  make(random) {
    const given = startingFile(random, pick(random, TEXTS));
    if (chance(random, 0.1)) {
      const args = { path: PATH, state: 'absent' } as const;
      return { given, ansible: { module: 'file', args }, tasks: () => file(args) };
    }
    const same = { content: pick(random, TEXTS), ...attributes(random) };
    const isChecked = chance(random, 0.2);
    const update = maybe(random, [false], 0.15);
    return {
      given,
      ansible: {
        module: 'copy',
        args: {
          ...same,
          dest: PATH,
          follow: true,
          force: update,
          validate: isChecked ? 'grep a %s' : undefined,
        },
      },
      tasks: () =>
        file({ ...same, path: PATH, update, validate: isChecked ? (path) => sh`grep a ${path}` : undefined }),
    };
  },
  deliberate: replacing,
};

export const directoryKind: Kind = {
  name: 'directory',
  weight: 12,
  make(random) {
    const given = startingDirectory(random);
    if (chance(random, 0.15)) {
      const args = { path: PATH, state: 'absent' } as const;
      return { given, ansible: { module: 'file', args }, tasks: () => directory({ ...args, recurse: true }) };
    }
    const wanted = attributes(random);
    const want = {
      ...wanted,
      path: pick(random, [PATH, `${PATH}/`]),
      recurse: Object.values(wanted).some(Boolean) && chance(random, 0.5),
    };
    return {
      given,
      ansible: { module: 'file', args: { ...want, state: 'directory' } },
      tasks: () => directory(want),
    };
  },
  deliberate: {
    ...modes,
    ...dangling,
    'a file is not accepted as a directory, even with a trailing slash': refusal(
      /\/ exists and is not a directory/,
    ),
    '`directory` does not remove a file or link': refusal(/use file\(/),
    'missing parent directories get mode 0755 and the default owner': ({ key, before, ours }) =>
      key.endsWith(' d') && !(key in before) && ['0755', '0:0'].includes(ours.state[key] ?? ''),
    '`recurse` does not follow links inside the directory': (each) =>
      'content d/f/link' in each.before && each.key.endsWith(' real') && isKept(each),
  },
};

export const linkKind: Kind = {
  name: 'link',
  weight: 6,
  make(random) {
    const [to, force] = [
      pick(random, ['../real', '/etc/hostname', '/etc/', '.', 'gone']),
      chance(random, 0.5),
    ];
    return {
      given: startingPath(random),
      ansible: { module: 'file', args: { path: PATH, src: to, force, state: 'link' } },
      tasks: () => link({ path: PATH, to, force }),
    };
  },
  deliberate: {
    'the target of a link need not exist': ({ args, ours, ansible }) =>
      /src file does not exist/.test(ansible.error) && ours.state['content d/f'] === `link ${args['src']}`,
  },
};

export const permissionsKind: Kind = {
  name: 'permissions and touch',
  weight: 12,
  make(random) {
    const wanted = attributes(random);
    const isTouched = !Object.values(wanted).some(Boolean) || chance(random, 0.4);
    const want = { path: PATH, ...wanted };
    return {
      given: startingPath(random),
      ansible: { module: 'file', args: { ...want, state: isTouched ? 'touch' : undefined } },
      tasks: () => (isTouched ? touch : permissions)(want),
    };
  },
  deliberate: { ...modes, ...dangling },
};
