import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { stringify } from 'yaml';
import { VIP } from '../support/cluster.ts';
import { setInventory } from '../support/init-cluster.ts';
import { command, type Ended, LAB, type Options, tsPlay } from '../support/lab.ts';

/** Runs a program of this machine in the lab's network. */
export const inLab = (argv: readonly string[], options?: Options): Promise<Ended> =>
  tsPlay(['lab', 'enter', '--name', LAB, '--', ...argv], options);

/** Adds these variables and TLS at the proxies to the inventory. @returns their certificate, which is valid for 20 days */
export async function setWithTls(folder: string, vars: object): Promise<string> {
  const [ca = '', key = '', pem = ''] = ['ca.pem', 'key.pem', 'front.pem'].map((name) => join(folder, name));
  const request = `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 20 -subj /CN=${VIP} -addext subjectAltName=IP:${VIP}`;
  const { code, stderr } = await command(['openssl', ...request.split(' '), '-out', ca, '-keyout', key]);
  assert.equal(code, 0, stderr);
  writeFileSync(pem, readFileSync(ca, 'utf8') + readFileSync(key, 'utf8'));
  await setInventory(stringify({ haproxy_tls_port: 5671, haproxy_tls_pem_file: pem, ...vars }));
  return ca;
}
