/** A node and its host. */
export interface Placed {
  readonly host: string;
  readonly node: string;
}

/**
 * The order in which to stop the nodes: ram nodes first, because they need a disc node to start. Then the disc nodes, the
 * play's first host last. It has the newest data, so at the next start the others wait for it, and it waits for none.
 * @param nodes in the play's order
 */
export function stopOrder(nodes: readonly Placed[], ram: readonly string[]): readonly Placed[] {
  const backwards = [...nodes].reverse();
  return [
    ...backwards.filter(({ node }) => ram.includes(node)),
    ...backwards.filter(({ node }) => !ram.includes(node)),
  ];
}
