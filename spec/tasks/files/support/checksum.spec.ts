import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { localFile, sha256Of, validateSha256 } from '../../../../lib/tasks/files/support/checksum.ts';
import { fingerprint } from '../../../../lib/tasks/support/fingerprint.ts';
import { secret } from '../../../../lib/util/secrets/secret.ts';

describe('checksum', () => {
  it('hashes a large file, and hashes it again after a change', () => {
    const folder = mkdtempSync(join(tmpdir(), 'ts-play-checksum-'));
    try {
      const path = join(folder, 'f');
      writeFileSync(path, 'x'.repeat(3_000_000));
      assert.deepEqual(localFile(path), { path, size: 3_000_000, sha256: sha256Of('x'.repeat(3_000_000)) });
      writeFileSync(path, 'other');
      assert.equal(localFile(path).sha256, sha256Of('other'));
    } finally {
      rmSync(folder, { recursive: true });
    }
  });

  it("names a file that can't be read", () => {
    assert.throws(
      () => localFile('/nowhere/at-all'),
      /can't read \/nowhere\/at-all on the controller: ENOENT/,
    );
    assert.throws(() => localFile('/'), /can't read \/ on the controller/);
    assert.throws(() => validateSha256('abc'), /64 hexadecimal digits/);
  });

  it('makes fingerprints of secrets that differ from their checksums', () => {
    assert.equal(fingerprint(secret('a')), fingerprint('a'));
    assert.notEqual(fingerprint('a', 'b'), fingerprint('ab', ''));
    assert.ok(!sha256Of('a').startsWith(fingerprint('a')));
  });
});
