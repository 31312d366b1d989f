import { defineFact, sh } from '../../lib/index.ts';

const SERVICES = ['rabbitmq-server', 'epmd', 'haproxy', 'keepalived'];

/** needrestart's configuration is Perl code, and includes conf.d. This prints the services that it does not exempt. */
const NOT_EXEMPT = String.raw`do shift;
exit if $nrconf{restart} eq "l";
my %overrides = %{$nrconf{override_rc} || {}};
my @exempt = (@{$nrconf{blacklist_rc} || []}, grep { !$overrides{$_} } keys %overrides);
for my $name (@ARGV) { print "restarts $name\n" unless grep { "$name.service" =~ /$_/ } @exempt }`;

/** The running services of the cluster that needrestart may restart after a library update. */
export const askNeedrestart = defineFact<readonly string[]>({
  name: 'services that needrestart may restart',
  script: sh`if command -v needrestart >/dev/null; then
  set --
  for name in ${SERVICES}; do if systemctl is-active -q "$name"; then set -- "$@" "$name"; fi; done
  perl -e ${NOT_EXEMPT} /etc/needrestart/needrestart.conf "$@"
fi`,
  parse: ({ stdout }) => stdout.match(/(?<=^restarts ).+/gm) ?? [],
});

/** One note for all affected hosts. @param answers by host */
export function needrestartNotes(
  answers: ReadonlyMap<string, readonly string[]> = new Map(),
): readonly string[] {
  const hosts = [...answers].flatMap(([host, services]) => (services.length > 0 ? host : []));
  if (hosts.length === 0) return [];
  const services = [...new Set([...answers.values()].flat())];
  return [
    `${hosts.join(', ')}: after a library update, needrestart can restart ${services.join(', ')} without draining clients, and from Ubuntu 24.04 on it does so unattended; write the line $nrconf{override_rc}{qr(^(${SERVICES.join('|')}))} = 0; to /etc/needrestart/conf.d/rabbitmq.conf, and apply updates with ts-play reboot-rolling.ts`,
  ];
}
