// AMQP has 64-bit integers, which JavaScript's numbers would round. Between parsing and sending, such an integer is an object
// with its digits, so that it survives every copy and comparison.
const KEY = 'ts-play integer';

const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|[-\d][-+.\deE]*/g;
const WRAPPED = new RegExp(`\\{"${KEY}":"(-?\\d+)"\\}`, 'g');

/** Like `JSON.parse`, but without rounding integers. */
export function parseExact(json: string): unknown {
  const parsed: unknown = JSON.parse(json);
  if (!/[:,[]\s*-?\d{16}/.test(json)) return parsed;
  const wrap = (token: string) =>
    /^-?\d{16,}$/.test(token) && String(Number(token)) !== token ? `{"${KEY}":"${token}"}` : token;
  return JSON.parse(json.replace(STRING_OR_NUMBER, wrap));
}

/** Restores the integers in the JSON text of a value from {@link parseExact}. */
export function withExactIntegers(json: string): string {
  return json.replace(WRAPPED, '$1');
}
