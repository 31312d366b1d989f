import { defineFact, type Fact, sh } from '../../../../lib/index.ts';
import { fieldsOf } from '../../fields.ts';
import { BROKER_SERVICE } from '../node/commands.ts';

/** The package that all other packages of Erlang need in the same version, by package manager. */
export const ERLANG = { apt: 'erlang-base', dnf: 'erlang' } as const;

/** Whether a package contains the Erlang runtime, so that its version is the Erlang version. */
export function isErlangRuntime(name: string): boolean {
  return /^(esl-)?erlang(-base(-hipe)?|-erts)?$/.test(name);
}

/** The broker and the Erlang that a host has. */
export interface Installed {
  readonly manager: 'apt' | 'dnf' | undefined;
  /** Undefined if there is none. */
  readonly broker: { readonly version: string; readonly from: 'package' | 'tarball' } | undefined;
  /** Undefined if there is none. */
  readonly erlang: string | undefined;
  /** Whether {@link ERLANG} is installed. */
  readonly isErlangPackaged: boolean;
}

/** The home of unpacked brokers: one folder for each version, and a link to the one in use. */
export const ROOT = '/opt/rabbitmq';
export const CURRENT = `${ROOT}/current`;

/** The folder of an unpacked version. */
export function versionFolder(version: string): string {
  return `${ROOT}/rabbitmq_server-${version}`;
}

/** @param name the broker's package */
export function askInstalled(name: string): Fact<Installed> {
  return defineFact({
    name: 'installed broker and Erlang',
    script: sh`if command -v dpkg-query >/dev/null; then
  echo manager=apt
  version() { dpkg-query -W -f '\${db:Status-Status} \${Version}\n' "$1" 2>/dev/null | sed -n 's/^installed //p'; }
  packaged=${ERLANG.apt}
elif command -v rpm >/dev/null; then
  echo manager=dnf
  version() { rpm -q --qf '%{VERSION}-%{RELEASE}\n' "$1" | grep -v ' '; }
  packaged=${ERLANG.dnf}
else version() { :; }; fi
echo "package=$(version ${name})"
echo "packaged=$(version "\${packaged:-}")"
echo "tarball=$(readlink ${CURRENT})"
erl=$(readlink -f "$(command -v erl)")
if [ -n "$erl" ]; then
  root=\${erl%/bin/erl} root=\${root%/erts-*}
  read -r _ release <"$root/releases/start_erl.data"
  echo "erlang=$(cat "$root/releases/$release/OTP_VERSION")"
fi 2>/dev/null`,
    parse({ stdout }) {
      const fields = fieldsOf(stdout);
      const manager = fields.get('manager');
      const packaged = fields.get('package');
      const unpacked = fields.get('tarball')?.replace(/^.*rabbitmq_server-/, '');
      return {
        manager: manager === 'apt' || manager === 'dnf' ? manager : undefined,
        broker: packaged
          ? { version: packaged, from: 'package' }
          : unpacked
            ? { version: unpacked, from: 'tarball' }
            : undefined,
        erlang: fields.get('erlang') || undefined,
        isErlangPackaged: Boolean(fields.get('packaged')),
      };
    },
  });
}

/** Whether the broker is not installed yet, or its first installation was interrupted. Its package starts it immediately. */
export const brokerMissing = defineFact<boolean>({
  name: 'whether the broker is missing',
  // The link exists while the unit runs, and spares each converged run a query of dpkg's database.
  script: sh`if [ ! -e /usr/lib/rabbitmq/bin ]; then echo missing
elif [ ! -L ${`/run/systemd/units/invocation:${BROKER_SERVICE}.service`} ]; then
  case $(dpkg-query -W -f '\${db:Status-Status},\${Config-Version}' ${BROKER_SERVICE} 2>/dev/null) in
    half-installed, | unpacked, | half-configured,) systemctl is-active -q ${BROKER_SERVICE} || echo missing ;;
  esac
fi`,
  parse: ({ stdout }) => stdout.trim() === 'missing',
});
