import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { packageRoot } from '../../../lib/util/package.ts';
import { lab, on } from './lab.ts';

/**
 * dnf 4 is in Debian 12. With TS_PLAY_TEST_DNF=5, the hosts have Debian's next release and dnf 5. The repository has
 * Debian's files of RabbitMQ under two versions, and those of Erlang under a version of the series that ts-play chooses.
 */
const DNF = {
  4: { program: 'dnf', release: 'bookworm', old: '3.10.8', erlang: '25.2.3' },
  5: { program: 'dnf5', release: 'forky', old: '4.3.7', erlang: '27.3.4' },
} as const;
export const HAS_5 = process.env['TS_PLAY_TEST_DNF'] === '5';
const { program, release, old, erlang } = DNF[HAS_5 ? 5 : 4];
export const OLD = old;
export const NEW = OLD.replace(/\d+$/, (patch) => String(Number(patch) + 1));
export const ERLANG = erlang;

export interface RpmRepository {
  /** Has the layout of RabbitMQ's server, its keys in `keys`, and the repository of the distribution in `base`. */
  readonly url: string;
  /** Of the three keys. */
  readonly fingerprints: readonly string[];
  /** The sha256 of each package, by its path. */
  readonly sums: ReadonlyMap<string, string>;
  /** Paths of armoured public keys on the controller. The first one signs the distribution's packages and the newer broker. */
  readonly key: string;
  readonly wrongKey: string;
  readonly close: () => void;
}

/**
 * Creates hosts like a minimal Rocky Linux 9: with dnf and rpm, and bash as sh; without apt and tar, and without a broker in their
 * repository. The first one serves all repositories.
 */
export async function rpmLab(hosts: readonly [string, ...string[]]): Promise<RpmRepository> {
  const folder = mkdtempSync(join(tmpdir(), 'ts-play-keys-'));
  const profile = join(folder, 'profile.yml');
  const packages = readFileSync(join(packageRoot, 'spec', 'hosts', 'rpm.profile.yml'), 'utf8');
  writeFileSync(profile, packages.replace('- dnf\n', `- ${program}\n`));
  await lab('down');
  await lab('up', '--hosts', String(hosts.length), '--image', release, '--profile', profile);
  await Promise.all(hosts.map((host) => on(host, 'timeout 120 systemctl is-system-running --wait')));
  const [server] = hosts;
  await on(server, BUILD);
  await Promise.all(hosts.map((host) => on(host, onlyDnf(server))));
  const sums = await on(server, 'cd /srv/rpm; sha256sum */el/9/*/*.rpm');
  const fetchKey = async (name: string) => {
    const path = join(folder, `${name}.asc`);
    writeFileSync(path, `${await on(server, `cat /srv/build/${name}.asc`)}\n`);
    return path;
  };
  return {
    url: `http://${server}:8000`,
    fingerprints: (await on(server, 'cat /srv/build/fingerprints')).split('\n'),
    sums: new Map(sums.split('\n').map((line) => [line.slice(66), line.slice(0, 64)])),
    key: await fetchKey('right'),
    wrongKey: await fetchKey('wrong'),
    close: () => rmSync(folder, { recursive: true }),
  };
}

/** Adds a newer Erlang to the repository. It has no programs, so that a broker with it could not run. */
export const offerNewerErlang = (server: string) =>
  on(server, 'cd /srv/rpm/erlang/el/9/* && mv /srv/build/later/* . && createrepo_c -q .');

/** Without the package `system`, rpm does not know that the host has a shell. */
const onlyDnf = (server: string) => `mkdir -p /etc/rpm
echo '%_dbpath /var/lib/rpm' >/etc/rpm/macros
echo 9 >/etc/dnf/vars/releasever
if [ ! -e /usr/bin/dnf ]; then ln -s dnf5 /usr/bin/dnf; fi
rm -f /usr/bin/apt* /usr/bin/dpkg* /bin/tar /usr/bin/tar /usr/bin/perl /etc/os-release /etc/debian_version
ln -sf bash /bin/sh
printf '%s\\n' ID=rocky 'ID_LIKE="rhel centos fedora"' VERSION_ID=9.6 'PLATFORM_ID="platform:el9"' >/etc/os-release
mkdir -p /etc/yum.repos.d
printf '%s\\n' [base] name=base baseurl=http://${server}:8000/base gpgcheck=1 \\
  gpgkey=http://${server}:8000/keys/rabbitmq-release-signing-key.asc >/etc/yum.repos.d/base.repo
curl -sSf --retry 9 --retry-connrefused -o /tmp/system.rpm "http://${server}:8000/base/system-1-1.$(uname -m).rpm"
rpm -i --nosignature /tmp/system.rpm`;

