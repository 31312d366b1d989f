// Generated variable files are usually JSON, and can be large. The YAML parser is many times slower than this shortcut.
import { type Node, Pair, Scalar, YAMLMap, YAMLSeq } from 'yaml';
import { orUndefined } from '../../util/or-undefined.ts';

const TOKENS = /"[^"\\]*(?:\\.[^"\\]*)*"|[[\]{}]|[^\s,:\]}]+/g;

/** The syntax tree that the YAML parser would build. It is undefined unless the text is a JSON object. */
export function jsonTree(text: string): Node | undefined {
  if (!text.startsWith('{') || orUndefined(() => JSON.parse(text)) === undefined) return undefined;
  const root = new YAMLSeq<Node>();
  const open: (YAMLMap | YAMLSeq)[] = [root];
  let key: Node | undefined;
  for (const { 0: token, index } of text.matchAll(TOKENS)) {
    if (token === '}' || token === ']') {
      open.pop();
      continue;
    }
    const node = token === '{' ? new YAMLMap() : token === '[' ? new YAMLSeq() : scalarOf(token);
    node.range = [index, index + token.length, index + token.length];
    const parent = open.at(-1);
    if (parent instanceof YAMLSeq) parent.items.push(node);
    else if (key === undefined) key = node;
    else {
      parent?.items.push(new Pair(key, node));
      key = undefined;
    }
    if (!(node instanceof Scalar)) open.push(node);
  }
  return root.items[0];
}

function scalarOf(token: string): Scalar {
  const node = new Scalar<unknown>(JSON.parse(token));
  node.source = typeof node.value === 'string' ? node.value : token;
  node.type = typeof node.value === 'string' ? 'QUOTE_DOUBLE' : 'PLAIN';
  return node;
}
