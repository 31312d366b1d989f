import type { HostView, StepContext, Task } from '../../lib/index.ts';
import { hasResource } from '../domain/resources.ts';
import { proxyPorts } from '../domain/routes/client-ports.ts';
import { managesHaproxy } from '../domain/settings/haproxy.ts';
import { configSettings } from '../domain/settings/rabbitmq/config.ts';
import { amqpListening, portOf } from '../domain/settings/rabbitmq/listeners.ts';
import { TLS } from './paths.ts';

/** The same tasks. The task that installs a broker's first certificate warns if the proxies offer no TLS. */
export function warningOfPlainProxies(
  host: HostView,
  { group }: Pick<StepContext<unknown>, 'group'>,
  tasks: readonly Task[],
): readonly Task[] {
  const ports = amqpListening(host).ssl.flatMap(portOf);
  const isPlain = (proxy: HostView) =>
    managesHaproxy(proxy) &&
    !proxyPorts(proxy, [host]).some(({ protocol, tls }) => protocol === 'amqp' && tls);
  if (ports.length === 0 || !group(host.setting(configSettings, 'rabbit_config_proxy_group')).some(isPlain))
    return tasks;
  const warning = `the brokers get TLS, but connections through the virtual IP stay unencrypted: set haproxy_tls_port to terminate TLS at the proxies, or haproxy_backend_port: ${ports[0]} to pass it through`;
  return tasks.map((task) => {
    if (!hasResource(task, `file ${TLS}/certificate.pem`)) return task;
    return {
      ...task,
      assess(...args) {
        const assessment = task.assess(...args);
        const isNew = assessment.changes.some(({ from }) => from === 'absent');
        return isNew ? { ...assessment, warnings: [...(assessment.warnings ?? []), warning] } : assessment;
      },
    };
  });
}
