import { atomicWrite, defineFact, defineTask, lines, sh } from '../../../../lib/index.ts';
import { plainVersion, seriesOf } from '../../versions.ts';

/** Hides other release series from apt. */
export const PIN_FILE = '/etc/apt/preferences.d/ts-play-rabbitmq';
/** Makes apt keep back a conflicting package instead of removing RabbitMQ. */
const PROTECTION_FILE = '/etc/apt/apt.conf.d/ts-play-rabbitmq';
const HEADER = '# Written by ts-play (format 1). To remove this file, set rabbit_pin_series: false.\n';

/** The pin of a host, and the packages that it should cover. */
export interface PinState {
  readonly hasApt: boolean;
  /** The installed package versions. */
  readonly broker: string | undefined;
  readonly erlang: string | undefined;
  /** The content of both files; empty without a pin. */
  readonly content: string;
}

export const askPin = defineFact<PinState>({
  name: 'pinned release series',
  script: sh`if [ -d /etc/apt/preferences.d ]; then
  echo apt
  dpkg-query -W -f '\${db:Status-Status} \${Package} \${Version}\n' rabbitmq-server erlang-base erlang-base-hipe esl-erlang 2>/dev/null || :
  for f in ${[PIN_FILE, PROTECTION_FILE]}; do
    if [ -r "$f" ]; then while IFS= read -r row; do printf '|%s\n' "$row"; done <"$f"; fi
  done
fi`,
  parse: ({ stdout }) => ({
    hasApt: /^apt$/m.test(stdout),
    broker: /^(?!config-files)\S+ rabbitmq-server (\d\S*)/m.exec(stdout)?.[1],
    erlang: /^(?!config-files)\S+ \S*erlang\S* (\d\S*)/m.exec(stdout)?.[1],
    content: [...stdout.matchAll(/^\|(.*)/gm)].map(([, row]) => `${row}\n`).join(''),
  }),
});

/** Keeps RabbitMQ and Erlang in their installed release series on a host with apt. Updates within a series stay available. */
export const seriesPin = defineTask<{ readonly isPinned: boolean }, PinState>({
  name: 'rabbit-series-pin',
  title: () => 'release series of RabbitMQ and Erlang',
  fact: () => askPin,
  diff(state, { isPinned }) {
    const wanted = isPinned && state.hasApt ? preferencesOf(state) + PROTECTION : '';
    if (state.content === wanted) return [];
    const from = state.content === '' ? 'absent' : isPinned ? 'outdated' : 'present';
    return [{ what: 'apt pin', from, to: isPinned ? 'the installed series' : 'absent' }];
  },
  apply: ({ isPinned }, _changes, state) =>
    lines(
      isPinned && atomicWrite(PIN_FILE, preferencesOf(state), { mode: '0644' }),
      isPinned && atomicWrite(PROTECTION_FILE, PROTECTION, { mode: '0644' }),
      !isPinned && sh`rm -f ${[PIN_FILE, PROTECTION_FILE]}`,
      // apt stores the protection in these caches, and rebuilds them when they are missing.
      sh`rm -f /var/cache/apt/pkgcache.bin /var/cache/apt/srcpkgcache.bin`,
    ),
});

const PROTECTION = `${HEADER}pkgCacheGen::ForceImportant { "rabbitmq-server"; };\n`;

function preferencesOf({ broker, erlang }: PinState): string {
  const [major] = plainVersion(erlang ?? '').split('.');
  return [
    HEADER,
    broker && onlySeries('rabbitmq-server', seriesOf(broker)),
    // Libraries such as erlang-jiffy have their own version numbers, so `erlang*` would match too much.
    major && onlySeries('src:erlang erlang-base erlang-base-hipe esl-erlang', major),
  ].join('');
}

/** Excludes the other versions. A rule that preferred the series would override the priorities of the host's repositories. */
function onlySeries(packages: string, series: string): string {
  const others = [...series, '.+~-'].map(
    (next, at) => `${series.slice(0, at).replace('.', '[.]')}[^:${next}]`,
  );
  return `
Explanation: Excludes all versions except ${series}.x
Package: ${packages}
Pin: version /^([0-9]+:)?(${others.join('|')})[^:]*$/
Pin-Priority: -1
`;
}
