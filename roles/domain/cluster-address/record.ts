import { posix } from 'node:path';
import { defineFact, defineTask, sh } from '../../../lib/index.ts';

/** On each broker and proxy: a line `ADDRESS NETWORK HOST` for each broker and proxy. 1 is the version of this format. */
const RECORD = '/var/lib/ts-play/addresses.1';

/** The address that a host had in a network. */
export interface Entry {
  readonly address: string;
  readonly network: string;
  readonly host: string;
}

const lineOf = ({ address, network, host }: Entry): string => `${address} ${network} ${host}`;

/** Starts no process. */
export const askRecorded = defineFact<readonly Entry[]>({
  name: 'recorded cluster addresses',
  script: sh`if [ -r ${RECORD} ]; then while read -r row; do printf '%s\n' "$row"; done <${RECORD}; fi`,
  parse: ({ stdout }) =>
    [...stdout.matchAll(/^([\d.]+) (\S+) (.+)$/gm)].map(([, address = '', network = '', host = '']) => ({
      address,
      network,
      host,
    })),
});

/** Updates these entries of the record, and keeps the entries of other hosts. */
export const addressesRecorded = defineTask<{ readonly entries: readonly Entry[] }, readonly Entry[]>({
  name: 'cluster-addresses',
  title: () => 'cluster addresses',
  fact: () => askRecorded,
  diff: (recorded, { entries }) =>
    entries.flatMap((entry) => {
      const old = recorded.find(({ host }) => host === entry.host);
      // The prefix 32 says nothing about the subnet, so the recorded one may stay.
      const isSame = entry.network === old?.network || entry.network === `${entry.address}/32`;
      if (old?.address === entry.address && isSame) return [];
      return {
        what: entry.host,
        ...(old && old.address !== entry.address && { from: old.address }),
        to: entry.address,
      };
    }),
  apply({ entries }, _, recorded) {
    const kept = recorded.filter((old) => entries.every(({ host }) => host !== old.host));
    return sh`mkdir -p ${posix.dirname(RECORD)}
printf '%s\n' ${[...kept, ...entries].map(lineOf)} >${RECORD}.new
mv ${RECORD}.new ${RECORD}`;
  },
});
