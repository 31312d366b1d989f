import { PlayError } from '../../util/errors.ts';
import { localUser } from '../../util/files/home.ts';
import { defineConnection } from '../definition.ts';
import { NAMES } from '../known-vars.ts';
import { waitForAttempts } from '../login-wait.ts';
import { hasOpenssh, needsOpenssh } from '../openssh/needed.ts';
import type { SshConfig } from '../ssh/config/config.ts';
import { configOf, type SshRun, sshRun } from '../ssh/run-context.ts';
import { givenOptions, ignoredOptions, missingKeys, readSshVars, refuseKeyFile } from '../ssh/vars.ts';
import type { VarReader } from '../var-reader.ts';

const UNRESTRICTED_AGENT =
  "ssh is not installed, so the agent is forwarded without OpenSSH's destination constraints: install the OpenSSH client";

/** A host that is reached by SSH, as ssh_config and the inventory say. */
export const sshConnection = defineConnection({
  names: ['ssh', 'smart', 'paramiko', 'paramiko_ssh', 'ansible.builtin.ssh'],
  prepare(reader, defaults) {
    const vars = readSshVars(reader);
    if (defaults.privateKeyFile !== undefined && !vars.privateKeyFiles && !defaults.designOnly)
      refuseKeyFile(defaults.privateKeyFile);
    const run = sshRun(defaults);
    const given = givenOptions(vars, defaults);
    const name = vars.address ?? reader.host.name;
    const config = configFor(reader, run, given.configFile);
    const { options, unsure, isUserUnsure } = config.for(name, given);
    const missing = missingKeys(
      reader,
      given.identityFiles ?? [],
      options.identityAgent,
      defaults.designOnly,
    );
    const { passphrase } = vars;
    const password = vars.password ?? defaults.password;
    const wanted = { host: reader.host.name, name, options: given, passphrase, password };
    const forwardsAgent = !/^(no|false)$/i.test(options.forwardAgent ?? 'no');
    const mayUseOpenssh = (forwardsAgent || unsure !== undefined) && hasOpenssh();
    const target = async () => (await (await import('../ssh/hop.ts')).resolveHop(wanted, run)).target;
    const withOpenssh = async (signal: AbortSignal | undefined) => {
      const { equivalentRoute } = await import('../openssh/equivalent-route.ts');
      return (await equivalentRoute(wanted, run, reader, defaults)).open(signal);
    };
    return {
      // Where only ssh itself knows the user, none is named: then become always uses sudo.
      user: isUserUnsure ? (given.user ?? '') : (options.user ?? localUser()),
      warnings: [
        ...ignoredOptions(options),
        ...missing,
        ...(forwardsAgent && !mayUseOpenssh ? [UNRESTRICTED_AGENT] : []),
      ],
      async open(signal) {
        // Only OpenSSH tells the agent which host a request comes from, so that it can enforce a key's destination constraints.
        if (mayUseOpenssh && (await target()).forwardedAgent !== undefined) return withOpenssh(signal);
        // Imported late, so that a run without SSH hosts does not load the SSH library.
        const { openSsh } = await import('../ssh/open.ts');
        return openSsh(wanted, run, signal).catch((error: unknown) => {
          if (needsOpenssh(error)) return withOpenssh(signal);
          throw error;
        });
      },
      loginWait: async () => waitForAttempts((await target()).connectionAttempts),
      async unlock(ask) {
        const { unlockKeys } = await import('../ssh/auth/unlock.ts');
        await unlockKeys(wanted, run, ask);
      },
    };
  },
});

/** The ssh_config of a host. @throws PlayError `input` with the place of an invalid line or of a missing file */
function configFor(reader: VarReader, run: SshRun, file: string | undefined): SshConfig {
  try {
    return configOf(run, file);
  } catch (error) {
    if (error instanceof PlayError) throw error;
    throw reader.wrong(reader.nameOf(NAMES.args) ?? NAMES.args[0], (error as Error).message);
  }
}
