import { createHash } from 'node:crypto';
import { action, archive, download, lines, sh, tree } from '../../../../../lib/index.ts';
import { chance, pick } from '../../../../oracle/random.ts';
import { ROOT, SERVER } from '../../world.ts';
import type { Kind } from '../kind.ts';
import {
  attributes,
  differingBits,
  history,
  isKept,
  maybe,
  PATH,
  parent,
  refusal,
  replacing,
  startingFile,
} from '../paths.ts';

export const downloadKind: Kind = {
  name: 'download',
  weight: 8,
  make(random) {
    const given = lines(
      startingFile(random, pick(random, ['old', 'new'])),
      sh`printf new >source`,
      history(random, 'source'),
    );
    const name = chance(random, 0.9) ? 'source' : 'gone';
    const same = attributes(random);
    if (chance(random, 0.5)) {
      const src = `${ROOT}/${name}`;
      const update = name === 'source' ? maybe(random, [false], 0.2) : undefined;
      return {
        given,
        ansible: {
          module: 'copy',
          args: { ...same, src, dest: PATH, remote_src: true, follow: true, force: update },
        },
        tasks: () => download({ ...same, source: { onHost: src }, to: PATH, update }),
      };
    }
    const url = `${SERVER}/${name}`;
    const text = maybe(random, ['new', 'new', 'old'], 0.7);
    const sha256 = text && createHash('sha256').update(text).digest('hex');
    const update = sha256 ? undefined : maybe(random, [true], 0.5);
    return {
      given,
      ansible: {
        module: 'get_url',
        args: { ...same, url, dest: PATH, force: update, checksum: sha256 && `sha256:${sha256}` },
      },
      tasks: () => download({ ...same, source: { url }, to: PATH, update, ...(sha256 && { sha256 }) }),
    };
  },
  deliberate: {
    ...replacing,
    'a wrong checksum leaves the old file': (each) =>
      each.ansible.status === 'failed' && refusal(/has sha256/)(each),
    'a file copied within a host gets the mode of the original, but not its ACL': ({ key, args, before }) =>
      'src' in args &&
      !(key in before) &&
      (key === 'xattrs d/f' || (key === 'mode d/f' && !/^\d/.test(String(args['mode'])))),
    'a URL without a checksum is not downloaded again': (each) =>
      'url' in each.args &&
      !each.args['checksum'] &&
      !each.args['force'] &&
      // Ansible asks by the file's date, and ts-play compares the content once.
      each.ansible.state['content d/f'] === each.before['content d/f'] &&
      !isKept({ ...each, key: 'content d/f' }) &&
      each.ours.status !== 'failed',
  },
};

export const archiveKind: Kind = {
  name: 'archive',
  weight: 3,
  make(random) {
    const src = `/tmp/zz.${pick(random, ['tar', 'tgz', 'zip'])}`;
    const isZip = src.endsWith('zip');
    const strip = isZip ? undefined : maybe(random, [1, 2]);
    const { owner, group } = strip ? {} : attributes(random);
    const exclude = maybe(random, [['top/empty'], ['*b']], isZip ? 0 : 0.3);
    return {
      given: lines(
        parent(random),
        sh`mkdir -p d/f top/bin top/empty; echo a >top/bin/run; echo b >top/${pick(random, ['.b', 'é b', '-b'])}`,
        maybe(random, [sh`ln -s bin/run top/link`, sh`ln top/bin/run top/bin/hard`]),
        history(random, 'top/bin/run'),
        history(random, 'd/f'),
        isZip ? sh`python3 -m zipfile -c ${src} top` : sh`tar -caf ${src} top`,
      ),
      ansible: {
        module: 'unarchive',
        args: {
          src,
          dest: PATH,
          remote_src: true,
          owner,
          group,
          exclude,
          extra_opts: strip && [`--strip-components=${strip}`],
        },
      },
      // Ansible writes no stamp.
      tasks: () => [
        archive({ source: { onHost: src }, to: PATH, strip, exclude, owner, group }),
        action({ title: 'remove the stamp', run: sh`rm ${PATH}/.ts-play-archive` }),
      ],
    };
  },
  deliberate: {
    'unpacked files inherit nothing from the old directory': (each) =>
      each.before['mode d/f'] === '2775' &&
      each.key.startsWith('mode d/f/') &&
      differingBits(each) === 0o2000,
    'the owners in an archive are ignored': ({ key, before, ours }) =>
      /^owner d\/f\/./.test(key) &&
      (before['mode d'] === '2775' ||
        before['mode d/f'] === '2775' ||
        (before['owner top/bin/run'] !== '0:0' &&
          ours.state[key] === (ours.state['owner d/f/top'] ?? '0:0'))),
    'unpacked files keep setuid and setgid bits only if they belong to the unpacking user': (each) =>
      each.key.startsWith('mode d/f/') &&
      (Boolean(each.args['owner'] ?? each.args['group']) || each.before['owner top/bin/run'] !== '0:0') &&
      (each.ours.state[each.key]?.[0] === '0' ||
        each.ours.state[each.key.replace('mode', 'owner')] === '0:0') &&
      [0o2000, 0o4000].includes(differingBits(each)),
    'the owner of an `archive` also applies to the target directory': ({ key, args }) =>
      key === 'owner d/f' && Boolean(args['owner'] ?? args['group']),
  },
};

export const treeKind: Kind = {
  name: 'tree',
  weight: 2,
  make(random, folder) {
    const names = ['a', 'sub/é b'];
    const same = attributes(random);
    // Ansible gives the owner only to the directories that it creates.
    const owned = sh`chown ${same.owner ?? 0}:${same.group ?? 0} d/f d/f/sub`;
    const old = [...names, 'more'].filter(() => chance(random, 0.6)).map((name) => `d/f/${name}`);
    return {
      sources: sh`mkdir sub; printf new | tee ${names} >/dev/null`,
      given: lines(
        sh`mkdir d`,
        chance(random, 0.8) &&
          lines(
            sh`mkdir -p d/f/sub`,
            owned,
            ...old.map((path) =>
              lines(sh`printf ${pick(random, ['old', 'new'])} >${path}`, history(random, path)),
            ),
          ),
      ),
      ansible: { module: 'copy', args: { ...same, src: `${folder}/`, dest: PATH } },
      tasks: () => tree({ ...same, source: folder, path: PATH }),
    };
  },
  deliberate: replacing,
};