/**
 * The packages contain the files of Debian's. In all else they are like RabbitMQ's own: Erlang has neither erl_call nor units, and
 * also comes in a series that is too new; the broker is for any architecture, creates its account, is not started, and is stopped
 * before an upgrade.
 */
const BUILD = `set -e
export GNUPGHOME=/root/keys
mkdir -p -m 700 "$GNUPGHOME"
mkdir -p /srv/rpm/keys /srv/build/later /srv/build/erlang /srv/build/rabbitmq-server
cd /srv/build
for key in right wrong erlang server; do
  gpg --batch --quiet --passphrase '' --quick-generate-key "$key" rsa2048 sign never
  gpg --batch --armor --export "$key" >"$key.asc"
done
cp right.asc /srv/rpm/keys/rabbitmq-release-signing-key.asc
cp erlang.asc /srv/rpm/keys/cloudsmith.rabbitmq-erlang.E495BB49CC4BBE5B.key
cp server.asc /srv/rpm/keys/cloudsmith.rabbitmq-server.9F4587F226208342.key
gpg --with-colons --list-keys right erlang server 2>/dev/null | grep ^fpr | cut -d: -f10 >fingerprints
for deb in /srv/ts-play-repo/*.deb; do
  name=\${deb##*/} name=\${name%%_*}
  case $name in
  rabbitmq-server) dpkg-deb -x "$deb" rabbitmq-server ;;
  *) dpkg-query -W "$name" >/dev/null 2>&1 || dpkg-deb -x "$deb" erlang ;;
  esac
done
for root in erlang rabbitmq-server; do
  if [ -d $root/lib ]; then mkdir -p $root/usr/lib; cp -a $root/lib/. $root/usr/lib; rm -r $root/lib; fi
done
mkdir -p rabbitmq-server/var/lib/rabbitmq/mnesia rabbitmq-server/var/log/rabbitmq rabbitmq-server/etc/rabbitmq
find erlang -name erl_call -delete
grep -rlZ 'RB_VERSION=.*dpkg-query' rabbitmq-server | xargs -0r sed -i '/RB_VERSION/s/.*/:/'
rm -rf erlang/usr/lib/systemd rabbitmq-server/etc/init.d rabbitmq-server/usr/lib/systemd/system/*
printf '%s\\n' [Service] Type=notify NotifyAccess=all User=rabbitmq Group=rabbitmq UMask=0027 LimitNOFILE=32768 \\
  TimeoutStartSec=600 Restart=on-failure RestartSec=10 WorkingDirectory=/var/lib/rabbitmq SuccessExitStatus=69 \\
  ExecStart=/usr/lib/rabbitmq/bin/rabbitmq-server 'ExecStop=/usr/sbin/rabbitmqctl shutdown' \\
  [Install] WantedBy=multi-user.target >rabbitmq-server/usr/lib/systemd/system/rabbitmq-server.service
mkdir -p tar/usr/bin
cp /bin/tar tar/usr/bin
cat >common.inc <<'END'
%define _binary_payload w0.ufdio
%define _build_id_links none
%define __os_install_post %{nil}
%define _rpmfilename %{name}-%{version}-%{release}.%{arch}.rpm
%define debug_package %{nil}
%define _binaries_in_noarch_packages_terminate_build 0
Release: 1
Summary: Made for a test
License: none
AutoReqProv: no
END
cat >small.spec <<'END'
Name: %{n}
Version: %{v}
%include /srv/build/common.inc
%{?provides:Provides: %{provides}}
%description
%{n}
%install
mkdir -p %{buildroot}/usr/share/small
echo %{v} >%{buildroot}/usr/share/small/%{n}
%post
while [ -e /run/slow-%{n} ]; do sleep 1; done
%files
/usr/share/small/%{n}
END
cat >large.spec <<'END'
Name: %{n}
Version: %{v}
%include /srv/build/common.inc
%if "%{n}" == "rabbitmq-server"
BuildArch: noarch
Requires: erlang >= 23, erlang < 99, logrotate
%endif
%description
%{n}
%install
cp -a /srv/build/%{n}/. %{buildroot}
sed -i 's/{vsn, *"[0-9.]*"}/{vsn, "%{v}"}/' %{buildroot}/usr/lib/rabbitmq/lib/*/plugins/rabbit-[0-9]*/ebin/rabbit.app || :
(cd %{buildroot}; find . ! -type d -printf '"/%%P"\\n') >/srv/build/files
%pre
if [ "$1" -gt 1 ]; then systemctl stop %{n} || :; fi
for user in %{?users}; do
  getent passwd $user >/dev/null || useradd -r -d /var/lib/$user $user
done
%post
ldconfig
systemctl daemon-reload
%postun
if [ "$1" -ge 1 ]; then systemctl try-restart %{n} || :; fi
%files -f /srv/build/files
%if "%{n}" == "rabbitmq-server"
%attr(0755, rabbitmq, rabbitmq) %dir /var/lib/rabbitmq
%attr(0750, rabbitmq, rabbitmq) %dir /var/lib/rabbitmq/mnesia
%attr(0755, rabbitmq, rabbitmq) %dir /var/log/rabbitmq
%attr(2755, -, rabbitmq) %dir /etc/rabbitmq
%endif
END
build() {
  folder=$1 signer=$2
  shift 2
  rpmbuild --quiet -bb -D '_rpmdir /srv/build/new' "$@" >&2
  rpmsign -D '__gpg /usr/bin/gpg' -D "_gpg_name $signer" --addsign new/*.rpm >/dev/null 2>&1
  mkdir -p "$folder"
  mv new/*.rpm "$folder"
}
base=/srv/rpm/base erlang=/srv/rpm/erlang/el/9/$(uname -m) broker=/srv/rpm/rabbitmq/el/9/noarch
small() { build $base right -D "n $1" -D "v $2" \${3:+-D "provides $3"} small.spec; }
small system 1 '/bin/sh gcc make gzip pkgconf-pkg-config openssl-devel openssl-libs libnl3-devel libnl3'
small logrotate 1
for v in 1.0 1.1; do small tree $v; small zzperl $v 'perl(Zz::Top)'; done
small zztool 1
for v in 18 20; do small zznode $v; done
build $base right -D 'n tar' -D 'v 1' large.spec
build later erlang -D 'n erlang' -D 'v ${ERLANG}.9' small.spec
build $erlang erlang -D 'n erlang' -D 'v 98.0' small.spec
build $erlang erlang -D 'n erlang' -D 'v ${ERLANG}' large.spec
build $broker server -D 'n rabbitmq-server' -D 'v ${OLD}' -D 'users rabbitmq' large.spec
build $broker right -D 'n rabbitmq-server' -D 'v ${NEW}' -D 'users rabbitmq' large.spec
cat >comps.xml <<'END'
<?xml version="1.0" encoding="UTF-8"?>
<comps>
<group><id>zz-tools</id><name>Small tools</name><description/><uservisible>false</uservisible>
<packagelist><packagereq type="mandatory">zztool</packagereq></packagelist></group>
<environment><id>zz-all</id><name>All of it</name><description/><grouplist><groupid>zz-tools</groupid></grouplist></environment>
</comps>
END
for v in 18 20; do cat <<END
---
document: modulemd
version: 2
data:
  name: zznode
  stream: "$v"
  version: 1
  context: a
  arch: $(uname -m)
  summary: x
  description: x
  license: { module: [MIT] }
  profiles: { common: { rpms: [zznode] } }
  artifacts: { rpms: ["zznode-0:$v-1.$(uname -m)"] }
...
END
done >modules.yaml
printf '%s\\n' --- 'document: modulemd-defaults' 'version: 1' 'data: { module: zznode, profiles: { "18": [common], "20": [common] } }' ... >>modules.yaml
createrepo_c -q -g /srv/build/comps.xml $base
modifyrepo_c --mdtype=modules modules.yaml $base/repodata
createrepo_c -q $erlang
createrepo_c -q $broker
systemd-run -q --unit=repository python3 -m http.server 8000 -d /srv/rpm`;
