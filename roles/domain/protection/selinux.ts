import { type Change, defineFact, defineTask, sh } from '../../../lib/index.ts';
import type { SelinuxWant } from './needs.ts';

interface Policy {
  /** Whether each is on, now and after a reboot. */
  readonly booleans: ReadonlyMap<string, boolean>;
  /** Local changes come first, because they override the policy. */
  readonly labels: readonly { readonly type: string; readonly ports: string }[];
}

function askPolicy({ booleans, ports }: SelinuxWant) {
  return defineFact<Policy>({
    name: 'SELinux policy',
    script: sh`${booleans ? sh`semanage boolean -l` : sh`:`} && ${ports ? sh`semanage port -l -C && semanage port -l` : sh`:`}`,
    parse({ code, stdout, stderr }) {
      if (code !== 0) throw new Error(`semanage can't read the policy: ${stderr}`);
      const rows = [...stdout.matchAll(/^(\w+) +\((\w+) *, *(\w+)\)/gm)];
      return {
        booleans: new Map(rows.map(([, name = '', now, kept]) => [name, now === 'on' && kept === 'on'])),
        labels: [...stdout.matchAll(/^(\w+) +tcp +(.+)$/gm)].flatMap(([, type = '', list = '']) =>
          list
            .trim()
            .split(', ')
            .map((each) => ({ type, ports: each })),
        ),
      };
    },
  });
}

/** The narrowest label that has all these ports. */
function labelOf({ labels }: Policy, ports: string) {
  const first = (range: string) => Number.parseInt(range, 10);
  const last = (range: string) => Number(range.split('-').at(-1));
  const size = (range: string) => last(range) - first(range);
  return labels
    .filter((each) => first(each.ports) <= first(ports) && last(ports) <= last(each.ports))
    .sort((a, b) => size(a.ports) - size(b.ports))[0];
}

function editsOf(
  policy: Policy,
  { booleans = [], ports = [], types = [] }: SelinuxWant,
): readonly { readonly change: Change; readonly command: string }[] {
  const to = policy.labels.find(({ type }) => type === types[0])?.type;
  return [
    ...booleans
      .filter((name) => policy.booleans.get(name) === false)
      .map((name) => ({ change: { what: name, from: 'off', to: 'on' }, command: `boolean -m --on ${name}` })),
    ...ports.map(String).flatMap((port) => {
      const label = labelOf(policy, port);
      if (to === undefined || types.includes(label?.type ?? '')) return [];
      const command = `port ${label?.ports === port ? '-m' : '-a'} -t ${to} -p tcp ${port}`;
      return [{ change: { what: `port ${port}`, from: label?.type, to }, command }];
    }),
  ];
}

/** Booleans and port labels, in one transaction: each one compiles the whole policy. */
export const selinux = defineTask<SelinuxWant, Policy>({
  name: 'selinux',
  title: ({ booleans = [], ports = [] }) => `SELinux allows ${[...booleans, ...ports].join(', ')}`,
  claims: ({ booleans = [], ports = [] }) =>
    Object.fromEntries([...booleans, ...ports].map((each) => [`selinux ${each}`, 'allowed'])),
  fact: askPolicy,
  diff: (policy, want) => editsOf(policy, want).map(({ change }) => change),
  apply: (want, _changes, policy) =>
    sh`printf '%s\n' ${editsOf(policy, want).map(({ command }) => command)} | semanage import`,
});
