import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { HostView, PlayError, Secret } from '../../lib/index.ts';
import { failedError } from '../domain/errors.ts';
import { virtualAddresses } from '../domain/keepalived/instances.ts';
import { haproxySettings } from '../domain/settings/haproxy.ts';
import { joinSettings } from '../domain/settings/rabbitmq/join.ts';
import type { RunParams } from './params.ts';

/** Where the clients connect to, and their login. */
export interface Front {
  readonly vip: string;
  readonly port: number;
  readonly user: string;
  readonly password: Secret;
}

const defaults = haproxySettings.vars.properties;

/** Uses the parameters first, then the variables of proxies and brokers. @throws PlayError `failed` */
export function frontOf(
  params: Pick<RunParams, 'vip' | 'port' | 'user' | 'password'>,
  brokers: readonly HostView[],
  proxies: readonly HostView[],
): Front {
  const [proxy] = proxies;
  const [broker] = brokers;
  const address = params.vip ?? virtualAddresses(proxies)[0];
  const given = params.password ?? broker?.setting(joinSettings, 'rabbit_admin_password');
  if (address === undefined) throw missing('the address that clients connect to', 'vip');
  if (given === undefined) throw missing("the clients' password", 'password');
  return {
    vip: address,
    port:
      params.port ??
      proxy?.setting(haproxySettings, 'haproxy_front_port') ??
      defaults.haproxy_front_port.default,
    user: params.user ?? broker?.setting(joinSettings, 'rabbit_admin_user') ?? 'admin',
    password: given,
  };
}

function missing(what: string, parameter: string): PlayError {
  return failedError(`${what} is not set`, {
    next: `-e ${parameter}=…`,
  });
}

/** The name of the lab when all hosts are in the same one, else undefined. */
export function labOf(hosts: readonly Pick<HostView, 'inventoryVars'>[]): string | undefined {
  const names = hosts.map(({ inventoryVars }) =>
    inventoryVars.ansible_connection === 'lab' ? String(inventoryVars.lab_name ?? 'lab') : undefined,
  );
  return new Set(names).size === 1 ? names[0] : undefined;
}

const root = findRoot(dirname(fileURLToPath(import.meta.url)));

/** The command-line program, and the program of the clients. */
export const PROGRAM = join(root, 'lib', 'bin.mjs');
export const CLIENT = join(root, 'dist', 'bundle', 'prove-client.js');

/** The path of a shipped playbook. */
export function shippedPlaybook(name: string): string {
  return join(root, 'playbooks', name);
}

/** The prefix for a command that must run in the network of the lab. Empty without a lab. */
export function entering(lab: string | undefined): readonly string[] {
  return lab === undefined ? [] : [process.execPath, PROGRAM, 'lab', 'enter', '--name', lab, '--'];
}

/** Searches upwards, because the depth differs between a checkout, a package and the specs. */
function findRoot(folder: string): string {
  return existsSync(join(folder, 'package.json')) ? folder : findRoot(dirname(folder));
}
