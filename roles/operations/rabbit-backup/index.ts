import { readFileSync, renameSync } from 'node:fs';
import { resolve } from 'node:path';
import { gunzipSync } from 'node:zlib';
import {
  defineFact,
  defineOperation,
  messageOf,
  PlayError,
  sh,
  step,
  workingDirectory,
} from '../../../lib/index.ts';
import { failedError } from '../../domain/errors.ts';
import { few } from '../../domain/few.ts';
import { printDefinitions } from '../../domain/rabbitmq/entities/definitions-saved.ts';
import { clusterOf, refuseStoppedCluster } from '../../domain/rabbitmq/membership/cluster-step.ts';
import { CLUSTER_ROLE } from '../../domain/self-contained-steps.ts';
import { readRestorable } from '../support/backup-reader.ts';
import { backupsIn, saveBackup, tagOf } from '../support/backups.ts';
import { sourceOf } from './source.ts';

/** Saves virtual hosts, users, permissions, policies, queues and so on in a new file on the controller. Changes no host. */
export const rabbitBackup = defineOperation({
  name: 'rabbit-backup',
  ...CLUSTER_ROLE,
  description: 'Saves the definitions of the cluster in a new file on the controller.',
  params: {
    type: 'object',
    additionalProperties: false,
    required: ['to'],
    properties: {
      to: {
        type: 'string',
        minLength: 1,
        description:
          'The directory on the controller in which to save the backup. It is created if it is missing.',
      },
    },
  },
  validate: ({ to }) => void inFolder(to, 'input', backupsIn),
  steps: ({ to }) => [
    step('save the definitions', async (context) => {
      const { hosts, query, check, warn, report } = context;
      const cluster = await clusterOf(context, hosts);
      if (!cluster?.live?.members) refuseStoppedCluster(' on the hosts of this run, so nothing is saved');
      const among = hosts.map(({ name }) => name);
      const { host, missing } = sourceOf(cluster.nodes, cluster.live.members, among);
      if (missing.length > 0)
        warn(`the definitions come from ${host}, which runs without ${missing.join(', ')}`);
      const exported = (await query([{ name: host }], askDefinitions())).get(host);
      if (exported === undefined) return;
      const { document, tag, counts } = exported;
      const last = inFolder(to, 'failed', backupsIn).at(-1);
      if (last !== undefined && last.tag !== tag)
        warn(
          `${last.path} belongs to another cluster: after this backup, restore.ts uses that file only if you specify its name`,
        );
      const path = check ? undefined : inFolder(to, 'failed', (folder) => saveBackup(folder, document, tag));
      verifyBackup(path, document);
      const listed = Object.entries(counts).map(([kind, count]) => `${kind}: ${count}`);
      report({
        title: `definitions of ${host}`,
        text: `${path ? `saved as ${path}` : `would be saved in ${resolve(workingDirectory(), to)}`}\n${listed.join(', ')}; no messages\nverified: restore.ts can read it`,
        data: { host, path: path ?? null, counts },
      });
    }),
  ],
});

/**
 * Reads a new backup from the disk as restore.ts does. A file that fails is renamed, so that it does not hide earlier backups.
 * @param path undefined in check mode, which verifies the document instead
 * @throws PlayError `failed` if it can't be restored into an empty cluster
 */
function verifyBackup(path: string | undefined, document: string): void {
  try {
    const { missingExchanges } = readRestorable(path === undefined ? document : readFileSync(path, 'utf8'));
    if (missingExchanges.length > 0)
      throw new Error(`its bindings need exchanges that it lacks: ${few(missingExchanges)}`);
  } catch (error) {
    if (path !== undefined) renameSync(path, `${path}.rejected`);
    throw failedError(
      `restore.ts could not restore the exported definitions${path ? `, so they are saved as ${path}.rejected` : ''}`,
      {
        why: messageOf(error),
        next: 'correct or delete the named item on the broker, and run this again; earlier backups are unchanged',
      },
    );
  }
}

const COUNTED = ['vhosts', 'users', 'policies', 'exchanges', 'queues', 'bindings'];

/** They are sent compressed, as they may be long. */
function askDefinitions() {
  return defineFact({
    name: 'definitions of the cluster',
    fresh: true,
    timeLimit: 600,
    script: sh`text=$(set -e
${printDefinitions()}
) || exit
printf '%s\n' "$text" | gzip -c | base64`,
    parse({ code, stdout, stderr }) {
      if (code !== 0) throw new Error(`the broker has not exported its definitions: ${stderr.trim()}`);
      const document = gunzipSync(Buffer.from(stdout, 'base64')).toString('utf8');
      const sections = sectionsOf(document);
      const counts = COUNTED.map((kind) => [kind, [sections[kind] ?? []].flat().length] as const);
      return { document, tag: tagOf(String(sections['cluster_id'])), counts: Object.fromEntries(counts) };
    },
  });
}

function sectionsOf(document: string): Readonly<Record<string, unknown>> {
  try {
    return JSON.parse(document);
  } catch {
    // The message would quote the definitions, which contain passwords.
    throw new Error('the broker has exported definitions that are not valid JSON');
  }
}

function inFolder<T>(to: string, kind: 'input' | 'failed', work: (folder: string) => T): T {
  try {
    return work(resolve(workingDirectory(), to));
  } catch (error) {
    throw new PlayError({
      kind,
      what: `can't save a backup in ${resolve(workingDirectory(), to)}`,
      why: messageOf(error),
      next: 'specify a writable directory with --to',
    });
  }
}
