import assert from 'node:assert/strict';
import { packageFiles, packageOf } from '../../../lib/tasks/packages/package-files.ts';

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
});
