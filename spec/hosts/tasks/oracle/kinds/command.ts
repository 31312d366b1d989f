import { command, lines, sh } from '../../../../../lib/index.ts';
import { chance, pick } from '../../../../oracle/random.ts';
import { ROOT } from '../../world.ts';
import type { Kind } from '../kind.ts';
import { maybe } from '../paths.ts';

const TEXTS = ['', 'a b', "'$HOME' \\n\n", '-n', 'é\n\n'];

export const commandKind: Kind = {
  name: 'command',
  weight: 4,
  make(random) {
    const run = sh`{ pwd -P; printenv A; cat; } >${ROOT}/new; rm -f ${ROOT}/old`;
    const guard = pick(random, [{ creates: `${ROOT}/new` }, { removes: `${ROOT}/old` }]);
    const cwd = `${ROOT}/${pick(random, ['a b', 'a b/', 'link'])}`;
    const [env, stdin] = [{ A: pick(random, TEXTS) }, maybe(random, TEXTS)];
    return {
      given: lines(
        sh`mkdir 'a b'; ln -s 'a b' link`,
        maybe(random, [sh`: >new`, sh`ln -s gone new`]),
        chance(random, 0.7) && pick(random, [sh`: >old`, sh`ln -s gone old`]),
      ),
      ansible: {
        module: 'shell',
        args: { ...guard, _raw_params: String(run), chdir: cwd, stdin, stdin_add_newline: false },
        environment: env,
      },
      tasks: () => command({ ...guard, run, cwd, env, stdin }),
    };
  },
};
