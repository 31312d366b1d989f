import { createHash } from 'node:crypto';
import {
  defineFact,
  defineTask,
  type Fact,
  PlayError,
  type Reply,
  sh,
  type Task,
} from '../../../lib/index.ts';
import { failedError } from '../errors.ts';
import type { Recipe } from './recipe.ts';

/** A download that is not over after these seconds counts as working, if it has begun. */
const SECONDS = 25;
/** The exit codes of `timeout` in coreutils and in BusyBox. */
const TIMED_OUT = ['124', '143'];
/** The exit codes without the system's certificates. For upstream, these are installed with the compilers. */
const NO_CERTIFICATES = ['curl 77', 'wget 5'];

/** What a host has found when it tried to download a source. */
export interface Trial {
  /** Whether the host has curl or wget. */
  readonly hasTool: boolean;
  /** Why the download does not work. */
  readonly trouble: string | undefined;
}

/** Downloads a source and keeps only its sha256. A host without curl and wget only connects to the server. */
export function trialFact(recipe: Recipe, url: string): Fact<Trial> {
  const { hostname, port, protocol } = new URL(url);
  const server = [hostname.replace(/^\[|\]$/g, ''), port || (protocol === 'https:' ? 443 : 80)];
  return defineFact({
    name: `download of ${recipe.name}`,
    // Also keeps it out of the prefetch, where a silent server would delay the other facts.
    fresh: true,
    script: sh`(
if command -v curl >/dev/null; then set -- curl -fgsSL --retry 3 --connect-timeout 20 -- ${url}
elif command -v wget >/dev/null; then set -- wget -q -T 20 -O - -- ${url}
elif command -v bash >/dev/null && [ -z "\${http_proxy-}\${https_proxy-}\${HTTPS_PROXY-}\${all_proxy-}\${ALL_PROXY-}" ]; then
  set -- bash -c ${': <>"/dev/tcp/$0/$1"'} ${server}
else set -- true; fi
{ timeout ${SECONDS} "$@"; printf '\n%s %s\n' "$1" "$?" >&2; } | sha256sum
)`,
    parse: (reply) => trialOf(reply, recipe),
  });
}

function trialOf({ stdout, stderr }: Reply, { source, sha256 }: Recipe): Trial {
  const lines = stderr.split('\n').filter(Boolean);
  const end = lines.pop() ?? '';
  const [, tool, code] = /^(\w+) (\d+)$/.exec(end) ?? [];
  if (code === undefined) throw new Error(`unexpected output of the download test: '${stderr}'`);
  const hasTool = tool === 'curl' || tool === 'wget';
  const [sum] = stdout.split(' ');
  const found = (trouble?: string) => ({ hasTool, trouble });
  if (code === '0')
    return !hasTool || sum === sha256 ? found() : found(`the file has the sha256 ${sum}, not ${sha256}`);
  if ('isUpstream' in source && NO_CERTIFICATES.includes(end)) return found();
  if (!TIMED_OUT.includes(code)) return found(lines.at(-1) ?? `${tool} ended with exit code ${code}`);
  const hasBegun = sum !== createHash('sha256').digest('hex');
  return hasBegun ? found() : found(`no answer within ${SECONDS} s`);
}

const failedDownload = defineTask<Readonly<Record<'name' | 'what' | 'why' | 'next', string>>, undefined>({
  name: 'failed-download',
  title: ({ name }) => `download the source of ${name}`,
  fact: () => ({ name: 'nothing', script: sh`:`, parse: () => undefined }),
  diff(_state, { what, why, next }) {
    throw failedError(what, { why, next });
  },
  apply: () => sh`false`,
});

/**
 * The task that fails in place of a build whose source can't be downloaded. As a task, it follows the tags of the build.
 * @throws PlayError in check mode, which would call a failed task `unknown` after any other change of the host
 */
export function refusal(host: string, { name }: Recipe, url: string, why: string, isCheck: boolean): Task {
  const next = `use the distribution's package: ${name}_install: package
or set ${name}_source to the path of the archive on the controller, or to its URL on a mirror`;
  const trouble = { what: `${host} can't download ${url}`, why, next };
  if (isCheck) throw new PlayError({ kind: 'failed', ...trouble });
  return failedDownload({ name, ...trouble }, { tags: ['build'] });
}
