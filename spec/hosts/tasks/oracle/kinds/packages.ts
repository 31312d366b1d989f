import { lines, packageAutoremove, packages, packageUpgrade, sh } from '../../../../../lib/index.ts';
import { chance, pick, several, some } from '../../../../oracle/random.ts';
import { resetPackages, TOOLS } from '../../packages.ts';
import type { Kind } from '../kind.ts';
import { maybe, refusal } from '../paths.ts';

const REPOSITORY = '/srv/zzrepository';
const NAMES = ['zza', 'zza', 'zzneeds', 'zzlikes', 'zzrival', 'zzvirtual', 'zzc++'];

export const packagesKind: Kind = {
  name: 'packages',
  weight: 2,
  setup: sh`${resetPackages}
${TOOLS}
for v in 1.0-1 2.0-1; do
  deb zza $v; deb zzneeds $v "Depends: zza (>= $v)"; deb zzlikes $v 'Recommends: zza'
  deb zzrival $v 'Conflicts: zza'; deb zzc++ $v 'Provides: zzvirtual'
done
rm -rf ${REPOSITORY}; publish ${REPOSITORY}
echo deb [trusted=yes] file:${REPOSITORY} ./ >/etc/apt/sources.list.d/zz.list; apt-get update`,
  // The packages have no files.
  reset: sh`sed -i '/^Package: zz/,/^$/d' /var/lib/dpkg/status; : >/var/lib/apt/extended_states`,
  shows: sh`dpkg-query -W -f '\${db:Status-Abbrev}\${Package} \${Version}\n' 'zz*' | grep '^.i' || :
grep -B2 'Installed: 1' /var/lib/apt/extended_states | sed -n 's/^Package:/auto/p' | sort`,
  make(random) {
    const installed = [
      ...pick(random, [['zza'], ['zza', 'zzneeds'], ['zzrival']]),
      ...some(random, ['zzlikes', 'zzc++'], 0.4),
    ];
    const old = pick(random, ['1.0-1', '1.0-1', '2.0-1']);
    const given = lines(
      sh`cd ${REPOSITORY}; dpkg -i ${installed.map((name) => `${name}_${old}_all.deb`)}`,
      chance(random, 0.4) && sh`apt-mark ${pick(random, ['auto', 'hold'])} ${pick(random, installed)}`,
    );
    if (chance(random, 0.1)) {
      const full = chance(random, 0.5);
      return {
        given,
        ansible: { module: 'apt', args: { upgrade: full ? 'dist' : 'safe' } },
        tasks: () => packageUpgrade({ full }),
      };
    }
    if (chance(random, 0.1))
      return {
        given: lines(given, sh`apt-mark auto ${pick(random, installed)}`),
        ansible: { module: 'apt', args: { autoremove: true } },
        tasks: () => packageAutoremove(),
      };
    const names = [...new Set(several(random, 2, () => pick(random, NAMES)))];
    const state = pick(random, ['present', 'present', 'latest', 'absent'] as const);
    const version = state === 'present' ? maybe(random, ['1.0-1', '2.0-1']) : undefined;
    const recommends = maybe(random, [true, false]);
    const args = {
      name: names.map((name) => (version ? `${name}=${version}` : name)),
      state,
      install_recommends: recommends,
      allow_downgrade: true,
      allow_change_held_packages: version !== undefined || state === 'absent',
    };
    return {
      given,
      ansible: { module: 'apt', args },
      tasks: () => packages({ names, state, version, recommends }),
    };
  },
  deliberate: {
    '`absent` also removes a held package': ({ args, ours, ansible }) =>
      args['state'] === 'absent' &&
      ours.status === 'changed' &&
      /Held packages were changed/.test(ansible.error),
    'a task with two packages that conflict fails': (each) =>
      String(each.args['name']).includes('zzrival') &&
      /zza|zzneeds/.test(String(each.args['name'])) &&
      refusal(/broken packages/)(each),
    'a virtual package has no version': ({ args }) =>
      String(args['name']).includes(args['state'] === 'latest' ? 'zzvirtual' : 'zzvirtual='),
  },
};
