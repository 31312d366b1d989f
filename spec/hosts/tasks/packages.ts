import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import {
  packageAutoremove,
  packageFiles,
  packageLists,
  packageRepository,
  packages,
  packageUpgrade,
  sh,
} from '../../../lib/index.ts';
import { localFile } from '../../../lib/tasks/files/support/checksum.ts';
import type { TaskCase } from '../../../lib/testing/index.ts';
import { folder, ROOT, SERVER } from './world.ts';

/** Empties apt's cache too: apt would take another case's file of the same name and size from it. */
export const resetPackages = sh`old=$(dpkg-query -W -f '\${Package}:\${Architecture} ' 'zz*' | grep -o '[^ ]*:[^ ][^ ]*') && dpkg -P --force-all $old
dpkg --remove-architecture i386
rm -f /etc/apt/*/zz* /var/lib/apt/lists/127.0.0.1* /var/lib/apt/extended_states /var/cache/apt/archives/zz*`;

/** `deb NAME VERSION [FIELD]` builds an empty package; `publish NAME [FIELD]` makes a repository of those; `offer` also uses it. */
export const TOOLS = sh`cd ${ROOT}
deb() {
  mkdir -p b/DEBIAN r
  printf "Package: $1\nVersion: $2\nArchitecture: \${4:-all}\nMaintainer: x\nDescription: x\n\${3:+$3\n}" >b/DEBIAN/control
  dpkg-deb -Znone -b b "r/$1_$2_\${4:-all}.deb"
}
sum() { sha256sum <"$1" | cut -c1-64; }
publish() (
  mv r "$1"; cd "$1"
  for f in *.deb; do dpkg-deb -f "$f"; printf 'Filename: ./%s\nSize: %s\nSHA256: %s\n\n' "$f" "$(wc -c <"$f")" "$(sum "$f")"; done >Packages
  printf "\${2:+$2\n}Date: $(date -Ru)\nSHA256:\n $(sum Packages) $(wc -c <Packages) Packages\n" >Release
)
offer() { publish main "\${1:-}"; echo deb [trusted=yes] ${SERVER}/main ./ >/etc/apt/sources.list.d/zz.list; apt-get update; }`;

const installed = (rows: string) =>
  [
    sh`dpkg-query -W -f '\${db:Status-Abbrev}\${Package} \${Version}\n' 'zz*' | sed -n 's/^.i //p'`,
    rows,
  ] as const;

/** Holds a lock until a task sleeps. */
const locked = (path: string) => sh`systemd-run -q --collect -p Type=forking python3 -c '
import fcntl, os, struct, sys, time
f = open(sys.argv[1], "w")
fcntl.fcntl(f, fcntl.F_OFD_SETLK, struct.pack("hhqqi4x", fcntl.F_WRLCK, 0, 0, 0, 0))
if os.fork(): sys.exit()
for _ in range(300):
  if os.system("pgrep -xf \"sleep 1\"") == 0: break
  time.sleep(0.2)' ${path}`;

mkdirSync(`${folder}/deb`);
writeFileSync(
  `${folder}/deb/control`,
  'Package: zzb\nVersion: 1\nArchitecture: all\nMaintainer: x\nDescription: x\nConflicts: zza\n',
);
// The controller may have no dpkg-deb. A package is an ar archive, and these members need no padding.
const members = Object.entries({
  'debian-binary': Buffer.from('2.0\n'),
  'control.tar': execFileSync('tar', ['-cf', '-', '-C', `${folder}/deb`, './control']),
  'data.tar': Buffer.alloc(1024),
}).flatMap(([name, data]) => [
  Buffer.from(`${name.padEnd(16)}0           0     0     100644  ${String(data.length).padEnd(10)}\`\n`),
  data,
]);
writeFileSync(`${folder}/zzb_1_all.deb`, Buffer.concat([Buffer.from('!<arch>\n'), ...members]));
const { path: deb, sha256 } = localFile(`${folder}/zzb_1_all.deb`);
const fromFile = packageFiles({ files: [{ path: deb, sha256 }] });

const conflict = sh`${TOOLS}; deb zza 1; dpkg -i r/*; deb zzb 1 'Conflicts: zza'; offer`;

