import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { secret, type Vars } from '../../../lib/index.ts';
import { CHECK_USER, checkPassword } from '../../../roles/domain/haproxy/check-user.ts';
import { proxyCheckNotes } from '../../../roles/rabbit-status/proxy-checks.ts';
import { brokers, known } from '../haproxy-build/hosts.ts';

const CURRENT = { haproxy_check: 'member' };

/** @param stats the password from which that of the brokers' user was derived */
function notes(vars: Vars, stats?: string, playHosts = brokers): string {
  const proxies = [known('p', '192.0.2.1', ['proxies'], { haproxy_stats_password: 'current', ...vars })];
  const users = (stats === undefined ? [] : [stats]).map((each) => {
    const digest = createHash('sha256').update(`salt${checkPassword(secret(each)).reveal()}`);
    const hash = Buffer.concat([Buffer.from('salt'), digest.digest()]).toString('base64');
    return { name: CHECK_USER, tags: ['management'], hash, algorithm: 'rabbit_password_hashing_sha256' };
  });
  const group = (name: string) => (name === 'proxies' ? proxies : playHosts);
  return proxyCheckNotes({ group, playHosts }, proxies, { users }).join('\n');
}

describe("the notes of status.ts about the proxies' checks", () => {
  it('advise the member check', () => {
    assert.match(notes({ haproxy_check: 'amqp' }), /^.*haproxy_check: member.*$/);
  });

  it('say that the user of the check is missing or has another password', () => {
    for (const stats of [undefined, 'former'])
      assert.match(notes(CURRENT, stats), /^.*user ts-play-haproxy.*$/);
  });

  it('are absent for a new project, a single broker and an HAProxy of others', () => {
    const all = [
      notes(CURRENT, 'current'),
      notes({}, '', brokers.slice(1)),
      notes({ haproxy_install: 'keep' }),
    ];
    assert.deepEqual(all, ['', '', '']);
  });
});
