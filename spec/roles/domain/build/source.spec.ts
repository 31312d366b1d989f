import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { requireSource, sourceOf, validateSource } from '../../../../roles/domain/build/source.ts';
import { HAPROXY } from '../../../../roles/haproxy-build/upstream.ts';
import { KEEPALIVED } from '../../../../roles/keepalived-build/recipe.ts';

const validate = (text: string, sha256: string, context = {}) =>
  validateSource({ name: 'x', source: sourceOf(text), sha256 }, context);

describe('a source @ci', () => {
  let folder = '';
  before(() => {
    folder = mkdtempSync(join(tmpdir(), 'ts-play-source-'));
  });
  after(() => rmSync(folder, { recursive: true }));

  it('is a path on the controller or a URL', () => {
    assert.deepEqual(sourceOf('/srv/x.tar.gz'), { path: '/srv/x.tar.gz' });
    assert.deepEqual(sourceOf('https://192.0.2.1/x.tar.gz'), { url: 'https://192.0.2.1/x.tar.gz' });
  });

  it('is upstream’s archive of the version, unless the variables name another', () => {
    const sum = 'a'.repeat(64);
    for (const [upstream, version, url] of [
      [HAPROXY, '2.6.12', 'https://www.haproxy.org/download/2.6/src/haproxy-2.6.12.tar.gz'],
      [HAPROXY, '2.7-dev8', 'https://www.haproxy.org/download/2.7/src/devel/haproxy-2.7-dev8.tar.gz'],
      [KEEPALIVED, '2.2.7', 'https://www.keepalived.org/software/keepalived-2.2.7.tar.gz'],
    ] as const)
      assert.deepEqual(requireSource(upstream, version, undefined, sum), {
        source: { url, isUpstream: true },
        sha256: sum,
      });
    assert.deepEqual(requireSource(HAPROXY, '2.6.12', '/x.tar'), {
      source: { path: '/x.tar' },
      sha256: HAPROXY.sums['2.6.12'],
    });
  });

  it('is refused with both sums when its sha256 is wrong', () => {
    const path = join(folder, 'x.tar');
    writeFileSync(path, 'one');
    const right = createHash('sha256').update('one').digest('hex');
    validate(path, right);
    const wrong = 'f'.repeat(64);
    assert.throws(
      () => validate(path, wrong),
      (error: Error) => error.message.includes(right) && error.message.includes(wrong),
    );
  });

  it('is hashed again after a change', () => {
    const path = join(folder, 'y.tar');
    const hash = (text: string) => createHash('sha256').update(text).digest('hex');
    writeFileSync(path, 'one');
    validate(path, hash('one'));
    writeFileSync(path, 'longer');
    assert.throws(() => validate(path, hash('one')), /its sha256 is/);
  });

  it('is refused with the name of its variable when the file is missing', () => {
    assert.throws(
      () => validate(join(folder, 'none'), 'a'.repeat(64)),
      /x_source names a file that the controller can't read/,
    );
  });

  it('may be missing when only the design is checked', () => {
    const context = { designOnly: true };
    validate(join(folder, 'none'), 'a'.repeat(64), context);
    assert.throws(() => validate('ftp://192.0.2.1/x', 'a'.repeat(64), context), /neither a path/);
  });

  it('is refused when its URL is invalid or contains a login', () => {
    assert.throws(() => validate('ftp://192.0.2.1/x', 'a'.repeat(64)), /neither a path nor/);
    assert.throws(() => validate('https://me:pw@192.0.2.1/x', 'a'.repeat(64)), /must not contain a login/);
    validate('https://192.0.2.1/x', 'a'.repeat(64));
  });
});
