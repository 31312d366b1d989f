// @ts-check
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { each, FIXTURES, loop, SERVE, URL } from './case.mjs';

const REPOSITORY = `${FIXTURES}/apt`;
const NAMES = '$(seq -f bench%g "$N")';
/** Shell code that builds the package `bench$i` in the current directory. @param {number} version */
export const buildPackage = (version) => `mkdir -p new/DEBIAN
printf 'Package: bench%s\\nVersion: ${version}\\nArchitecture: all\\nMaintainer: Bench <bench@example.org>\\nDescription: empty\\n' $i >new/DEBIAN/control
dpkg-deb -Znone -b new bench\${i}_${version}_all.deb`;
const APT = {
  // The repository offers version 2.
  setup: `${SERVE}; apt-get -qy upgrade; apt-get -qy autoremove; mkdir -p ${REPOSITORY}; cd ${REPOSITORY}
for i in $(seq 50); do
${buildPackage(1)}\n${buildPackage(2)}
name=bench\${i}_2_all.deb; cat new/DEBIAN/control >>Packages
printf 'Filename: %s\\nSize: %s\\nSHA256: %.64s\\n\\n' $name $(stat -c %s $name) "$(sha256sum $name)" >>Packages
done
echo 'deb [trusted=yes] file:${REPOSITORY} ./' >/etc/apt/sources.list.d/fixtures.list; apt-get -q update`,
  state: "dpkg -l | grep ' bench' || :",
  reset: `dpkg --purge ${NAMES}`,
};
const INSTALL_OLD = `dpkg -i $(seq -f ${REPOSITORY}/bench%g_1_all.deb "$N")`;
/** Runs a command for the packages that are not installed. @param {string} command @param {string} item */
const forMissing = (command, item) =>
  `${loop(`dpkg-query -s bench$i 2>/dev/null | grep -q 'ok installed' || missing="$missing ${item}"`)}
[ -z "$missing" ] || ${command} $missing`;
const KEY = '-----BEGIN PGP PUBLIC KEY BLOCK-----';
const VENV = `${FIXTURES}/venv`;

/** @type {Record<string, import('./case.mjs').Case>} */
export const packageCases = {
  packages: {
    ...APT,
    tasks: each((t, i) => t.packages({ names: `bench${i}` })),
    script: forMissing('apt-get -qy install', 'bench$i'),
  },
  'packages-in-one-task': {
    ...APT,
    tasks: (t, numbers) => t.packages({ names: numbers.map((i) => `bench${i}`) }),
    script: forMissing('apt-get -qy install', 'bench$i'),
  },
  packageFiles: {
    ...APT,
    tasks: (t, numbers, sources) =>
      t.packageFiles({
        files: numbers
          .map((i) => `${sources}/packages/bench${i}_1_all.deb`)
          .map((path) => ({ path, sha256: createHash('sha256').update(readFileSync(path)).digest('hex') })),
      }),
    isLocal: true,
    script: `tar -C packages -c . | $SSH "$HOST" "N=$N;" 'cd /srv/bench; tar -x; ${forMissing('apt-get -qy install', './bench$i"_1_all.deb"').replaceAll("'", '"')}'`,
  },
  packageUpgrade: {
    ...APT,
    tasks: (t) => t.packageUpgrade({}),
    given: INSTALL_OLD,
    script: 'apt-get -qy upgrade',
  },
  packageAutoremove: {
    ...APT,
    tasks: (t) => t.packageAutoremove({}),
    given: `${INSTALL_OLD}; apt-mark auto ${NAMES}`,
    script: 'apt-get -qy autoremove',
  },
  packageLists: {
    sizes: [1],
    setup: APT.setup,
    tasks: (t) => t.packageLists({}),
    given: 'rm -f /var/lib/apt/lists/*_Packages*',
    script: '[ -n "$(find /var/lib/apt/lists -name "*_Packages*" -mmin -60)" ] || apt-get -q update',
    state: 'apt-cache policy bench1',
    reset: 'apt-get -q update',
  },
  packageRepository: {
    sizes: [1, 10],
    setup: APT.setup,
    tasks: (t, numbers) => [
      numbers.map((i) => t.packageRepository({ name: `bench${i}`, url: `${URL}/bench${i}`, key: KEY })),
      t.packageLists({}),
    ],
    // The host has no gpg to sign with.
    given: `echo 'Acquire::AllowInsecureRepositories "true";' >/etc/apt/apt.conf.d/bench\n${loop(`ln -sfn apt ${FIXTURES}/bench$i`)}`,
    script: `${loop(`put /etc/apt/keyrings/bench$i.asc '${KEY}'
set -- /etc/apt/sources.list.d/bench$i.list "deb [signed-by=/etc/apt/keyrings/bench$i.asc] ${URL}/bench$i /"
if differs "$@"; then write "$@"; changed=1; fi`)}
[ -z "$changed" ] || apt-get -q update`,
    state: 'apt-cache madison bench1 | sort',
    reset: 'rm /etc/apt/*/bench* /var/lib/apt/lists/127.0.0.1*',
  },
  pip: {
    sizes: [2, 20],
    tasks: each((t, i) =>
      t.pip({
        names: [`bench${i}`],
        virtualenv: VENV,
        args: ['--no-index', '--find-links', `${FIXTURES}/wheels`],
      }),
    ),
    setup: `python3 -m venv ${VENV}; mkdir -p ${FIXTURES}/wheels; cd ${FIXTURES}/wheels
for i in $(seq 20); do
info=bench$i-1.dist-info; mkdir $info; : >$info/RECORD
printf 'Metadata-Version: 2.1\\nName: bench%s\\nVersion: 1\\n' $i >$info/METADATA
printf 'Wheel-Version: 1.0\\nRoot-Is-Purelib: true\\nTag: py3-none-any\\n' >$info/WHEEL
python3 -m zipfile -c bench$i-1-py3-none-any.whl $info; rm -r $info
done`,
    script: `${VENV}/bin/pip install -q --no-index --find-links ${FIXTURES}/wheels ${NAMES}`,
    state: `ls ${VENV}/lib/*/site-packages`,
    reset: `rm -r ${VENV}/lib/*/site-packages/bench*`,
  },
};
