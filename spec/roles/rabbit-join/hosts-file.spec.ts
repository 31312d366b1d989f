import assert from 'node:assert/strict';
import { askHostsFile, cloudInitWarnings } from '../../../roles/domain/host-names/hosts-file.ts';

const TEMPLATE = '/etc/cloud/templates/hosts.debian.tmpl';
const MANAGED = `192.0.2.1 a\n# 'manage_etc_hosts' is on\n# edit ${TEMPLATE}\n`;

function warningFor(stdout: string): string {
  const file = askHostsFile.parse({ code: 0, stdout, stderr: '' });
  return cloudInitWarnings(new Map([['a', file]]), [{ address: '192.0.2.1', hostname: 'a' }]).join();
}

describe('the warning about cloud-init', () => {
  it('names the missing lines and the template', () =>
    assert.ok(warningFor(MANAGED).includes(`"192.0.2.1 a" to ${TEMPLATE}`)));
  it('is absent if the template has the lines', () =>
    assert.equal(warningFor(`${MANAGED}${TEMPLATE}:192.0.2.1 a`), ''));
  it('is absent if cloud-init does not manage the file', () =>
    assert.equal(warningFor(`${TEMPLATE}:::1 localhost`), ''));
});
