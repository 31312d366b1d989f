// Merges the equal findings of different hosts.
import type { EventError } from '../../model/results/events.ts';
import { counted } from '../../util/counted.ts';
import { withoutName } from '../text/alike.ts';
import type { Finding } from './finding.ts';

export interface HostFinding extends Finding {
  readonly host: string;
  /** Its place among the tasks of its host. */
  readonly position: number;
  /** Its role and step. */
  readonly heading?: string | undefined;
}

/** The preview and the diff that some hosts of an entry share. */
export interface Variant extends Pick<Finding, 'preview' | 'diff'> {
  readonly hosts: readonly string[];
  /** The hosts, grouped by the arguments and contents that are not shown. */
  readonly hidden: readonly (readonly string[])[];
}

/** One line of a review, with all hosts that have it. */
export interface Entry extends Omit<HostFinding, 'host' | 'preview' | 'diff' | 'variant'> {
  readonly hosts: readonly string[];
  /** The most common one is first. */
  readonly variants: readonly Variant[];
  readonly error?: EventError | undefined;
}

/** The entries of a play, or of the whole run. */
export interface Section {
  readonly title?: string | undefined;
  readonly hosts: readonly string[];
  readonly entries: readonly Entry[];
}

const INCOMPLETE = /\*{3}|^… |too large to show\)$/m;

type Texts = readonly (string | undefined)[];

/** Each distinct finding once. A finding that a host has twice has two entries. */
export function entriesOf(findings: readonly HostFinding[]): readonly Entry[] {
  const textsOf = ({ kind, alert, heading, text, items = [] }: HostFinding) => [
    text,
    heading,
    `${kind} ${alert}`,
    ...items,
  ];
  return alike(findings, textsOf).flatMap(({ members, texts: [text = '', heading, , ...items] }) => {
    const seen = new Map<string, number>();
    const rounds = Map.groupBy(members, ({ host }) => counted(seen, host));
    return [...rounds.values()].flatMap((same) =>
      same.slice(0, 1).map(({ kind, alert }) => ({
        kind,
        alert,
        text,
        heading,
        items: items.filter((item) => item !== undefined),
        position: same.reduce((least, { position }) => Math.min(least, position), Infinity),
        hosts: same.map(({ host }) => host),
        variants: variantsOf(same),
      })),
    );
  });
}

/** In the order of the tasks. The exceptions of a task follow its usual result. */
export function inOrder(entries: readonly Entry[]): readonly Entry[] {
  return entries.toSorted((a, b) => a.position - b.position || b.hosts.length - a.hosts.length);
}

function variantsOf(findings: readonly HostFinding[]): readonly Variant[] {
  return alike(findings, ({ preview, diff }) => [preview || undefined, diff])
    .map(({ members, texts: [preview, diff] }) => {
      const hostsOf = (some: readonly HostFinding[]) => some.map(({ host }) => host);
      // If the texts have the host's name, that explains a difference, unless a part of them is masked or cut.
      const isExplained =
        members.some((each) => (each.preview || undefined) !== preview || each.diff !== diff) &&
        !INCOMPLETE.test(`${preview}\n${diff}`);
      const groups = Map.groupBy(members, ({ variant }) => isExplained || variant);
      return { hosts: hostsOf(members), hidden: [...groups.values()].map(hostsOf), preview, diff };
    })
    .sort((a, b) => b.hosts.length - a.hosts.length);
}

/**
 * Groups by equal texts. Texts that only one host has are compared again with `<host>` for the host's name. Nothing else is
 * ignored: another address or number may be the mistake that a reviewer looks for.
 */
function alike(
  findings: readonly HostFinding[],
  textsOf: (finding: HostFinding) => Texts,
): readonly { readonly members: readonly HostFinding[]; readonly texts: Texts }[] {
  const general = (finding: HostFinding, name?: string) =>
    textsOf(finding).map((text) => text && withoutName(text, finding.host, name));
  const isShared = (members: readonly HostFinding[]) => members.some(({ host }) => host !== members[0]?.host);
  const by = (all: readonly HostFinding[], of: typeof textsOf) => [
    ...Map.groupBy(all, (finding) => JSON.stringify(of(finding))).values(),
  ];
  const exact = by(findings, textsOf);
  // A text that really contains `<host>` must not pass for the name.
  const similar = by(exact.filter((members) => !isShared(members)).flat(), (each) => general(each, '\0'));
  const group = (members: readonly HostFinding[], of: typeof textsOf) =>
    members.slice(0, 1).map((first) => ({ members, texts: of(first) }));
  return [
    ...exact.filter(isShared).flatMap((members) => group(members, textsOf)),
    ...similar.flatMap((members) => group(members, isShared(members) ? general : textsOf)),
  ];
}
