import { PassThrough } from 'node:stream';
import type { Connection } from '../../lib/connection/connection.ts';

/** Runs commands of which none ends before all have begun, like the shells of a run. @returns their exit codes: 0, 1, … */
export function allAtOnce(connection: Connection, count: number): Promise<(number | null)[]> {
  const inputs = Array.from({ length: count }, () => new PassThrough());
  let begun = 0;
  const onStdout = () => {
    begun += 1;
    if (begun === count) for (const input of inputs) input.end();
  };
  return Promise.all(
    inputs.map(
      async (input, i) => (await connection.run(`echo; cat; exit ${i}`, { stdin: [input], onStdout })).code,
    ),
  );
}
