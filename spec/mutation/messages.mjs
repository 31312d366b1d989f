// @ts-check
// A plugin of Stryker that leaves out the texts for people: a spec that caught their mutants would only repeat their wording.

/** @typedef {{ type: string, value?: unknown, quasis?: { value: { raw: string } }[] }} Node */

/** The reason that such a mutant has in the results. */
export const MESSAGE = 'a message';

/** Three words in a row. Code for a host has a tag, such as `sh`, and is no message. */
function isMessage(/** @type {{ node: Node, parent: Node }} */ { node, parent }) {
  if (parent.type === 'TaggedTemplateExpression') return false;
  const text =
    node.type === 'StringLiteral' ? node.value : node.quasis?.map(({ value }) => value.raw).join('x');
  return typeof text === 'string' && /[a-z]+[:,]? [a-z']+[:,]? [a-z]+/i.test(text);
}

export const strykerPlugins = [
  {
    kind: 'Ignore',
    name: 'messages',
    factory: () => ({
      shouldIgnore: (/** @type {Parameters<typeof isMessage>[0]} */ path) =>
        isMessage(path) ? MESSAGE : undefined,
    }),
  },
];
