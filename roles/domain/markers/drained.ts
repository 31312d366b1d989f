// drain.ts takes out the same components as a restart, but under marks of its own. So no other run returns them to service.
import { defineFact, type HostView, lines, type StepContext, sh } from '../../../lib/index.ts';
import { type Component, markOf } from './out-of-service.ts';

/** The id of the mark on a drained host, and the prefix for the marks of its components. It includes the version of this format. */
export const DRAINED = 'drained.1';

/** The id of the mark on a host whose broker drain.ts has stopped. */
export const STOPPED_BY_DRAIN = `${DRAINED}-broker`;

/** True on a host that drain.ts has taken out of service. */
export const isDrained = sh`[ -e ${markOf({ id: DRAINED })} ]`;

const askDrained = defineFact<boolean>({
  name: 'whether the host is drained',
  script: sh`if ${isDrained}; then echo drained; fi`,
  parse: ({ stdout }) => stdout.trim() === 'drained',
});

/** Whether each host is drained, by name. Hosts that don't answer are missing. */
export function drainStates(
  { query }: Pick<StepContext<unknown>, 'query'>,
  hosts: readonly Pick<HostView, 'name'>[],
): Promise<ReadonlyMap<string, boolean>> {
  return query(hosts, askDrained);
}

/** The same component for drain.ts. It takes over the mark that an interrupted restart may have left. */
export function lasting(component: Component): Component {
  return {
    ...component,
    id: `${DRAINED}-${component.id}`,
    persist: lines(component.persist, sh`rm -f ${markOf(component)}`),
  };
}
