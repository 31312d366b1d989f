import { type Document, isMap, isScalar, type Pair, parseDocument, stringify, YAMLMap } from 'yaml';
import type { HostMove } from './host-move.ts';

const parsed = (text: string) => parseDocument(text, { version: '1.2', merge: true, uniqueKeys: false });

/** The text with the host in the other group; undefined if the host has no entry of its own in `from`, or `to` has no `hosts`. */
export function movedInYaml(given: string, host: string, move: HostMove): string | undefined {
  const { from, to } = move;
  const text = move.addsGroup && to !== undefined ? withGroup(given, to, from) : given;
  const doc = parsed(text);
  const source = hostsOf(doc.contents, from);
  const target = to === undefined ? undefined : hostsOf(doc.contents, to);
  if (move.stays) return target && withEntry(text, doc, target, host, null);
  const pair = source && pairOf(source, host);
  if (pair === undefined || (to !== undefined && target === undefined)) return undefined;
  return moved(text, { doc, pair, source, target: target && pairOf(target, host) ? undefined : target });
}

/** Adds an empty group to the map that has the hosts of `beside`, unless the group exists. */
function withGroup(text: string, group: string, beside: string): string {
  const doc = parsed(text);
  const [parent] = mapsWith(doc.contents, beside).filter((map) => {
    const value = pairOf(map, beside)?.value;
    return isMap(value) && value.has('hosts');
  });
  if (parent === undefined || mapsWith(doc.contents, group).length > 0) return text;
  return withEntry(text, doc, parent, group, { hosts: null });
}

/** The maps of groups that have this one. */
function mapsWith(node: unknown, group: string): readonly YAMLMap[] {
  if (!isMap(node)) return [];
  const below = node.items.filter((item) => !['hosts', 'vars'].includes(keyOf(item) ?? ''));
  return [...(pairOf(node, group) ? [node] : []), ...below.flatMap(({ value }) => mapsWith(value, group))];
}

/** Adds an entry at the end of a map. */
function withEntry(text: string, doc: Document, map: YAMLMap, key: string, value: object | null): string {
  const last = map.items.at(-1);
  const above = last ?? bareKeys.get(map);
  if (map.flow || above === undefined) {
    map.set(key, doc.createNode(value));
    return doc.toString({ lineWidth: 0, flowCollectionPadding: false });
  }
  const { end } = linesOf(text, above);
  const entry = stringify({ [key]: value }, { nullStr: '', version: '1.1' });
  const added = indented(entry, columnOf(text, above) + (last ? 0 : 2));
  const lines = text.includes('\r\n') ? added.replaceAll('\n', '\r\n') : added;
  return `${text.slice(0, end)}${text[end - 1] === '\n' ? '' : '\n'}${lines}${text.slice(end)}`;
}

/** The lines `hosts:` that have nothing under them, by the maps that stand in for their values. */
const bareKeys = new WeakMap<YAMLMap, Pair>();

interface Move {
  readonly doc: Document;
  readonly pair: Pair;
  readonly source: YAMLMap | undefined;
  readonly target: YAMLMap | undefined;
}

/** Moves only the host's lines, so that all others stay as they are; when a flow map is involved, rewrites the file. */
function moved(text: string, { doc, pair, source, target }: Move): string {
  const last = target?.items.at(-1);
  const above = last ?? (target && bareKeys.get(target));
  const isBlock = !source?.flow && (target === undefined || (!target.flow && above !== undefined));
  if (isBlock) {
    const own = linesOf(text, pair);
    const block = text.slice(own.start, own.end);
    const without = (t: string, offset = 0) => t.slice(0, own.start + offset) + t.slice(own.end + offset);
    if (above === undefined) return without(text);
    const { end } = linesOf(text, above);
    const added = indented(block, columnOf(text, above) + (last ? 0 : 2) - columnOf(text, pair));
    const put = `${text.slice(0, end)}${text[end - 1] === '\n' ? '' : '\n'}${added}${text.slice(end)}`;
    return without(put, end <= own.start ? put.length - text.length : 0);
  }
  source?.items.splice(source.items.indexOf(pair), 1);
  target?.items.push(pair);
  if (target) target.flow = false;
  return doc.toString({ lineWidth: 0, flowCollectionPadding: false });
}

/** The offsets of an entry's lines, from the comment directly above it to the end of its last line. */
function linesOf(text: string, pair: Pair): { readonly start: number; readonly end: number } {
  const column = columnOf(text, pair);
  let start = offsetOf(pair) - column;
  for (;;) {
    const above = text.lastIndexOf('\n', start - 2) + 1;
    if (start === 0 || !/^ *#/.test(text.slice(above, start)) || text.slice(above).search(/#/) !== column)
      break;
    start = above;
  }
  let end = text.indexOf('\n', offsetOf(pair)) + 1 || text.length;
  for (let at = end; at < text.length;) {
    const next = text.indexOf('\n', at) + 1 || text.length;
    const line = text.slice(at, next);
    if (line.trim() !== '' && line.search(/\S/) <= column) break;
    at = next;
    if (line.trim() !== '') end = next;
  }
  return { start, end };
}

function offsetOf({ key }: Pair): number {
  return isScalar(key) ? (key.range?.[0] ?? 0) : 0;
}

function columnOf(text: string, pair: Pair): number {
  return offsetOf(pair) - (text.lastIndexOf('\n', offsetOf(pair) - 1) + 1);
}

function indented(block: string, by: number): string {
  const shifted = block
    .split('\n')
    .map((line) => (line === '' ? line : by >= 0 ? ' '.repeat(by) + line : line.slice(-by)))
    .join('\n');
  return shifted.endsWith('\n') ? shifted : `${shifted}\n`;
}

/** The map under `hosts` of a group, at any depth below `children`. */
function hostsOf(node: unknown, group: string): YAMLMap | undefined {
  if (!isMap(node)) return undefined;
  for (const item of node.items) {
    const key = keyOf(item);
    if (key === 'hosts' || key === 'vars') continue;
    if (key === group && isMap(item.value)) {
      const hosts = item.value.get('hosts');
      if (isMap(hosts)) return hosts;
      const empty = item.value.items.find((each) => keyOf(each) === 'hosts');
      // `hosts:` with nothing under it: what is left after the last host was moved away.
      if (empty && (hosts === null || hosts === undefined)) {
        const made = new YAMLMap();
        if (!item.value.flow && isScalar(empty.value) && empty.value.source === '') bareKeys.set(made, empty);
        item.value.set('hosts', made);
        return made;
      }
    }
    const within = hostsOf(item.value, group);
    if (within) return within;
  }
  return undefined;
}

function pairOf(hosts: YAMLMap, name: string): Pair | undefined {
  return hosts.items.find((item) => keyOf(item) === name);
}

function keyOf({ key }: Pair): string | undefined {
  return isScalar(key) ? String(key.value) : undefined;
}
