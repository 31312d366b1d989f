import { defineFact, type GateContext, type HostView, lines, Secret, sh } from '../../lib/index.ts';
import { routesOf, tryRoutes } from '../domain/routes/links.ts';
import { type HaproxyVars, haproxySettings } from '../domain/settings/haproxy.ts';
import { ADMIN_PLUGINS, isLocal, pluginListeners, portOf } from '../domain/settings/rabbitmq/listeners.ts';
import { varsOf } from '../domain/vars-of.ts';
import { basicLogin, checkUri, healthyStatus } from './check.ts';

const SECONDS = 10;
const REQUEST = 'exec 3<>"/dev/tcp/$0/$1" || exit 1; cat >&3; head -n 1 <&3';

/** Makes HAProxy's request at each address. For each one, the status line of the answer, or why there is none. */
function askChecks(vars: HaproxyVars, addresses: readonly string[]) {
  const login = basicLogin(vars);
  const head = `GET ${checkUri(vars, false)} HTTP/1.0\r\n`;
  const request = login ? new Secret(`${head}Authorization: Basic ${login.reveal()}\r\n\r\n`) : `${head}\r\n`;
  return defineFact({
    name: "answers to HAProxy's check",
    fresh: true,
    script: lines(
      ...addresses.map(
        (address) => sh`{
  said=$(printf '%s' ${request} | timeout ${SECONDS} bash -c ${REQUEST} ${address} ${vars.haproxy_check_port} 2>&1) || :
  printf 'said %s\n' "\${said##*: }"
} &`,
      ),
      sh`wait`,
    ),
    parse: ({ stdout }) =>
      [...stdout.matchAll(/^said ?(.*)/gm)].map(([, said]) => said?.replaceAll(/[^ -~]/g, '') || 'no answer'),
  });
}

/**
 * Why a running proxy with `haproxy_check: management` would take all its brokers for down. Until the brokers have had their turn, only a
 * port that their variables don't open counts: the run may yet add the plugin and the user.
 */
export async function failingCheck(proxy: HostView, context: GateContext): Promise<readonly string[]> {
  const vars = varsOf<HaproxyVars>(proxy, haproxySettings);
  const port = vars.haproxy_check_port;
  const isEarly = context.moment === 'preflight';
  const routes = await routesOf(context, [proxy]);
  const planned = routes.flatMap(({ broker }) =>
    ADMIN_PLUGINS.flatMap((plugin) => pluginListeners(broker, plugin).tcp).filter((each) => !isLocal(each)),
  );
  if (routes.length === 0 || (isEarly && planned.flatMap(portOf).includes(port))) return [];
  const addresses = routes.map(({ wanted }) => wanted.address);
  const answers = (await context.query([proxy], askChecks(vars, addresses))).get(proxy.name);
  // 503 is a broker's verdict on its health.
  const passes = isEarly ? /^HTTP\// : new RegExp(`^HTTP/\\S+ (${healthyStatus(vars)}|503)`);
  if (answers === undefined || answers.some((said) => passes.test(said))) return [];
  if ((await tryRoutes(context, routes)).every(({ wantedFault }) => wantedFault !== undefined)) return [];
  const next = answers.some((said) => said.startsWith('HTTP/'))
    ? 'correct haproxy_check_user, haproxy_check_password or haproxy_check_uri; the user needs the tag monitoring'
    : 'set haproxy_check_port to a port of the management API without TLS, and check the plugin and the firewall';
  return [
    `the HAProxy of ${proxy.name} would lose all brokers, because none passes its check on port ${port} (${[...new Set(answers)].join(', ')}): ${next}`,
  ];
}
