import {
  defineFact,
  type Fact,
  type JointItem,
  type JointProbe,
  lines,
  type Script,
  sh,
} from '../../../lib/index.ts';
import { type Platform, parsePlatform, platformProbe } from './platform.ts';
import { artifactPath, homeOf, type Recipe, STAMP } from './recipe.ts';

/** A host's platform and its installed builds. */
export interface BuildState {
  readonly platform: Platform;
  /** Fingerprints of the complete builds. */
  readonly installed: ReadonlySet<string>;
  /** The names of their folders. */
  readonly folders: readonly string[];
}

/** Reads a host's platform and installed builds. Starts no extra process for each build. */
export function buildStateFact(
  recipe: Pick<Recipe, 'root' | 'name'> & Partial<Pick<Recipe, 'program'>>,
): Fact<BuildState> {
  const item = [homeOf(recipe), recipe.program ?? '.'];
  return defineFact({
    name: `installed builds of ${recipe.name}`,
    script: lines(platformProbe, listBuilds(item)),
    joint: { probe: jointBuildStates, item },
    parse({ stdout }) {
      const [first, ...rest] = stdout.split('\n');
      const builds = rest.flatMap((line) => {
        const [, print = '', folder = ''] = /^build\|([0-9a-f]+)\|(.+)$/.exec(line) ?? [];
        return folder === '' ? [] : [{ print, folder }];
      });
      return {
        platform: parsePlatform(first),
        installed: new Set(builds.map(({ print }) => print)),
        folders: builds.map(({ folder }) => folder),
      };
    },
  });
}

/** Detects the platform once for all programs. */
const jointBuildStates: JointProbe = {
  name: 'installed builds',
  script: (items) => lines(platformProbe, ...items.map((item) => lines(sh`echo builds`, listBuilds(item)))),
  split({ code, stdout, stderr }, items) {
    const [platform = '', ...lists] = stdout.split(/^builds$/m);
    if (lists.length !== items.length) return undefined;
    return lists.map((list) => ({ code, stdout: `${platform.trim()}\n${list.trim()}`, stderr }));
  },
};

function listBuilds([home = '', program = '']: JointItem): Script {
  return sh`for stamp in ${home}/*/${STAMP}; do
  if [ -f "$stamp" ] && [ -x "\${stamp%/*}"/${program} ]; then
    IFS= read -r print <"$stamp"
    folder=\${stamp%/*}
    # \`current\` is a link to one of them.
    if [ ! -L "$folder" ]; then printf 'build|%s|%s\n' "$print" "\${folder##*/}"; fi
  fi
done`;
}

/** Reads the sha256 of a build's archive on the host. Undefined if there is none, or if it is damaged. */
export function artifactFact(print: string): Fact<string | undefined> {
  return defineFact({
    name: `archive of build ${print}`,
    script: artifactProbe(print),
    parse: ({ stdout }) => parseArtifact(stdout),
  });
}

/** Prints the archive's sha256 if it matches the recorded one, else `none`. */
export function artifactProbe(print: string) {
  const path = artifactPath(print);
  return sh`noted=
if [ -f ${path} ] && [ -f ${`${path}.sha256`} ]; then
  IFS= read -r noted <${`${path}.sha256`}
  sum=$(sha256sum <${path})
  [ "\${sum%% *}" = "$noted" ] || noted=
fi
printf '%s\n' "\${noted:-none}"`;
}

/** Parses the output of {@link artifactProbe}. */
export function parseArtifact(stdout: string): string | undefined {
  if (stdout === 'none') return undefined;
  if (/^[0-9a-f]{64}$/.test(stdout)) return stdout;
  throw new Error(`unexpected output of the script that checks the build's archive: '${stdout}'`);
}
