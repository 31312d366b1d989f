import { defineConnection } from '../definition.ts';
import { NAMES } from '../known-vars.ts';
import { waitForAttempts } from '../login-wait.ts';
import { absolute } from '../ssh/config/paths.ts';
import { forwardedAgent } from '../ssh/config/settings.ts';
import { ignoredOptions, readSshVars } from '../ssh/vars.ts';

/** A host of a lab on this machine, by SSH through the lab's relay. */
export const labConnection = defineConnection({
  names: ['lab'],
  prepare(reader, defaults) {
    const vars = readSshVars(reader);
    const { proxy } = vars.args;
    if (proxy !== undefined && proxy.kind !== 'none')
      throw reader.wrong(
        reader.nameOf(NAMES.args) ?? NAMES.args[0],
        'hosts of a lab are reached directly, not through a proxy',
        'remove the option, or set ansible_connection: ssh',
      );
    const labName = reader.text(['lab_name']) ?? 'lab';
    const user = vars.user ?? defaults.user ?? 'root';
    return {
      user,
      warnings: ignoredOptions(vars.args),
      loginWait: async () => waitForAttempts(vars.args.connectionAttempts),
      async open(signal) {
        const [{ labEndpoint }, { connectSsh }] = await Promise.all([
          import('../lab/endpoint.ts'),
          import('../ssh.ts'),
        ]);
        const lab = labEndpoint(labName);
        const wanted = vars.address ?? reader.host.name;
        const address = lab.address(wanted) ?? wanted;
        const tokens = { name: wanted, address, port: vars.port ?? 22, user, hostKeyAlias: undefined };
        return connectSsh(
          {
            host: reader.host.name,
            port: tokens.port,
            password: vars.password ?? defaults.password,
            passphrase: vars.passphrase,
            hostKeyChecking: vars.hostKeyChecking ?? defaults.hostKeyChecking ?? 'strict',
            connectTimeoutMs: vars.connectTimeoutMs ?? defaults.connectTimeoutMs,
            algorithms: vars.args.algorithms,
            requiredRsaBits: vars.args.requiredRsaBits,
            keepaliveIntervalMs: vars.args.keepaliveIntervalMs,
            keepaliveCountMax: vars.args.keepaliveCountMax,
            address,
            forwardedAgent: forwardedAgent(vars.args, tokens),
            user,
            privateKeyFiles: vars.privateKeyFiles ?? [lab.privateKeyFile],
            knownHostsFiles: vars.args.userKnownHostsFiles?.map(absolute) ?? [lab.knownHostsFile],
            dial: lab.dial,
          },
          { signal },
        );
      },
    };
  },
});
