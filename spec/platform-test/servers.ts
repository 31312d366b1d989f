// Reads the user's inventory, and runs shell code on its hosts.
import assert from 'node:assert/strict';
import { runAs } from '../../lib/connection/become/become.ts';
import type { BecomeUser } from '../../lib/connection/become/become-user.ts';
import { NAMES } from '../../lib/connection/known-vars.ts';
import { Connections } from '../../lib/connection/registry.ts';
import { resolveHop } from '../../lib/connection/ssh/hop.ts';
import { sshRun } from '../../lib/connection/ssh/run-context.ts';
import { givenOptions, readSshVars } from '../../lib/connection/ssh/vars.ts';
import { opensshConnection } from '../../lib/connection/types/openssh.ts';
import { sshConnection } from '../../lib/connection/types/ssh.ts';
import { type Connection, type InventoryHost, loadInventory, VarReader } from '../../lib/index.ts';
import { becomeUser } from '../../lib/run/prepare/become.ts';
import { capture } from '../../lib/testing/contract.ts';
import { inputError, PlayError } from '../../lib/util/errors.ts';
import { loginWord } from '../../lib/util/login-word.ts';
import { readAll } from '../../lib/util/mistakes.ts';
import { TEST_ACCOUNTS } from './scripts.ts';

export const DECLARATION = 'ts_play_disposable';

/** The environment that the cases have in the lab. */
const ENVIRONMENT =
  'export PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin LC_ALL=C.UTF-8; umask 022; cd /';

/** A host that the user has declared disposable. */
export interface Server {
  readonly name: string;
  readonly address: string;
  readonly port: number;
  /** Logs in as the inventory says. */
  logIn(): Promise<Connection>;
  /** A connection of that login whose commands run as root. */
  open(): Promise<Connection>;
}

export type Servers = readonly [Server, ...Server[]];

/** Contacts no host. @throws PlayError for each host that the tests must not or can't use */
export async function disposableServers(path: string, acceptsNewKeys = false): Promise<Servers> {
  const { hosts } = await loadInventory(path);
  const defaults = { hostKeyChecking: acceptsNewKeys ? ('accept-new' as const) : undefined };
  const connections = new Connections([sshConnection, opensshConnection], defaults);
  const [first, ...others] = await readAll([...hosts.values()].map((host) => serverOf(host, connections)));
  if (!first) throw inputError(`${path} has no hosts`, { next: 'add a server that you can reinstall' });
  return [first, ...others];
}

async function serverOf(host: InventoryHost, connections: Connections): Promise<Server> {
  const { name } = host;
  const vars = new VarReader(host);
  if (!vars.flag([DECLARATION]))
    throw vars.wrong(
      DECLARATION,
      'the host is not declared disposable, and the tests change its accounts, packages and firewall and delete its RabbitMQ data',
      `if you can reinstall this server, give it the variable ${DECLARATION}: true; otherwise remove it from the inventory`,
    );
  const refuse = (what: string, next: string) => inputError(what, { where: { host: name }, next });
  const type = vars.text(NAMES.connection) ?? 'ssh';
  if (![...sshConnection.names, ...opensshConnection.names].includes(type))
    throw refuse(`the tests need SSH, not the connection "${type}"`, 'remove ansible_connection');
  if (vars.nameOf(NAMES.password))
    throw refuse(
      'the server template turns password logins off',
      'log in with a key, and remove the password',
    );
  const ssh = readSshVars(vars);
  const wanted = { host: name, name: ssh.address ?? name, options: givenOptions(ssh, {}) };
  const { address, port, user, through } = (await resolveHop(wanted, sshRun({}))).target;
  if (through)
    throw refuse(`the tests' own accounts can't log in through ${through}`, 'run the tests in its network');
  if (TEST_ACCOUNTS.includes(user) || user.startsWith('zz'))
    throw refuse(`the tests remove the account ${user}`, 'log in as another user');

  const route = connections.route(host);
  const become = becomeUser(host, true, { options: {}, connections });
  if ((become?.user ?? user) !== 'root')
    throw refuse('the tests need root', 'remove ansible_become and ansible_become_user');
  const logIn = () => route.open(undefined);
  return { name, address, port, logIn, open: asRoot(logIn, become) };
}

/** All connections share one login, which is faster, and which outlasts a faulty change of sshd or the firewall. */
function asRoot(logIn: Server['logIn'], become: BecomeUser | undefined): Server['open'] {
  let shared: Connection | undefined;
  return async () => {
    shared ??= await logIn();
    const [connection, closing] = [shared, new AbortController()];
    return {
      async run(command, options = {}) {
        const signal = AbortSignal.any([closing.signal, options.signal ?? closing.signal]);
        const shell = `/bin/sh -c ${loginWord(`${ENVIRONMENT}; ${command}`)}`;
        return runAs(connection, become, shell, { ...options, signal }).catch((error: unknown) => {
          if (error instanceof PlayError && error.kind === 'unreachable') shared = undefined;
          throw error;
        });
      },
      close: async () => closing.abort(),
    };
  };
}

/** Runs shell code. @returns its stdout; throws if it fails */
export async function output(open: () => Promise<Connection>, script: string): Promise<string> {
  const connection = await open();
  try {
    const { code, stdout, stderr } = await capture(connection, `sh -c 'eval "$(cat)"'`, {
      stdin: [Buffer.from(script)],
    });
    assert.equal(code, 0, `exit code ${code}: ${stderr}${stdout}\n${script}`);
    return stdout.toString().trim();
  } finally {
    await connection.close();
  }
}
