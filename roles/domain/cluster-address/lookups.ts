import { isIP } from 'node:net';
import { defineFact, type Fact, sh } from '../../../lib/index.ts';

export const askOwnAddresses = defineFact({
  name: 'addresses of the host',
  script: sh`hostname -I`,
  parse: ({ stdout }) => addressesIn(stdout),
});

/** The addresses of each name or address, without loopback. */
export function askResolved(names: readonly string[]): Fact<ReadonlyMap<string, readonly string[]>> {
  return defineFact({
    name: 'addresses of the other hosts',
    script: sh`for name in ${[...new Set(names)].filter((name) => !isIP(name))}; do echo "$name" $(getent ahosts "$name"); done`,
    parse({ stdout }) {
      const rows = stdout.split('\n');
      return new Map(
        names.map((name) => [name, addressesIn(rows.find((row) => row.startsWith(`${name} `)) ?? name)]),
      );
    },
  });
}

function addressesIn(text: string): readonly string[] {
  return [...new Set(text.split(/\s+/))].filter((word) => isIP(word) && !/^(127\.|::1$|fe80:)/.test(word));
}
