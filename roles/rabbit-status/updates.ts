import { defineFact, sh } from '../../lib/index.ts';
import { PROGRAMS } from '../domain/ownership/automatic-updates.ts';
import { withHosts } from '../domain/per-host.ts';
import { patternMatches } from '../domain/rabbitmq/policies/pattern.ts';

/** What may update or restart the cluster's programs on a host with apt. */
export interface Updates {
  /** The running services that needrestart may restart. */
  readonly restarted: readonly string[];
  /** The installed packages that unattended-upgrades may update. */
  readonly unattended: readonly string[];
  /** The packages with a newer version in the host's package lists. */
  readonly pending: readonly { readonly name: string; readonly version: string }[];
}

const SERVICES = Object.values(PROGRAMS).flatMap(({ services }) => services);

/** For each package, the playbook that updates it on drained hosts. */
const PLAYBOOKS: Readonly<Record<string, string>> = {
  'rabbitmq-server': 'upgrade-rolling.ts',
  'erlang-base': 'upgrade-rolling.ts --erlang',
  'esl-erlang': `upgrade-rolling.ts --erlang -e '{"packages": ["rabbitmq-server", "esl-erlang"]}'`,
  haproxy: 'reboot-rolling.ts --upgrade',
  keepalived: 'reboot-rolling.ts --upgrade',
};

/** needrestart's configuration is Perl code, and includes conf.d. This prints the services that it does not exempt. */
const NOT_EXEMPT = String.raw`do shift;
exit if $nrconf{restart} eq "l";
my %overrides = %{$nrconf{override_rc} || {}};
my @exempt = (@{$nrconf{blacklist_rc} || []}, grep { !$overrides{$_} } keys %overrides);
for my $name (@ARGV) { print "restarts $name\n" unless grep { "$name.service" =~ /$_/ } @exempt }`;

export const askUpdates = defineFact<Updates>({
  name: 'automatic and pending updates',
  script: sh`if command -v needrestart >/dev/null; then
  set --
  for name in ${SERVICES}; do if systemctl is-active -q "$name"; then set -- "$@" "$name"; fi; done
  perl -e ${NOT_EXEMPT} /etc/needrestart/needrestart.conf "$@"
fi
if command -v unattended-upgrade >/dev/null; then
  echo unattended
  apt-config dump --format 'exempt %v%n' Unattended-Upgrade::Package-Blacklist
  apt-mark showhold | sed 's/.*/exempt &$/'
fi
if command -v apt-cache >/dev/null; then LC_ALL=C apt-cache policy ${Object.keys(PLAYBOOKS)} 2>/dev/null; fi`,
  parse({ stdout }) {
    const installed = [...stdout.matchAll(/^(\S+):\n +Installed: (\d\S*)\n +Candidate: (\S+)/gm)]
      .map(([, name = '', current, version = '']) => ({ name, current, version }))
      .filter(({ name }) => name in PLAYBOOKS);
    const exempt = stdout.match(/(?<=^exempt ).+/gm) ?? [];
    const isExempt = (name: string) => exempt.some((pattern) => patternMatches(`^(?:${pattern})`, name));
    return {
      restarted: stdout.match(/(?<=^restarts ).+/gm) ?? [],
      unattended: /^unattended$/m.test(stdout)
        ? installed.flatMap(({ name }) => (isExempt(name) ? [] : name))
        : [],
      pending: installed.filter(({ current, version }) => version !== current && version !== '(none)'),
    };
  },
});

/** One note for all hosts with the same finding. @param answers by host */
export function updateNotes(answers: ReadonlyMap<string, Updates> = new Map()): readonly string[] {
  const notes = [...answers].flatMap(([host, { restarted, unattended, pending }]) => {
    const risks = [
      ...(unattended.length > 0
        ? [`unattended-upgrades can update and restart ${unattended.join(', ')}`]
        : []),
      ...(restarted.length > 0 ? [`needrestart can restart ${restarted.join(', ')}`] : []),
    ];
    const texts = [
      ...(risks.length > 0
        ? [
            `${risks.join(', and ')} without draining clients; set rabbit_automatic_updates: exclude in the group all, and run ts-play site.ts`,
          ]
        : []),
      ...pending.map(
        ({ name, version }) => `${name} ${version} is available: ts-play ${PLAYBOOKS[name]} installs it`,
      ),
    ];
    return texts.map((text) => [host, text] as const);
  });
  return withHosts(notes);
}
