/** The words with which `ss` selects the connections to these virtual IPs. An empty filter would select all connections. */
export function socketFilter(vips: readonly string[]): readonly string[] {
  if (vips.length === 0) throw new RangeError('a socket filter needs a virtual IP');
  return vips.flatMap((vip) => ['or', 'src', vip.replace(/\/.*/, '')]).slice(1);
}
