import type { Script } from '../../../../lib/index.ts';

const CALL = /Envelope@\w+\((\w)(\w*)@(\w+), ?'?(?:rabbit_json:decode\(base64:decode\("([^"]+)")?/g;

/** The functions of `.erl` files that a script, or the text that a broker got, calls: each with its arguments. */
export function callsIn(code: Script | string): readonly (readonly unknown[])[] {
  const text = typeof code === 'string' ? code : code.reveal();
  return [...text.replaceAll("'", '').matchAll(CALL)].map(([, first = '', rest, name, data]) => [
    `${first.toLowerCase()}${rest}:${name}`,
    ...(data === undefined ? [] : JSON.parse(Buffer.from(data, 'base64').toString('utf8'))),
  ]);
}
