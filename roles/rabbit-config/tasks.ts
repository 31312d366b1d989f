import { resolve } from 'node:path';
import {
  defineFact,
  directory,
  file,
  lines,
  type Script,
  type Secret,
  sh,
  type Task,
  workingDirectory,
} from '../../lib/index.ts';
import { keepUnmanaged } from '../domain/own-files.ts';
import { withoutPasswords } from '../domain/passwords.ts';
import { hiding } from '../domain/rabbitmq/erlang/call.ts';
import { definitionsOf, variableOf } from '../domain/rabbitmq/erlang/program.ts';
import { BROKER_SERVICE, tool } from '../domain/rabbitmq/node/commands.ts';
import {
  certificatesReloaded,
  keepingCertificates,
} from '../domain/rabbitmq/rollback/previous-certificates.ts';
import type { Vars } from '../domain/settings/rabbitmq/config.ts';
import { conf, HAS_SECRETS } from './conf.ts';
import { envTasks, interNodeOptions } from './inter-node.ts';
import { partitionFiles, partitionsRunning } from './partition-tasks.ts';
import type { PartitionPlan } from './partitions.ts';
import { CONF, INTER_NODE, OWNED, TLS } from './paths.ts';

/** Whether the rabbitmq.conf of a host has secrets of an earlier run, which a diff would show. */
export const readSecrecy = defineFact({
  name: 'secrets in rabbitmq.conf',
  script: sh`if grep -qxF ${HAS_SECRETS} ${CONF} 2>/dev/null; then echo yes; fi`,
  parse: ({ stdout }) => stdout === 'yes',
});

/** The configuration files of one host. The next step restarts the broker if it has not read them. */
export function configTasks(
  own: Vars,
  nodes: readonly string[],
  { hasInterNode, hasSecrets }: { readonly hasInterNode: boolean; readonly hasSecrets: boolean },
  partitions: PartitionPlan,
): readonly Task[] {
  const interNode = own.rabbit_config_tls_inter_node;
  return [
    ...tlsTasks(own),
    file({
      path: CONF,
      content: conf(own, nodes),
      secret: hasSecrets,
      ...OWNED,
      mode: '0640',
      validate: (candidate) => accepted(candidate, Object.values(own.rabbit_config_secret_settings)),
      backup: true,
      shown: withoutPasswords,
    }),
    ...(interNode || hasInterNode
      ? [
          // Also written when TLS is turned off: its change time makes the next step restart the broker.
          file({
            path: INTER_NODE,
            content: interNode ? interNodeOptions(own.rabbit_config_tls_versions) : '[].\n',
            ...OWNED,
            mode: '0640',
            ...keepUnmanaged,
          }),
          ...envTasks(interNode),
        ]
      : []),
    ...partitionFiles(partitions),
    ...partitionsRunning(partitions),
  ];
}

const CHECK = 'broker_config:check_conf';

/**
 * Lets the running broker check a new rabbitmq.conf before it is installed: with an invalid file it could not start.
 * A stopped broker can't check it, so its file is installed unchecked. Only `rabbitmqctl` prints what the broker logs meanwhile.
 * @param secrets the secret values in the file, so that they can be removed from the broker's errors
 */
export function accepted(candidate: Script, secrets: readonly Secret[] = []): Script {
  const check = `${definitionsOf([CHECK])}${variableOf(CHECK)}("`;
  return lines(
    hiding(secrets),
    sh`if systemctl is-active -q ${BROKER_SERVICE}; then
  content=$(base64 <${candidate} | tr -d '\n')
  verdict=$(printf '%s' ${check} "$content" '").' | ${tool('rabbitmqctl', 'eval')} 2>&1) || :
  case $verdict in
    *ts_play_accepted* | *ts_play_unsupported*) ;;
    *refused*)
      printf 'the broker rejects the new rabbitmq.conf:\n%s\n' "$verdict" | sed '/^$/d; /^refused$/d; s/^[0-9:.]* \[error\] *//' >&2
      exit 1 ;;
  esac
fi`,
  );
}

function tlsTasks(own: Vars): readonly Task[] {
  const {
    rabbit_config_tls_certificate: certificate,
    rabbit_config_tls_key: key,
    rabbit_config_tls_ca: ca,
  } = own;
  if (certificate === undefined || key === undefined) return [];
  const notify = { notify: certificatesReloaded() };
  const local = (path: string) => resolve(workingDirectory(), path);
  const paths = ['ca', 'key', 'certificate'].map((name) => `${TLS}/${name}.pem`);
  return keepingCertificates(paths, [
    directory({ path: TLS, ...OWNED, mode: '0750' }),
    ...(ca === undefined
      ? []
      : [file({ path: `${TLS}/ca.pem`, source: local(ca), ...OWNED, mode: '0640' }, notify)]),
    // A broker that starts between these two tasks finds a key and a certificate that don't match, in either order.
    file({ path: `${TLS}/key.pem`, source: local(key), secret: true, ...OWNED, mode: '0640' }, notify),
    file({ path: `${TLS}/certificate.pem`, source: local(certificate), ...OWNED, mode: '0640' }, notify),
  ]);
}
