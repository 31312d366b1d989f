import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { command, on } from './lab.ts';

/** The version in Debian 12, which the lab's hosts have, and two that are made from it. */
export const OLD = '3.10.9';
export const NEW = '3.10.10';

export interface Sources {
  readonly url: string;
  /** Paths of armoured public keys on the controller. */
  readonly key: string;
  readonly wrongKey: string;
  /** Of the first key. The server also has it and the packages in the layout of RabbitMQ's own. */
  readonly fingerprint: string;
  /** The sha256 of each served file, by name. */
  readonly sums: ReadonlyMap<string, string>;
}

/**
 * Serves RabbitMQ {@link OLD} and {@link NEW} from a host of the lab, as packages in a signed repository and as tarballs. They
 * are Debian's package with another version. Call `close` to delete the keys.
 * @param address of the host
 */
export async function serveSources(
  host: string,
  address: string,
): Promise<Sources & { readonly close: () => void }> {
  const folder = mkdtempSync(join(tmpdir(), 'ts-play-keys-'));
  const env = { GNUPGHOME: folder };
  const gpg = async (args: readonly string[], stdin = '') => {
    const { code, stdout, stderr } = await command(['gpg', '--batch', ...args], { env, stdin });
    if (code !== 0) throw new Error(`gpg ${args.join(' ')}: ${stderr}`);
    return stdout;
  };
  const makeKey = async (name: string) => {
    await gpg(['--passphrase', '', '--quick-gen-key', `${name}@example.com`, 'ed25519', 'sign', '1d']);
    const path = join(folder, `${name}.asc`);
    writeFileSync(path, await gpg(['--armor', '--export', `${name}@example.com`]));
    return path;
  };
  // Two calls of gpg at once can't both create its files.
  const key = await makeKey('right');
  const [release, wrongKey] = await Promise.all([on(host, BUILD), makeKey('wrong')]);
  const signed = await gpg(['-u', 'right@example.com', '--clearsign'], `${release}\n`);
  for (const name of ['server', 'erlang']) {
    const suite = `/srv/sources/rabbitmq-${name}/debian/bookworm/dists/bookworm`;
    const text = await gpg(
      ['-u', 'right@example.com', '--clearsign'],
      `${await on(host, `cat ${suite}/Release`)}\n`,
    );
    await on(host, `cat >${suite}/InRelease <<'END'\n${text}END`);
  }
  await on(
    host,
    `cat >/srv/sources/rabbitmq-release-signing-key.asc <<'END'\n${readFileSync(key, 'utf8')}END`,
  );
  const listed = await gpg(['--with-colons', '--list-keys', 'right@example.com']);
  const sums = await on(
    host,
    `cat >/srv/sources/InRelease <<'END'\n${signed}END\ncd /srv/sources; sha256sum *.*`,
  );
  return {
    url: `http://${address}:8000`,
    key,
    wrongKey,
    fingerprint: /^fpr:+(\w+)/m.exec(listed)?.[1] ?? '',
    sums: new Map(sums.split('\n').map((line) => [line.slice(66), line.slice(0, 64)])),
    close: () => rmSync(folder, { recursive: true }),
  };
}

/** Prints the Release file of the repository. */
const BUILD = `set -e
mkdir -p /srv/sources /srv/made
cd /srv/made
dpkg-deb -R /srv/ts-play-repo/rabbitmq-server_*.deb package
plugins=package/usr/lib/rabbitmq/lib/rabbitmq_server-3.10.8
for version in ${OLD} ${NEW}; do
  sed -i "s/^Version: .*/Version: $version-1/" package/DEBIAN/control
  sed -i "s/{vsn, *\\"[0-9.]*\\"}/{vsn, \\"$version\\"}/" $plugins/plugins/rabbit-3*/ebin/rabbit.app
  dpkg-deb -Znone -b package /srv/sources/rabbitmq-server_$version-1_all.deb >/dev/null
  cp -r $plugins rabbitmq_server-$version
  # As in the generic Unix build.
  sed -i 's/^SYS_PREFIX=.*/SYS_PREFIX=$RABBITMQ_HOME/' rabbitmq_server-$version/sbin/rabbitmq-defaults
  tar -cf /srv/sources/rabbitmq-server-generic-unix-$version.tar rabbitmq_server-$version
done
mkdir -p small/DEBIAN erlang
for each in erlang-small=1:25.2.9-1 erlang-small=1:28.0-1 erlang-base=1:28.0-1; do
  printf 'Package: %s\\nVersion: %s\\nArchitecture: all\\nMaintainer: x\\nDescription: x\\n' "\${each%=*}" "\${each#*=}" >small/DEBIAN/control
  dpkg-deb -b small erlang >/dev/null
done
index() { for deb in *.deb; do
  dpkg-deb -f "$deb"
  printf 'Filename: %s\\nSize: %s\\nSHA256: %s\\n\\n' "$deb" "$(stat -c %s "$deb")" "$(sha256sum <"$deb" | cut -d' ' -f1)"
done; }
for name in server erlang; do
  root=/srv/sources/rabbitmq-$name/debian/bookworm list=main/binary-$(dpkg --print-architecture)/Packages
  mkdir -p "$root/dists/bookworm/\${list%/*}"
  cd "$root"
  if [ $name = server ]; then ln /srv/sources/*.deb .; else cp /srv/made/erlang/*.deb .; fi
  index >"dists/bookworm/$list"
  cd dists/bookworm
  printf 'Origin: RabbitMQ\\nCodename: bookworm\\nComponents: main\\nDate: %s\\nSHA256:\\n %s %s %s\\n' \\
    "$(LC_ALL=C date -Ru)" "$(sha256sum <"$list" | cut -d' ' -f1)" "$(stat -c %s "$list")" "$list" >Release
done
cd /srv/sources
index >Packages
systemd-run -q --unit=sources python3 -m http.server 8000 -d /srv/sources
printf 'Date: %s\\nSHA256:\\n %s %s Packages\\n' "$(LC_ALL=C date -Ru)" "$(sha256sum <Packages | cut -d' ' -f1)" "$(stat -c %s Packages)"`;

/** Offers the host's Erlang packages with a higher revision, which ends in `+update`, as a security update does. */
export const offerErlangUpdate = (host: string) =>
  on(
    host,
    `set -e
mkdir /srv/erlang-update; cd /srv/erlang-update
version=$(dpkg-query -W -f '\${Version}' erlang-base)
for name in $(dpkg-query -W -f '\${Package} \${Version}\\n' | grep -F " $version" | cut -d' ' -f1); do
  mkdir -p $name/DEBIAN
  dpkg -L $name | grep -vx /lib | tar -c --no-recursion --ignore-failed-read -T - 2>/dev/null | tar -x -C $name
  dpkg -s $name | sed "/^Status:/d; s/$version/&+update/g" >$name/DEBIAN/control
  for script in preinst postinst prerm postrm; do cp /var/lib/dpkg/info/$name.$script $name/DEBIAN/$script 2>/dev/null || :; done
  dpkg-deb -Znone -b $name $name.deb >/dev/null
  dpkg-deb -f $name.deb
  printf 'Filename: ./%s\\nSize: %s\\nSHA256: %s\\n\\n' $name.deb $(stat -c %s $name.deb) $(sha256sum $name.deb | cut -d' ' -f1)
done >Packages
echo 'deb [trusted=yes] file:/srv/erlang-update ./' >/etc/apt/sources.list.d/erlang-update.list
apt-get -q update`,
  );
