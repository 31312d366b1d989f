import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { uploadedPath } from '../../../lib/model/task.ts';
import { packageFiles, packageOf } from '../../../lib/tasks/packages/package-files.ts';
import { sha256Of } from '../../../lib/util/sha256.ts';
import { emptyFolder } from '../../support/local-contract.ts';

const sha256 = 'a'.repeat(64);
const url = 'https://example.com/rabbitmq-server_4.1.2-1_all.deb';

describe('packages from files', () => {
  it('are identified by the name of the file', () => {
    const of = (name: string) => Object.values(packageOf({ url: `https://example.com/x/${name}`, sha256 }));
    assert.deepEqual(of('rabbitmq-server_4.1.2-1_all.deb'), ['rabbitmq-server', '4.1.2-1', 'deb']);
    assert.deepEqual(of('erlang-base_1%3a25.2.3+dfsg-1_amd64.deb'), ['erlang-base', '25.2.3+dfsg-1', 'deb']);
    assert.deepEqual(of('rabbitmq-server-4.1.2-1.el8.noarch.rpm'), ['rabbitmq-server', '4.1.2-1.el8', 'rpm']);
    assert.throws(() => of('latest.deb'), /latest\.deb has no package and version: rename it/);
    assert.throws(() => packageOf({ sha256 }), /either path or url/);
  });

  it('differ only if another version is installed', () => {
    const changes = (version: string) =>
      packageFiles({ files: [{ url, sha256 }] }).assess(
        { code: 0, stdout: `manager|apt\nrabbitmq-server|all|installed|ok|${version}|dpkg|hold`, stderr: '' },
        [],
      ).changes;
    assert.deepEqual(changes('4.1.2-1'), []);
    assert.deepEqual(changes('4.1.1-1'), [
      { what: 'package rabbitmq-server', from: '4.1.1-1', to: '4.1.2-1' },
    ]);
  });

  it('are refused with a wrong checksum, and with another package manager', () => {
    const path = import.meta.filename;
    assert.throws(() => packageFiles({ files: [{ path, sha256 }] }), /no package and version/);
    const rpm = { url: 'https://example.com/curl-8-1.x86_64.rpm', sha256 };
    const { apply } = packageFiles({ files: [rpm] }).assess(
      { code: 0, stdout: 'manager|apt', stderr: '' },
      [],
    );
    assert.throws(() => apply(), /apt can't install curl from a \.rpm file/);
  });

  describe('on the controller', () => {
    const root = emptyFolder();

    it('are one upload, and are verified before the installation', () => {
      const files = ['first', 'x'.repeat(513), 'last'].map((text, i) => {
        const path = `${root}/p${i}-1-1.noarch.rpm`;
        writeFileSync(path, text);
        return { path, sha256: sha256Of(text).toUpperCase() };
      });
      const { apply } = packageFiles({ files }).assess({ code: 0, stdout: 'manager|dnf', stderr: '' }, []);
      const { script, uploads: [upload, ...others] = [] } = apply();
      assert.ok(upload?.made && others.length === 0);
      const dnf = 'dnf() { for each; do [ ! -f "$each" ] || wc -c <"$each"; done; }';
      const install = () => {
        writeFileSync(`${root}/upload`, Buffer.concat([...(upload.made?.chunks() ?? [])]));
        const code = script.withPath(uploadedPath(upload), `${root}/upload`).reveal();
        const { status, stdout } = spawnSync('sh', ['-euc', `${dnf}\n${code}`], { encoding: 'utf8' });
        return [status, stdout];
      };
      assert.deepEqual(install(), [0, '5\n513\n4\n']);
      writeFileSync(`${root}/p2-1-1.noarch.rpm`, 'lost');
      assert.deepEqual(install(), [1, '']);
    });
  });
});
