import assert from 'node:assert/strict';
import type { FileOrigin, GateContext } from '../../../lib/index.ts';
import { ownFiles } from '../../../roles/keepalived-build/own-files.ts';
import { AUTH, CONFIG } from '../../../roles/keepalived-build/paths.ts';
import { keepalivedHosts } from '../proxy-scene.ts';
import { first } from '../scene.ts';

/** The reasons for a host with this auth.conf, which ts-play does not remember. */
async function reasons(text: string, config: FileOrigin['origin'] = 'ours') {
  const host = first(keepalivedHosts({}));
  const next = [host];
  const origin: FileOrigin = { origin: 'foreign', text };
  const origins = new Map<string, FileOrigin>([
    [AUTH, origin],
    [CONFIG, { origin: config }],
  ]);
  const query = async (_: unknown, { name }: { name: string }) =>
    new Map(name === 'origin of files' ? [[host.name, origins]] : []);
  return ownFiles.check({ next, query, playHosts: next, group: () => next } as unknown as GateContext);
}

describe('the auth.conf of Keepalived', () => {
  const released = (password: string) =>
    `authentication {\n    auth_type PASS\n    auth_pass ${password}\n}\n`;

  it('is ours as the first release wrote it, also if the password is about to change', async () => {
    for (const password of ['s3cretpw', 'former']) assert.deepEqual(await reasons(released(password)), []);
  });

  it('is rejected if somebody has added a line', async () => {
    for (const text of [`# note\n${released('x')}`, `${released('x')}# note\n`])
      assert.equal((await reasons(text)).length, 1);
  });

  it('is refused in that form next to the keepalived.conf of somebody else', async () => {
    assert.match((await reasons(released('theirs'), 'foreign')).join(), /auth\.conf on a was not written/);
  });

  it('is refused if somebody else wrote it, without its passwords', async () => {
    const [reason = '', ...others] = await reasons(
      'authentication {\n  auth_type AH\n  auth_pass theirs\n}\n',
    );
    assert.deepEqual(others, []);
    assert.match(reason, /^\/etc\/keepalived\/auth\.conf on a was not written by ts-play/);
    assert.ok(!reason.includes('theirs') && !reason.includes('s3cretpw'), reason);
  });
});
