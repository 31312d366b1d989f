import { on } from '../support/lab.ts';
import { generatedTests } from './rolling-generated.ts';
import { proxyTests } from './rolling-proxies.ts';
import { wayBackTests } from './rolling-way-back.ts';
import { copyProgram, IS_NEWEST } from './setup.ts';
import { sideBySide } from './side-by-side.ts';

const PROXIES = `DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends haproxy caddy
systemctl stop haproxy caddy`;

describe(`rolling releases behind proxies, and of generated files, with ${IS_NEWEST ? 'the newest' : "Debian's"} Compose @full`, function () {
  this.timeout('15m');
  const test = sideBySide((hosts) =>
    Promise.all([
      copyProgram('traefik', hosts, '/usr/local/bin/'),
      ...hosts.map((host) => on(host, PROXIES)),
    ]),
  );
  wayBackTests(test);
  proxyTests(test);
  generatedTests(test);
});
