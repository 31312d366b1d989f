/** How a task ended, the worst first. `interrupted`: it began, and its end is unknown. */
export const STATUSES = [
  'failed',
  'unreachable',
  'interrupted',
  'ignored',
  'rescued',
  'changed',
  'would change',
  'unknown',
  'skipped',
  'ok',
] as const;

export type PageStatus = (typeof STATUSES)[number];

/** The parts of an error; each can have several lines. */
export interface PageError {
  readonly what: string;
  readonly where?: string | undefined;
  readonly why?: string | undefined;
  readonly next?: string | undefined;
}

/** What is known about a result in addition to its status. All texts are without control characters. */
export interface Detail {
  readonly step?: string | undefined;
  /** One change each, such as `mode 0644 → 0600`. */
  readonly changes?: readonly string[] | undefined;
  readonly reason?: string | undefined;
  readonly error?: PageError | undefined;
  readonly preview?: string | undefined;
  /** Unified diff. */
  readonly diff?: string | undefined;
  /** The lines that the apply printed. */
  readonly output?: string | undefined;
}

/** One task on one host. Numbers are positions in the tables of {@link PageData}; times are milliseconds of the run. */
export type ResultRow = readonly [
  host: number,
  section: number,
  title: number,
  status: PageStatus,
  start: number,
  duration: number,
  detail: number,
];

export interface Section {
  readonly play: string;
  readonly role: string;
}

/**
 * All results of a run, for the script of the page. Hosts have the same tasks and often the same changes, so each text is
 * stored once: 50,000 results need about 2 MB.
 */
export interface PageData {
  readonly durationMs: number;
  readonly hosts: readonly string[];
  readonly sections: readonly Section[];
  readonly titles: readonly string[];
  readonly details: readonly Detail[];
  readonly results: readonly ResultRow[];
}
