import { defineFact, nameOfStep, type Step, sh, step } from '../../lib/index.ts';
import { CONFIG } from '../domain/haproxy/paths.ts';
import type { HaproxyVars } from '../domain/settings/haproxy.ts';

const hasHaproxy = defineFact<boolean>({
  name: 'whether HAProxy is installed',
  script: sh`if [ -e ${CONFIG} ]; then echo yes; fi`,
  parse: ({ stdout }) => stdout.trim() === 'yes',
});

/** The same step, but only for hosts that have HAProxy. */
export function onExisting(original: Step<HaproxyVars>): Step<HaproxyVars> {
  return step(nameOfStep(original) ?? 'update', async (context) => {
    const installed = await context.query(context.hosts, hasHaproxy);
    const hosts = context.hosts.filter(({ name }) => installed.get(name));
    if (hosts.length === 0) return;
    const layout = await original({ ...context, hosts });
    return (host) => (installed.get(host.name) ? layout(host) : []);
  });
}
