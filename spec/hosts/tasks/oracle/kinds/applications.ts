import { git, http, lines, pip, sh, touch, waitForPort } from '../../../../../lib/index.ts';
import { chance, pick } from '../../../../oracle/random.ts';
import { FIRST_COMMIT, makeRemote } from '../../../../support/git-remote.ts';
import { listApps, OFFLINE, VENV, withApp } from '../../everyday/wheels.ts';
import { ROOT, SERVER } from '../../world.ts';
import type { Kind } from '../kind.ts';
import { maybe, refusal } from '../paths.ts';

const [remote, clone] = ['/opt/zzremote', '/opt/zzclone'];

export const gitKind: Kind = {
  name: 'git',
  weight: 3,
  reset: sh`rm -rf ${remote} ${clone}`,
  shows: sh`if cd ${clone}; then git rev-parse HEAD; git status --short; git config remote.origin.url; cat f; fi 2>/dev/null`,
  make(random) {
    const same = {
      repo: `file://${remote}`,
      force: chance(random, 0.3),
      update: chance(random, 0.85),
      depth: maybe(random, [1], 0.2),
    };
    const ref = pick(random, ['main', 'next', 'v1', FIRST_COMMIT]);
    const history = [
      sh`:`,
      sh`commit 4`,
      ...[sh`echo 9 >f`, sh`touch new`, sh`commit 9`].map((each) => sh`cd ${clone}; ${each}`),
    ];
    return {
      given: lines(
        makeRemote(remote),
        chance(random, 0.7) && sh`git clone -q ${same.repo} ${clone}; ${pick(random, history)}`,
      ),
      ansible: { module: 'git', args: { ...same, dest: clone, version: ref } },
      tasks: () => git({ ...same, path: clone, ref }),
    };
  },
  deliberate: { 'git discards local commits only with `force`': refusal(/has local commits/) },
};

export const pipKind: Kind = {
  name: 'pip',
  weight: 1,
  // Ansible's module needs setuptools.
  setup: sh`unzip -qo /usr/share/python-wheels/setuptools-* 'pkg_resources/*' -d /usr/lib/python3/dist-packages`,
  shows: listApps,
  make(random) {
    const names = [pick(random, ['zz-app', 'zz_app==2.0', 'Zz-App<2', 'zz-app[more]', 'zzmore', 'zznone'])];
    const same = { virtualenv: VENV, state: maybe(random, ['absent', 'latest']) };
    return {
      given: withApp(pick(random, ['1.0', '2.0'])),
      ansible: {
        module: 'pip',
        args: { ...same, name: names, extra_args: same.state === 'absent' ? undefined : OFFLINE.join(' ') },
      },
      tasks: () => pip({ ...same, names, args: OFFLINE }),
    };
  },
};

/** The checks change nothing, so a file shows that they have passed. */
export const networkKind: Kind = {
  name: 'http and waitForPort',
  weight: 2,
  make(random) {
    const request = {
      url: `${SERVER}/${pick(random, ['f', 'd', 'none'])}`,
      method: pick(random, ['GET', 'GET', 'HEAD', 'DELETE']),
    };
    const status = maybe(random, [[200, 404], [501]]);
    const isOpen = chance(random, 0.9);
    const path = `${ROOT}/passed`;
    return {
      given: sh`echo a >f; mkdir d`,
      ansible: [
        { module: 'wait_for', args: { port: 8099, state: isOpen ? 'started' : 'stopped', timeout: 1 } },
        { module: 'uri', args: { ...request, status_code: status } },
        { module: 'file', args: { path, state: 'touch' } },
      ],
      tasks: () => [
        waitForPort({ port: 8099, state: isOpen ? 'open' : 'closed', within: 1 }),
        http({ ...request, status }),
        touch({ path }),
      ],
    };
  },
};
