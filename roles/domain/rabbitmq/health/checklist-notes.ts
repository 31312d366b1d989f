import { formatSize } from '../../../../lib/index.ts';
import { withHosts } from '../../per-host.ts';
import type { Checklist } from './checklist.ts';

const GB = 1e9;
/** The minimum of RabbitMQ's production checklist. */
const MIN_FILES = 50_000;
/** Hosts with 4 GB report a little less. */
const MIN_MEMORY = 3.5 * GB;
/** Above this part of the memory, too little is left for the system and its file cache. */
const MAX_MEMORY = 0.7;

/** With fewer members, none is a majority without the other. */
const MIN_FOR_MAJORITY = 3;

/** What to do about a deprecated feature before an upgrade. */
const REPLACEMENTS: Readonly<Record<string, string>> = {
  classic_queue_mirroring:
    'RabbitMQ 4.0 and later have no mirrors, and a rolling upgrade fails while a policy has ha-mode; use quorum queues',
  transient_nonexcl_queues:
    'some versions from RabbitMQ 4.3 on reject queues that are neither durable nor exclusive; declare them as durable or exclusive',
};

/**
 * Compares brokers with RabbitMQ's production checklist: one sentence for all hosts with the same finding.
 * @param answers by host; undefined for a broker that does not answer
 * @param members how many nodes the cluster has
 */
export function checklistNotes(
  answers: ReadonlyMap<string, Checklist | undefined>,
  members: number,
): readonly string[] {
  const isCluster = members > 1;
  const notes = [...answers].flatMap(([host, answer]) => {
    if (answer === undefined) return [];
    return [
      diskNote(answer),
      memoryNote(answer),
      isCluster && filesNote(answer),
      isCluster && coresNote(answer),
      isCluster && smallNote(answer),
      members >= MIN_FOR_MAJORITY && partitionNote(answer),
      isCluster && metricsNote(answer),
      guestNote(answer),
      anonymousNote(answer),
      tlsNote(answer),
    ].flatMap((text) => (text ? [[host, text] as const] : []));
  });
  const deprecated = new Set([...answers.values()].flatMap((answer) => answer?.deprecated ?? []));
  return [
    ...withHosts(notes),
    ...[...deprecated]
      .sort()
      .map(
        (name) =>
          `deprecated feature in use: ${name}: ${REPLACEMENTS[name] ?? 'a later version of RabbitMQ removes it; replace it before an upgrade'}`,
      ),
  ];
}

/** RabbitMQ's default of 50 MB is for development. The checklist recommends the size of the memory limit. */
function diskNote({ diskLimit, diskFree, memoryLimit }: Checklist): string | undefined {
  const minimum = Math.max(GB, memoryLimit ?? 0);
  if (diskLimit === null || diskLimit >= minimum) return undefined;
  const wanted = Math.ceil(minimum / GB);
  const setting = `add disk_free_limit.absolute: ${wanted}GB to rabbit_config_settings`;
  return `the disk can fill up before publishers are blocked, which happens at ${formatSize(diskLimit, 1000)} of free space; ${
    // The new limit would block publishers as soon as it is set.
    diskFree !== null && diskFree < wanted * GB
      ? `first make more space than the ${formatSize(diskFree, 1000)} that are free now, then ${setting}`
      : setting
  }`;
}

function memoryNote({ memoryLimit, memory }: Checklist): string | undefined {
  if (memoryLimit === null || !memory || memoryLimit <= MAX_MEMORY * memory) return undefined;
  return `publishers are blocked only when the broker uses ${Math.round((100 * memoryLimit) / memory)} % of the memory, which leaves too little for the system; add vm_memory_high_watermark.relative: "0.6" to rabbit_config_settings`;
}

function filesNote({ files }: Checklist): string | undefined {
  if (files === null || files >= MIN_FILES) return undefined;
  return `the broker can open only ${files} files and connections; set rabbit_nofile: 65536 (the host or its container may have a lower limit)`;
}

function coresNote({ cores }: Checklist): string | undefined {
  if (cores !== 1) return undefined;
  return 'the broker has a single CPU core; RabbitMQ needs at least 2, better 4';
}

function smallNote({ memory }: Checklist): string | undefined {
  if (memory === null || memory >= MIN_MEMORY) return undefined;
  return `the broker has only ${formatSize(memory, 1000)} of memory; RabbitMQ recommends at least 4 GB`;
}

function partitionNote({ partitionHandling }: Checklist): string | undefined {
  if (partitionHandling !== 'ignore') return undefined;
  return 'after a network partition, the cluster stays divided until somebody repairs it (cluster_partition_handling = ignore); set rabbit_config_partition_handling: pause_minority';
}

function metricsNote({ prometheus }: Checklist): string | undefined {
  if (prometheus !== false) return undefined;
  return 'nothing can monitor the broker with Prometheus; add rabbitmq_prometheus to rabbit_plugins, which needs no restart';
}

function guestNote({ guest }: Checklist): string | undefined {
  if (guest === null) return undefined;
  const who = guest === 'local' ? 'every program on the host' : 'everybody who reaches the broker';
  return `${who} can log in as guest with the default password; site.ts removes guest if the inventory does not have rabbit_guest: keep`;
}

function anonymousNote({ anonymous }: Checklist): string | undefined {
  if (anonymous === null) return undefined;
  return `clients can log in without a password, as ${anonymous}; add anonymous_login_user: none to rabbit_config_settings`;
}

function tlsNote({ oldTls }: Checklist): string | undefined {
  if (oldTls === null || oldTls.length === 0) return undefined;
  return `clients can use ${oldTls.join(', ')}, which are not secure; allow only tlsv1.3 and tlsv1.2, with ssl_options.versions.1 and .2 in rabbit_config_settings`;
}
