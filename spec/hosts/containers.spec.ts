import assert from 'node:assert/strict';
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { hostCommand } from '../../lib/extras/lab/inside.ts';
import { connectionContract, streamingContract } from '../connection/contract.ts';
import { host, openConnection } from '../connection/host.ts';
import { until } from '../support/polling.ts';
import { CONTAINER_PACKAGES, LAB, lab, on, tsPlay } from './support/lab.ts';

const HOST = 'hadoop001';

/** Containers on a host of the lab, each with the root folder of the host. Their programs run inside the host too. */
const CONTAINERS = {
  machinectl: {
    program: 'systemd-run',
    start: `systemd-run --quiet --unit=web1 \
systemd-nspawn --quiet --private-network --volatile=overlay -D /srv/web1 -b --machine web1`,
  },
  podman: {
    program: 'podman',
    // The disk of the host is an overlay, which can't contain another one.
    start: `mkdir -p /etc/containers
cat >/etc/containers/storage.conf <<'END'
[storage]
driver = "vfs"
runroot = "/run/containers/storage"
graphroot = "/var/lib/containers/storage"
END
limits="--ulimit nofile=1000:1000 --ulimit nproc=1000:1000"
podman --runtime runc run --detach --pids-limit -1 --name web1 --network none $limits --rootfs /srv/web1 sleep 900`,
  },
};

describe('containers on real hosts @full', function () {
  this.timeout('5m');

  const folder = mkdtempSync(join(tmpdir(), 'ts-play-containers-'));
  const path = process.env['PATH'];
  before(async () => {
    const up = ['lab', 'up', '--name', LAB, '--hosts', '1', '--packages', CONTAINER_PACKAGES];
    const { code, stderr } = await tsPlay(up);
    assert.equal(code, 0, stderr);
    await on(HOST, 'mkdir /srv/web1 && mount --bind / /srv/web1');
    for (const { program } of Object.values(CONTAINERS)) {
      const words = await hostCommand(LAB, HOST, [program]);
      writeFileSync(join(folder, program), `#!/bin/sh\nexec nsenter ${words.join(' ')} "$@"\n`);
      chmodSync(join(folder, program), 0o755);
    }
    process.env['PATH'] = `${folder}:${path}`;
  });
  after(async () => {
    process.env['PATH'] = path;
    rmSync(folder, { recursive: true });
    await lab('down');
  });

  for (const [type, { start }] of Object.entries(CONTAINERS)) {
    describe(`with ${type}`, () => {
      const open = () => openConnection(host({ ansible_connection: type }));
      before(async () => {
        await on(HOST, start);
        await until(
          () =>
            open().then(
              (connection) => connection.close().then(() => ''),
              (error: unknown) => String(error),
            ),
          (error) => error === '',
          60,
        );
      });
      connectionContract(open);
      streamingContract(open);
    });
  }
});
