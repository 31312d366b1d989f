import { defineFact, type Reply, sh } from '../../../../lib/index.ts';
import { fieldsOf } from '../../fields.ts';
import { memoize } from '../../memoize.ts';
import { type Front, POSSIBLE_FRONTS } from '../fronts.ts';
import { BACKEND, backendOf } from '../names.ts';
import { bindsIn, boundPorts, sectionLines, serversIn } from '../parse.ts';
import { CHECK_LOGIN, CONFIG, LOADED, PID_FILE } from '../paths.ts';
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
  /** The port of the management check, if HAProxy uses that check. */
  readonly checkPort: number | undefined;
  /** The login of that check. `digest` is the SHA-256 of `user:password`. */
  readonly checkLogin: { readonly user: string; readonly digest: string } | undefined;
}

/** Several gates and steps read the same reply. */
const parsed = memoize(({ stdout }: Reply) => parse(stdout));

/** Undefined unless ts-play has configured HAProxy on the host. No password leaves the host. */
export const askDeployedHaproxy = defineFact<DeployedHaproxy | undefined>({
  name: 'deployed configuration of HAProxy',
  script: sh`f=${CONFIG}
if [ -e ${PID_FILE} ]; then
  echo running=yes
  if [ "$f" -nt ${PID_FILE} ] && [ ${LOADED} -nt ${PID_FILE} ]; then f=${LOADED}; fi
fi
if [ -r ${CHECK_LOGIN} ]; then
  # The dot keeps a final newline.
  login=$(sed -n 's/^login Basic //p' ${CHECK_LOGIN} | base64 -d; echo .)
  login=\${login%.}
  sum=$(printf %s "$login" | sha256sum)
  printf 'user=%s\nlogin=%s\n' "\${login%%:*}" "\${sum%% *}"
fi
grep -sE '^(# (Written by ts-play|From haproxy_extra_config)|listen |frontend |[[:space:]]*(bind|server|tcp-check connect)[[:space:]])' "$f" || :`,
  parse: (reply) => (/^# Written by ts-play/m.test(reply.stdout) ? parsed(reply) : undefined),
});

function parse(output: string): DeployedHaproxy {
  const [own = '', extra = ''] = output.split('\n# From haproxy_extra_config.');
  const section = (name: string) => sectionLines(own, `listen ${name}`);
  const addressesOf = (title: string) => bindsIn(sectionLines(own, title)).map(({ address }) => address);
  const fields = fieldsOf(own);
  const [user, digest] = [fields.get('user'), fields.get('login')];
  const [, checkPort] = section(BACKEND).flatMap(
    (line) => line.match(/(?<=^tcp-check connect port )\d+/)?.map(Number) ?? [],
  );
  return {
    isRunning: fields.has('running'),
    fronts: POSSIBLE_FRONTS.flatMap((front) => {
      const binds = bindsIn(section(front.protocol === 'amqp' ? BACKEND : backendOf(front.protocol)));
      const port = binds.find(({ isTls }) => isTls === front.tls)?.port;
      return port === undefined ? [] : { ...front, port };
    }),
    addresses: [...new Set(addressesOf(`listen ${BACKEND}`))],
    monitor: { stats: addressesOf('listen monitor'), metrics: addressesOf('frontend metrics') },
    healthPorts: boundPorts([...sectionLines(own, 'frontend health'), ...extra.split('\n')]),
    destinations: serversIn(own.split('\n')).flatMap(({ name, port: used }) =>
      [used, checkPort].flatMap((port) => (port ? { server: name, port } : [])),
    ),
    sections: sectionsIn(own),
    checkPort,
    checkLogin: checkPort && user && digest ? { user, digest } : undefined,
  };
}
