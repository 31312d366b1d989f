// @ts-check
// Node.js loads this file into each process of a host spec. It appends the answers of the broker queries to a file, for answers.mjs.
import { subscribe } from 'node:diagnostics_channel';
import { appendFileSync } from 'node:fs';

/** Longer lists keep one item of each shape. No tuple is that long. */
const SHORT_LIST = 8;
const logged = new Set();

subscribe('ts-play:broker-answer', (message) => {
  const { id, value } = /** @type {{ id: string, value: unknown }} */ (message);
  const shape = JSON.stringify([id, shapeOf(value)]);
  if (logged.has(shape)) return;
  logged.add(shape);
  const row = JSON.stringify({ id, shape, value }, (_, each) => shortened(each));
  appendFileSync(process.env['TS_PLAY_TEST_ANSWERS'] ?? '', `${row}\n`);
});

/** @param {unknown} value */
function shortened(value) {
  if (!Array.isArray(value) || value.length <= SHORT_LIST) return value;
  return [...new Map(value.map((item) => [JSON.stringify(shapeOf(item)), item])).values()];
}

/** Plain words stay, because a type may list them. @type {(value: unknown) => unknown} */
function shapeOf(value) {
  if (typeof value === 'string') return /^[a-z_ -]*$/.test(value) ? value : 'TEXT';
  if (typeof value === 'number') return 0;
  if (Array.isArray(value)) return [...new Set(value.map((item) => JSON.stringify(shapeOf(item))))].sort();
  if (value === null || typeof value !== 'object') return value;
  return Object.entries(value).map(([key, item]) => [shapeOf(key.toLowerCase()), shapeOf(item)]);
}
