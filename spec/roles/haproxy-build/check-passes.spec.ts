import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { promisify } from 'node:util';
import type { GateContext } from '../../../lib/index.ts';
import { passableCheck } from '../../../roles/haproxy-build/keeps-brokers.ts';
import { Sides } from '../domain/rolling/brokers/sides.ts';

describe("the gate for HAProxy's management check", () => {
  const server = createServer(({ headers, url }, response) => {
    const isKnown = headers.authorization === `Basic ${btoa('monitor:right')}`;
    if (url === '/') response.writeHead(301).end();
    else response.writeHead(isKnown ? (url?.endsWith('/port-listener/5672') ? 200 : 404) : 401).end();
  });
  let port = 0;
  before(async () => {
    await once(server.listen(0, '127.0.0.1'), 'listening');
    ({ port } = server.address() as AddressInfo);
  });
  after(() => server.close());

  /** The requests go to the server of this spec, at its address or at one where nothing listens. */
  async function reasons(vars: object, over: Partial<GateContext> = {}, address = '127.0.0.1') {
    const login = { haproxy_check_user: 'monitor', haproxy_check_password: 'right' };
    const { proxyGate } = new Sides(['a'], () => ({})).run(() => ({
      ...{ haproxy_check: 'management', haproxy_check_port: port, ...login },
      ...vars,
    }));
    const query: GateContext['query'] = async (hosts, fact) => {
      if (fact.name !== "answers to HAProxy's check") return proxyGate.query(hosts, fact);
      const script = fact.script.reveal().replaceAll('a.old', address);
      const { stdout } = await promisify(execFile)('sh', ['-c', script]);
      return new Map([['p', fact.parse({ code: 0, stdout: stdout.trim(), stderr: '' })]]);
    };
    return (await passableCheck.check({ ...proxyGate, query, ...over })).join();
  }

  it('refuses a closed port before the first change, unless the brokers are to open it', async () => {
    assert.match(
      await reasons({}, {}, '127.0.0.2'),
      /lose all brokers.*Connection refused.*haproxy_check_port/,
    );
    const opened = { rabbit_config_settings: { 'management.tcp.port': String(port) } };
    assert.equal(await reasons(opened, {}, '127.0.0.2'), '');
    assert.match(await reasons(opened, { moment: 'before' }, '127.0.0.2'), /Connection refused/);
  });

  it('refuses a wrong login or path when the brokers have had their turn', async () => {
    const wrong = { haproxy_check_password: 'wrong' };
    assert.match(
      await reasons(wrong, { moment: 'before' }),
      /401 Unauthorized\): correct haproxy_check_user/,
    );
    assert.match(await reasons({ haproxy_check_uri: '/x' }, { moment: 'before' }), /404/);
    assert.deepEqual(
      [await reasons(wrong), await reasons(wrong, { moment: 'before', check: true })],
      ['', ''],
    );
    assert.equal(await reasons({}, { moment: 'before' }), '');
  });

  it('accepts the redirect of the start page', async () => {
    assert.equal(await reasons({ haproxy_check_uri: '/' }, { moment: 'before' }), '');
  });

  it('holds while no broker serves the proxy anyway', async () => {
    assert.equal(await reasons({ haproxy_backend_port: 5680 }, {}, '127.0.0.2'), '');
  });
});
