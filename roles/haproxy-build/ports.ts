import { type Gate, inputError, type RoleHost, type ValidateContext } from '../../lib/index.ts';
import { frontsIn, frontsOf, servicesOf } from '../domain/haproxy/fronts.ts';
import { brokerMissing } from '../domain/rabbitmq/install/installed.ts';
import { brokerListeners, proxyListeners, validateListenerTable } from '../domain/routes/listener-table.ts';
import { askListeners, wantedListeners } from '../domain/routes/listeners.ts';
import { backendsOf, type HaproxyVars, managesHaproxy } from '../domain/settings/haproxy.ts';

/** Throws when two listeners would use the same port. */
export function validatePorts(host: RoleHost<HaproxyVars>, context: Pick<ValidateContext, 'group'>): void {
  const { name, vars } = host;
  if (vars.haproxy_front_addresses.length > 0 && vars.haproxy_front_bind !== '*') {
    throw inputError('haproxy_front_bind and haproxy_front_addresses are both set: use only one of them');
  }
  const served = servicesOf(frontsIn(vars)).map((service) => `rabbitmq_${service}`);
  const isBroker = context.group(vars.haproxy_backend_group).some((each) => each.name === name);
  validateListenerTable([
    ...proxyListeners(name, vars),
    ...(isBroker ? brokerListeners(host, context, served) : []),
  ]);
}

const AMQP_PORT = 5672;

/** Without `rabbit_config_listeners`, only the broker knows whether it leaves its port free on the virtual IPs. */
export const freeAmqpPort: Gate = {
  name: 'HAProxy and the broker on its host use different ports or addresses',
  at: ['preflight'],
  async check(context) {
    const sharing = context.next.filter(
      (host) =>
        managesHaproxy(host) &&
        frontsOf(host).some(({ port }) => port === AMQP_PORT) &&
        backendsOf(host, context).some(({ name }) => name === host.name) &&
        !wantedListeners(host).arePortsSet,
    );
    if (sharing.length === 0) return [];
    const [running, missing] = await Promise.all([
      context.query(sharing, askListeners),
      context.query(sharing, brokerMissing),
    ]);
    return sharing.flatMap(({ name, address }) => {
      const now = running.get(name);
      return (missing.get(name) && !now) || (now?.ports.includes(AMQP_PORT) && !now.hasAddress)
        ? `the broker on ${name} uses port ${AMQP_PORT} on all addresses, so HAProxy can't: choose another port for HAProxy, or set rabbit_config_listeners: ['${address}:${AMQP_PORT}'] for that host`
        : [];
    });
  },
};
