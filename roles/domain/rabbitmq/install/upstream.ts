import {
  defineFact,
  type Fact,
  type GateContext,
  type HostView,
  type PackageRepositoryWant,
  sh,
} from '../../../../lib/index.ts';
import { parsePlatform, platformProbe } from '../../build/platform.ts';
import type { Upstream } from '../../settings/rabbitmq/install.ts';
import { type Keys, keysIn } from './fingerprints.ts';
import { type Layout, layoutFor, SERVER_REPOSITORY } from './upstream-layout.ts';

/** The platform, and the keys that an earlier run has installed. */
const askHost = defineFact({
  name: "platform, and keys of RabbitMQ's repositories",
  script: sh`${platformProbe}
cat ${['/etc/apt/keyrings', '/etc/pki/rpm-gpg'].map((folder) => `${folder}/${SERVER_REPOSITORY}.asc`)} 2>/dev/null`,
  parse: ({ stdout }) => ({ platform: stdout.split('\n', 1)[0], stored: keysIn(stdout) }),
});

/** A minimal Debian has neither curl nor wget, but apt can download, also through its proxy. The same holds for dnf's proxy. */
function download(url: string): Fact<Keys | string> {
  return defineFact({
    name: `key ${url}`,
    script: sh`if [ -x /usr/lib/apt/apt-helper ] && command -v apt-get >/dev/null; then
  folder=$(mktemp -d) || exit
  trap 'rm -rf -- "$folder"' EXIT
  /usr/lib/apt/apt-helper -qq -o APT::Sandbox::User=root -o Acquire::Retries=1 -o Acquire::http::Timeout=10 \
    download-file ${url} "$folder/key" >&2 && cat "$folder/key"
else
  proxy=$(sed -n 's/^proxy *= *\(.*:.*\)/\1/p' /etc/dnf/dnf.conf 2>/dev/null)
  if [ -n "$proxy" ]; then export http_proxy="$proxy" https_proxy="$proxy"; fi
  curl -fsSL --max-time 40 ${url}
fi`,
    parse: ({ code, stdout, stderr }) => (code === 0 ? keysIn(stdout) : stderr.trim()),
  });
}

/**
 * RabbitMQ's repositories for a host, with verified keys. The host downloads the keys only if it does not have them. Undefined if it
 * does not answer.
 * @throws Error with the remedy
 */
export async function upstreamRepositories(
  { query }: Pick<GateContext, 'query'>,
  host: HostView,
  upstream: Upstream,
  version: string | undefined,
): Promise<
  { readonly repositories: readonly PackageRepositoryWant[]; readonly areNew: boolean } | undefined
> {
  const now = (await query([host], askHost)).get(host.name);
  if (now === undefined) return undefined;
  const layout = layoutFor(parsePlatform(now.platform), upstream, version);
  const areNew = !areRight(now.stored, layout);
  const keys = areNew
    ? await Promise.all(
        layout.keyUrls.map(async (url) =>
          verified((await query([host], download(url))).get(host.name), url, layout),
        ),
      )
    : [now.stored];
  const key = keys.map(({ text }) => text).join('');
  return { repositories: layout.repositories.map((each) => ({ ...each, key })), areNew };
}

function areRight({ fingerprints: found }: Keys, { keyUrls, fingerprints }: Layout): boolean {
  return found.length >= keyUrls.length && found.every((each) => fingerprints.includes(each));
}

function verified(keys: Keys | string | undefined, url: string, { fingerprints }: Layout): Keys {
  if (typeof keys !== 'object')
    throw new Error(
      `the key ${url} can't be downloaded (${keys ?? 'no answer'}): the host needs the package ca-certificates and access to that server; or set rabbit_source.keys and rabbit_source.mirror to a copy`,
    );
  if (keys.fingerprints.length === 0)
    throw new Error(`${url} is not an armoured public key: check the host's proxy and rabbit_source.keys`);
  const unknown = keys.fingerprints.filter((each) => !fingerprints.includes(each));
  if (unknown.length > 0)
    throw new Error(
      `${url} has the key ${unknown.join(', ')}, not ${fingerprints.join(' or ')}: if you trust it, list all keys in rabbit_source.fingerprints`,
    );
  return keys;
}
