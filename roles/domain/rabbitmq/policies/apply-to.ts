const QUEUES: readonly string[] = ['classic_queues', 'quorum_queues', 'streams'];

/** The kinds of objects that the apply-to value of a policy includes: `classic_queues`, `quorum_queues`, `streams`, `exchanges`. */
export function kindsOf(applyTo: string): readonly string[] {
  if (applyTo === 'all') return [...QUEUES, 'exchanges'];
  return applyTo === 'queues' ? QUEUES : [applyTo];
}
