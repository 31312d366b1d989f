import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { join } from 'node:path';
import { expandPath, expandTokens } from '../../../../lib/connection/ssh/config/paths.ts';

describe('paths in ssh_config @ci', () => {
  const tokens = { name: 'web1', address: 'web1', port: 2222, user: 'deploy' };

  it('have the values of OpenSSH’s tokens', () => {
    const text = '%% %C %d %h %i %k %L %l %n %p %r %u';
    const folder = mkdtempSync(join(tmpdir(), 'ts-play-tokens-'));
    const [config, printed] = [join(folder, 'config'), join(folder, 'printed')];
    // ssh evaluates the tokens of this command even if it does not connect.
    writeFileSync(config, `Match exec "echo '${text}' >${printed}"\n`);
    execFileSync('ssh', ['-G', '-F', config, '-p', '2222', '-l', 'deploy', 'web1'], { stdio: 'ignore' });
    const expected = readFileSync(printed, 'utf8').trimEnd();
    rmSync(folder, { recursive: true });
    assert.equal(expandTokens(text, tokens), expected);
  });

  it('have the alias of the host key, and no jump host', () => {
    assert.equal(expandTokens('%k/%j', { ...tokens, hostKeyAlias: 'cluster' }), 'cluster/');
  });

  it('can begin in the home folder, and contain variables of the environment', () => {
    const key = `~/\${TS_PLAY_SPEC}`;
    process.env['TS_PLAY_SPEC'] = 'keys';
    assert.equal(expandPath(`${key}/%n`, tokens), join(homedir(), 'keys/web1'));
    delete process.env['TS_PLAY_SPEC'];
    assert.throws(() => expandPath(key, tokens), /the environment variable TS_PLAY_SPEC\w* is not set/);
  });

  it('are refused with an unknown token', () => {
    assert.throws(() => expandTokens('/keys/%z', tokens), /^Error: the token %z is unknown: \/keys\/%z$/);
    assert.throws(() => expandTokens('/keys/%', tokens), /the token % is unknown/);
  });
});
