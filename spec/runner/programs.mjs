// @ts-check
import { needsHosts, root, specName } from './files.mjs';
import { getAcl } from './get-acl.mjs';
import { getAnsible } from './get-ansible.mjs';
import { getChromium } from './get-chromium.mjs';
import { getErlang } from './get-erlang.mjs';
import { getPostgres } from './get-postgres.mjs';
import { getPrometheus } from './get-prometheus.mjs';
import { getShellcheck } from './get-shellcheck.mjs';
import { getShells } from './get-shells.mjs';
import { getSshd } from './get-sshd.mjs';
import { getSudo } from './get-sudo.mjs';

/**
 * Provides the programs that the specs need and that this machine may lack.
 * @param {readonly string[]} files
 */
export function getPrograms(files) {
  const names = files.map(specName);
  if (names.includes('browser')) getChromium(root);
  if (names.includes('alerts') || names.includes('fronts')) getPrometheus(root);
  // Labs install system packages anyway. The specs without hosts are skipped instead, which only CI forbids.
  if (names.includes('task-types') || process.env['CI']) getAnsible();
  if (files.some((file) => /\/extras\/postgres\/|\/compat\/postgres/.test(file))) getPostgres();
  if (files.every(needsHosts)) return;
  for (const get of [getSshd, getSudo, getShells, getShellcheck, getErlang, getAcl]) get(root);
}
