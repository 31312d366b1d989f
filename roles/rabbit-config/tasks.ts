import { resolve } from 'node:path';
import { defineFact, directory, file, sh, type Task, workingDirectory } from '../../lib/index.ts';
import { keepUnmanaged } from '../domain/own-files.ts';
import { withoutPasswords } from '../domain/passwords.ts';
import {
  certificatesReloaded,
  keepingCertificates,
} from '../domain/rabbitmq/rollback/previous-certificates.ts';
import type { Vars } from '../domain/settings/rabbitmq/config.ts';
import { accepted } from './accepted.ts';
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
