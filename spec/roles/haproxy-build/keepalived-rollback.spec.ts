import assert from 'node:assert/strict';
import type { NoVars, StepContext } from '../../../lib/index.ts';
import { BACKEND } from '../../../roles/domain/haproxy/names.ts';
import { requireSafeRollback } from '../../../roles/haproxy-build/change.ts';
import { knownHost } from '../../known-host.ts';
import { context } from '../domain/rabbitmq/nodes.ts';

const [OLD, NEW] = ['192.0.2.200', '192.0.2.201'];
const HAPROXY = `# Written by ts-play\nlisten ${BACKEND}\n bind ${OLD}:5673\nfrontend health\n bind *:8101`;
const KEEPALIVED = `vrrp_instance a {\n virtual_router_id 51\n virtual_ipaddress {\n ${OLD}/24\n }\n}`;

function change(vars: object, state = ''): Promise<void> {
  const host = knownHost('p', { vars: { keepalived_vips: [OLD], haproxy_health_port: 8101, ...vars } });
  const query: StepContext<NoVars>['query'] = async (_, { name, parse }) =>
    new Map([
      ['p', parse({ code: 0, stderr: '', stdout: name.endsWith('HAProxy') ? HAPROXY : state + KEEPALIVED })],
    ]);
  return requireSafeRollback(context([{ ...host, vars: {} }], {}, { query }).context);
}

describe('a change of HAProxy before a possible rollback of Keepalived', () => {
  it('cannot replace the virtual IP in one run', () =>
    assert.rejects(change({ keepalived_vips: [NEW], haproxy_front_addresses: [NEW] }), {
      next: /\["192.0.2.201","192.0.2.200"\]/,
    }));

  it('can bind the old and the new virtual IP', () =>
    assert.doesNotReject(change({ keepalived_vips: [NEW], haproxy_front_addresses: [NEW, OLD] })));

  it('can move the health port', () => assert.doesNotReject(change({ haproxy_health_port: 8102 })));

  it('cannot move the health port after an interruption', () =>
    assert.rejects(change({ haproxy_health_port: 8102 }, 'unfinished=yes\n'), {
      next: /haproxy_health_port=8101/,
    }));

  it('can keep the health port after an interruption', () =>
    assert.doesNotReject(change({}, 'unfinished=yes\n')));
});
