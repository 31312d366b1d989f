import { localUser } from '../../util/files/home.ts';
import type { Secret } from '../../util/secrets/secret.ts';
import { type ConnectionDefaults, defineConnection, type Route } from '../definition.ts';
import { NAMES } from '../known-vars.ts';
import { waitForAttempts } from '../login-wait.ts';
import { configuredValues } from '../openssh/target.ts';
import { absolute } from '../ssh/config/paths.ts';
import { keyFileTrouble } from '../ssh/vars.ts';
import type { VarReader } from '../var-reader.ts';

/** Seconds that ssh may wait for a host. The same as for the built-in client. */
const CONNECT_SECONDS = 10;
/** Seconds for the login itself, in which a person may have to touch a security key. */
const LOGIN_SECONDS = 60;

/**
 * A host that is reached with the system's `ssh`. It can do what the built-in client can't: FIDO keys,
 * GSSAPI, and all of ssh_config.
 */
export const opensshConnection = defineConnection({
  names: ['openssh'],
  uses: ['ansible_ssh_executable', 'ansible_ssh_pkcs11_provider'],
  prepare: prepareOpenssh,
});

/** The route with the system's `ssh`. @throws PlayError `input` with the place of an invalid variable */
export function prepareOpenssh(
  vars: VarReader,
  defaults: ConnectionDefaults,
  extra: { readonly options?: readonly string[]; readonly passphrase?: Secret | undefined } = {},
): Route {
  const program = vars.text(['ansible_ssh_executable']) ?? 'ssh';
  const address = vars.text(NAMES.address) ?? vars.host.name;
  const seconds = vars.whole(NAMES.timeout, 1, 86_400) ?? (defaults.connectTimeoutMs ?? 0) / 1000;
  const password = vars.secret(NAMES.password) ?? defaults.password;
  const passphrase = extra.passphrase ?? vars.secret(NAMES.passphrase);
  const options = [...(extra.options ?? []), ...optionsOf(vars, defaults, seconds || CONNECT_SECONDS)];
  const configured = (name: string) => configuredValues(name, { program, options, address })[0];
  const user = vars.text(NAMES.user) ?? defaults.user ?? configured('user') ?? localUser();
  return {
    user,
    warnings: keyWarnings(vars.text(NAMES.keyFile)),
    loginWait: async () => waitForAttempts(Number(configured('connectionattempts') ?? 1)),
    async open(signal) {
      const { connectOpenssh } = await import('../openssh/connect.ts');
      const loginTimeoutMs = ((seconds || CONNECT_SECONDS) + LOGIN_SECONDS) * 1000;
      const target = {
        host: vars.host.name,
        address,
        program,
        options,
        password,
        passphrase,
        loginTimeoutMs,
      };
      return connectOpenssh(target, signal);
    },
  };
}

/**
 * A warning about a private key that can't be read. It is no error, because `ssh` then tries the keys of the agent and of
 * ssh_config, without a message. A name with tokens of ssh, such as `%h`, is not checked.
 */
function keyWarnings(file: string | undefined): readonly string[] {
  if (file === undefined || absolute(file).includes('%')) return [];
  const trouble = keyFileTrouble(absolute(file));
  return trouble === undefined ? [] : [trouble];
}

/** The options of `ssh`, in Ansible's order. */
function optionsOf(vars: VarReader, defaults: ConnectionDefaults, seconds: number): readonly string[] {
  const [first, ...later] = NAMES.args.map((name) => vars.words([name]));
  const keyFile = vars.text(NAMES.keyFile) ?? defaults.privateKeyFile;
  const isChecking = vars.flag(NAMES.checking);
  const checking =
    isChecking === false ? 'no' : defaults.hostKeyChecking === 'accept-new' ? 'accept-new' : undefined;
  const set = (name: string, value: string | number | undefined) =>
    value === undefined ? [] : ['-o', `${name}=${value}`];
  return [
    ...(first ?? []),
    ...set('StrictHostKeyChecking', checking),
    ...set('Port', vars.whole(NAMES.port, 1, 65_535)),
    ...set('IdentityFile', keyFile && `"${keyFile}"`),
    ...set('PKCS11Provider', vars.text(['ansible_ssh_pkcs11_provider'])),
    ...set('User', vars.text(NAMES.user) ?? defaults.user),
    ...set('ConnectTimeout', seconds),
    ...later.flat(),
    ...set('ServerAliveInterval', 15),
  ];
}