export const packageCases: readonly TaskCase[] = [
  ...Object.entries({ fresh: sh`:`, missing: sh`rm /var/lib/apt/lists/127*` }).map(([lists, more]) => ({
    title: `packages names a conflict that it removes, with ${lists} lists`,
    given: sh`${conflict}; ${more}`,
    tasks: packages({ names: 'zzb' }),
    reports: /package zza: 1 → absent/,
    shows: installed('zzb 1'),
    changes: ['package zz*'],
  })),
  ...Object.entries({ installed: sh`:`, removed: sh`dpkg -r zza` }).map(([state, more]) => ({
    title: `packages purges a package that is ${state}`,
    given: sh`${TOOLS}; mkdir -p b/DEBIAN b/etc; echo 1 >b/etc/zza; echo /etc/zza >b/DEBIAN/conffiles
deb zza 1; dpkg -i r/*; ${more}`,
    tasks: packages({ names: 'zza', state: 'absent', purge: true }),
    reports: /file: \/etc\/zza → removed/,
    shows: [sh`find /etc -name zza`, ''] as const,
    changes: ['package zza', 'content /etc/zza'],
  })),
  {
    title: 'packages takes a version from the target release',
    given: sh`${TOOLS}; deb zza 2; publish next 'Suite: zznext\nNotAutomatic: yes'
deb zza 1; offer; apt-get install -y zza
echo deb [trusted=yes] ${SERVER}/next ./ >>/etc/apt/sources.list.d/zz.list; apt-get update`,
    tasks: packages({ names: 'zza', state: 'latest', targetRelease: 'zznext' }),
    shows: installed('zza 2'),
    changes: ['package zza'],
  },
  {
    title: 'packages names a removal once',
    given: conflict,
    tasks: [packages({ names: 'zza', state: 'absent' }), packages({ names: 'zzb' })],
    shows: installed('zzb 1'),
    changes: ['package zz*'],
  },
  {
    title: 'packages names the dependants that it removes',
    given: sh`${TOOLS}; deb zza 1; deb zzb 1 'Depends: zza'; dpkg -i r/*`,
    tasks: packages({ names: 'zza', state: 'absent' }),
    reports: /^package zza: 1 → absent\npackage zzb: 1 → absent$/,
    shows: installed(''),
    changes: ['package zz*'],
  },
  {
    title: 'packages removes nothing that it has not named',
    given: sh`${TOOLS}; deb zza 1; dpkg -i r/*; deb zzb 1; offer; rm -r main; deb zzb 2 'Conflicts: zza'; publish main; touch -d '1 minute' main/*`,
    tasks: packages({ names: 'zzb', updateCache: true }),
    fails: /would also remove zza/,
  },
  ...['zzlib1.2', 'zza-'].map((names) => ({
    title: `packages takes ${names} as an exact name`,
    given: sh`${TOOLS}; deb zza 1; dpkg -i r/*; deb zzlib132 1; offer`,
    tasks: packages({ names }),
    refused: /Unable to locate package/,
  })),
  {
    title: 'packages installs the provider of a name with a dot',
    given: sh`${TOOLS}; deb zza 1 'Provides: zz1.2'; offer`,
    tasks: packages({ names: 'zz1.2' }),
    shows: installed('zza 1'),
    changes: ['package zza'],
  },
  {
    title: 'packages downgrades, and keeps the hold @ci',
    given: sh`${TOOLS}; deb zza 2.0-1; dpkg -i r/*; deb zza 1.0-1; offer; apt-mark hold zza`,
    tasks: packages({ names: 'zza', version: '1.0' }),
    shows: [sh`dpkg-query -W zza; apt-mark showhold`, 'zza\t1.0-1\nzza'],
    changes: ['package zza'],
  },
  {
    title: 'packages protects a former dependency from autoremove',
    given: sh`${TOOLS}; deb zza 1; deb zzb 1; dpkg -i r/*; apt-mark auto zza zzb`,
    tasks: [packages({ names: 'zza' }), packages({ names: 'zzb', markManual: false })],
    shows: [sh`apt-get -s autoremove | grep ^Remv`, 'Remv zzb [1]'],
  },
  {
    title: "packages installs a library for the host's own architecture",
    given: sh`${TOOLS}; dpkg --add-architecture i386; deb zza 1 'Multi-Arch: same' i386; dpkg -i r/*; deb zza 1 'Multi-Arch: same' "$(dpkg --print-architecture)"; offer`,
    tasks: packages({ names: 'zza' }),
    shows: installed('zza 1\nzza 1'),
    changes: ['package zza'],
  },
  ...['/var/lib/apt/lists/lock', '/var/cache/apt/archives/lock', '/var/lib/dpkg/lock-frontend'].map(
    (path) => ({
      title: `packages waits for ${path}`,
      given: sh`${TOOLS}; deb zza 1; offer; ${locked(path)}`,
      tasks: packages({ names: 'zza', updateCache: true }),
      shows: installed('zza 1'),
      changes: ['package zza'],
    }),
  ),
  {
    title: 'packages waits for dpkg to hold a package',
    given: sh`${TOOLS}; deb zza 1; dpkg -i r/*; ${locked('/var/lib/dpkg/lock-frontend')}`,
    tasks: packages({ names: 'zza', hold: true }),
    shows: [sh`apt-mark showhold`, 'zza'],
    changes: ['package zza'],
  },
  // The priorities of zza 2 and zzb 2 in the other repository, each followed by that of version 1 in the new one.
  ...(
    [
      ['without packages', '', undefined, '1 500 1 500'],
      ['by its release', 'Origin: The Vendor', ['zza'], '1 995 1 100'],
      ['by the names of its packages', '', ['zza'], '995 995 1 500'],
    ] as const
  ).map(
    ([how, field, names, priorities]): TaskCase => ({
      title: `packageRepository replaces a pin for a shared server ${how}${how === 'by its release' ? ' @ci' : ''}`,
      // The host has no gpg to sign with.
      given: sh`${TOOLS}; deb zza 1; deb zzb 1; publish vendor ${field}; deb zza 2; deb zzb 2; offer 'NotAutomatic: yes'
echo 'Acquire::AllowInsecureRepositories "true";' >/etc/apt/apt.conf.d/zz
printf 'Package: *\nPin: origin "127.0.0.1"\nPin-Priority: 500\n' >/etc/apt/preferences.d/zzv`,
      tasks: packageRepository({
        name: 'zzv',
        url: `${SERVER}/vendor`,
        key: '-----BEGIN PGP PUBLIC KEY BLOCK-----',
        packages: names,
      }),
      shows: [sh`apt-cache policy zza zzb | sed -n 's/^     [12] //p' | xargs`, priorities],
      changes: ['content /etc/apt/*/zzv*'],
    }),
  ),
  {
    title: 'packageFiles downgrades @ci',
    given: sh`${TOOLS}; deb zzb 2; dpkg -i r/*`,
    tasks: fromFile,
    shows: installed('zzb 1'),
    changes: ['package zzb'],
  },
  {
    title: 'packageFiles removes no other package',
    given: conflict,
    tasks: fromFile,
    fails: /would also remove zza/,
  },
  ...[600, 7200].map(
    (maxAge): TaskCase => ({
      title: `packageLists with lists of an hour and maxAge ${maxAge}`,
      given: sh`${TOOLS}; deb zza 1; offer; rm -r main; deb zza 2; publish main; touch -d '1 minute' main/*
touch -d '-1 day' /etc/apt/sources.list* /etc/apt/sources.list.d/*; touch -d '-1 hour' /var/lib/apt/periodic/update-success-stamp`,
      tasks: packageLists({ maxAge }),
      shows: [sh`apt-cache show zza | grep ^Version`, `Version: ${maxAge < 3600 ? 2 : 1}`],
    }),
  ),
  // apt 3 removes only a package that was installed as a dependency.
  ...[false, true].map((full) => ({
    title: `packageUpgrade keeps a held package, and ${full ? 'names' : 'makes no'} removals`,
    given: sh`${TOOLS}; for n in a b c d; do deb zz$n 1; done; dpkg -i r/*; apt-mark hold zzd; apt-mark auto zzc; deb zza 2 'Depends: zze'; deb zzb 2 'Conflicts: zzc\nReplaces: zzc\nPriority: required'; deb zzd 2; deb zze 1; offer`,
    tasks: packageUpgrade({ full }),
    reports: full ? /zzc: 1 → absent/ : /zza: 1 → 2/,
    shows: installed(`zza 2\n${full ? 'zzb 2' : 'zzb 1\nzzc 1'}\nzzd 1\nzze 1`),
    changes: ['package zz*'],
  })),
  {
    title: 'packageUpgrade leaves out packages, also if they are preferred or needed by others',
    given: sh`${TOOLS}; for n in a b-x c; do deb zz$n 1; done; dpkg -i r/*; deb zza 7; deb zzb-x 7; deb zzc 7 'Depends: zzb-x (>= 7)'; offer
printf 'Package: zzb-x\nPin: version 7\nPin-Priority: 1001\n' >/etc/apt/preferences.d/zz`,
    tasks: packageUpgrade({ except: ['zzq', 'zzb*'] }),
    reports: /^package zza: 1 → 7$/,
    shows: installed('zza 7\nzzb-x 1\nzzc 1'),
    changes: ['package zz*'],
  },
  {
    title: 'packageAutoremove names what it removes, and keeps what is needed or held @ci',
    given: sh`${TOOLS}; deb zza 1; deb zzb 1; deb zzc 1 'Depends: zzb'; deb zzd 1; dpkg -i r/*; apt-mark auto zza zzb zzd; apt-mark hold zzd`,
    tasks: packageAutoremove({ purge: true }),
    reports: /^package zza: 1 → absent$/,
    shows: installed('zzb 1\nzzc 1\nzzd 1'),
    changes: ['package zza'],
  },
  {
    title: 'packages first finishes an interrupted installation',
    given: sh`${TOOLS}; deb zza 1; dpkg --unpack r/*; deb zzb 1; offer; touch /var/lib/dpkg/updates/0000`,
    tasks: packages({ names: 'zzb' }),
    shows: installed('zza 1\nzzb 1'),
    changes: ['package zz*'],
  },
];
