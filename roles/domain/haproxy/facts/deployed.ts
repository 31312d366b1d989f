import { defineFact, type Reply, sh } from '../../../../lib/index.ts';
import { fieldsOf } from '../../fields.ts';
import { memoize } from '../../memoize.ts';
import { type Front, POSSIBLE_FRONTS } from '../fronts.ts';
import { BACKEND, backendOf } from '../names.ts';
import { bindsIn, boundPorts, sectionLines, serversIn } from '../parse.ts';
import { CONFIG, LOADED, PID_FILE } from '../paths.ts';
import { type Section, sectionsIn } from './sections.ts';

/** A port of a broker that HAProxy connects to. */
export interface Destination {
  readonly server: string;
  readonly port: number;
}

/** The configuration that a managed HAProxy runs with, or would start with. */
export interface DeployedHaproxy {
  readonly isRunning: boolean;
  readonly fronts: readonly Front[];
  /** The bind addresses for clients. */
  readonly addresses: readonly string[];
  /** The bind addresses of the statistics page and of the metrics. */
  readonly monitor: Readonly<Record<'stats' | 'metrics', readonly string[]>>;
  /** The health port, then the ports of `haproxy_extra_config`. */
  readonly healthPorts: readonly number[];
  readonly destinations: readonly Destination[];
  readonly sections: readonly Section[];
}

/** Several gates and steps read the same reply. */
const parsed = memoize(({ stdout }: Reply) => parse(stdout));

/** Undefined unless ts-play has configured HAProxy on the host. */
export const askDeployedHaproxy = defineFact<DeployedHaproxy | undefined>({
  name: 'deployed configuration of HAProxy',
  script: sh`f=${CONFIG}
if [ -e ${PID_FILE} ]; then
  echo running=yes
  if [ "$f" -nt ${PID_FILE} ] && [ ${LOADED} -nt ${PID_FILE} ]; then f=${LOADED}; fi
fi
grep -sE '^(# (Written by ts-play|From haproxy_extra_config)|listen |frontend |[[:space:]]*(bind|server)[[:space:]])' "$f" || :`,
  parse: (reply) => (/^# Written by ts-play/m.test(reply.stdout) ? parsed(reply) : undefined),
});

function parse(output: string): DeployedHaproxy {
  const [own = '', extra = ''] = output.split('\n# From haproxy_extra_config.');
  const section = (name: string) => sectionLines(own, `listen ${name}`);
  const addressesOf = (title: string) => bindsIn(sectionLines(own, title)).map(({ address }) => address);
  return {
    isRunning: fieldsOf(own).has('running'),
    fronts: POSSIBLE_FRONTS.flatMap((front) => {
      const binds = bindsIn(section(front.protocol === 'amqp' ? BACKEND : backendOf(front.protocol)));
      const port = binds.find(({ isTls }) => isTls === front.tls)?.port;
      return port === undefined ? [] : { ...front, port };
    }),
    addresses: [...new Set(addressesOf(`listen ${BACKEND}`))],
    monitor: { stats: addressesOf('listen monitor'), metrics: addressesOf('frontend metrics') },
    healthPorts: boundPorts([...sectionLines(own, 'frontend health'), ...extra.split('\n')]),
    destinations: serversIn(own.split('\n')).flatMap(({ name, port }) =>
      port ? { server: name, port } : [],
    ),
    sections: sectionsIn(own),
  };
}
