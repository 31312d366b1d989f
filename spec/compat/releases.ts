/** The commits of the releases with stored data, oldest first. Each has a folder in `fixtures`. */
export const RELEASES: readonly string[] = [
  '53eb2831',
  'b3a84e82',
  '5f4b7636',
  'dc1be971',
  'eb4ee7d7',
  '0a0234e4',
  '76c2a492',
  'af848bc3',
  '77a4931f',
  'd823ab28',
];

/** This release and all later releases. */
export function releasesSince(first: string): readonly string[] {
  if (!RELEASES.includes(first)) throw new Error(`${first} is not a release`);
  return RELEASES.slice(RELEASES.indexOf(first));
}
