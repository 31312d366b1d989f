import { few } from '../domain/few.ts';

/** Something that is broken, through which one problem can explain another. */
export type Subject =
  | `${'record' | 'state' | 'broker' | 'node' | 'haproxy' | 'proxy' | 'link'} ${string}`
  | 'partition'
  | 'links'
  | 'cookies'
  | 'address'
  | 'cluster'
  | 'majority'
  | 'policy'
  /** What only a complete run of site.ts sets up. */
  | 'setup'
  | 'brokers'
  | 'replicas'
  | 'proxies';

/** A problem, and how it relates to others. */
export interface Problem {
  readonly text: string;
  /** What solves it, unless it is the consequence of another problem. The text may already contain this step. */
  readonly next: string;
  readonly explains?: readonly Subject[];
  /** It is a consequence of the first problem that explains one of these subjects. */
  readonly follows?: readonly Subject[];
  /** How it is listed as a consequence: as an item after a shared label, or not at all if it only repeats its cause. */
  readonly brief?: { readonly label: string; readonly item: string } | 'omitted';
}

/** A problem that no other problem explains. */
export interface Cause {
  readonly what: string;
  readonly consequences: readonly string[];
  /** What to do about it. */
  readonly next?: string;
}

/** A problem whose text ends with its next step. */
export function withStep(what: string, next: string, separator = ': '): Problem {
  return { text: what + separator + next, next };
}

/** Groups the problems by their root cause. The relations must have no cycle. */
export function causesOf(problems: readonly Problem[]): readonly Cause[] {
  const rootOf = (problem: Problem): Problem => {
    const parent = problems.find(({ explains }) => explains?.some((each) => problem.follows?.includes(each)));
    return parent ? rootOf(parent) : problem;
  };
  const roots = problems.map(rootOf);
  return problems
    .filter((problem) => roots.includes(problem))
    .map((root) => ({
      what: root.text,
      next: root.next,
      consequences: summarize(problems.filter((each, index) => each !== root && roots[index] === root)),
    }));
}

function summarize(problems: readonly Problem[]): readonly string[] {
  const lines = new Map<string, string[]>();
  for (const { text, brief } of problems) {
    if (brief === undefined) lines.set(text, []);
    else if (brief !== 'omitted') lines.getOrInsert(brief.label, []).push(brief.item);
  }
  return [...lines].map(([label, items]) => `${label} ${few(items)}`.trimEnd());
}
