import assert from 'node:assert/strict';
import { gatheredFacts } from '../../../../lib/facts/gathered.ts';
import { sh } from '../../../../lib/index.ts';
import { FACTS } from '../../../../lib/inventory/facts/names.ts';
import { simplified } from '../../../../lib/template/values.ts';
import { Agent } from './agent.ts';

/** These change from one moment or process to the next. */
const CHANGING = /^(?:env|date_time\.(?!tz)|uptime)|free|used|cached|size_available/;
/** A second address, a bridge, a default route, a domain and local facts. The namespaces end with the script. */
const HISTORY = sh`ip link set lo up; ip link add br-ex type bridge; ip link set br-ex up
ip addr add 198.51.100.70/26 brd + dev br-ex; ip addr add 198.51.100.71/26 dev br-ex; ip route add default via 198.51.100.65
mkdir -p /etc/ansible; mount -t tmpfs none /etc/ansible; cd /etc/ansible; mkdir facts.d
echo '{"a": [1]}' >facts.d/one.fact; printf '[main]\nKey = 1\n' >facts.d/two.fact
echo "198.51.100.70 $(uname -n).example.org $(uname -n)" >hosts; mount --bind hosts /etc/hosts`;

/** Compares the facts of a host with those of Ansible's module `setup`. */
export async function compareFacts(host: string): Promise<void> {
  const agent = await Agent.start(host, { withAnsible: true });
  const fact = gatheredFacts();
  const both = sh`export LC_ALL=C; cd /opt/oracle
echo '{"ANSIBLE_MODULE_ARGS": {}}' | python3 -m ansible.modules.setup; echo @ours; ${fact.script}`;
  try {
    for (const script of [
      sh`set +e; ${both}`,
      sh`unshare -nm sh -c ${sh`mount -t sysfs none /sys; ${HISTORY}; ${both}`.reveal()}`,
    ]) {
      const [json = '', stdout = ''] = (await agent.shell(script)).split('\n@ours\n');
      const theirs = JSON.parse(json).ansible_facts;
      const ours = Object(simplified(fact.parse({ code: 0, stdout, stderr: '' }).ansible));
      const names = [...new Set([...FACTS, ...Object.keys(ours)])];
      assert.deepEqual(
        names.flatMap((name) => differences(name, ours[name], theirs[`ansible_${name}`])),
        [],
      );
    }
  } finally {
    agent.close();
  }
}

/** Ansible's maps may have more keys, and it lists interfaces in any order. */
function differences(path: string, ours: unknown, theirs: unknown): readonly string[] {
  if (CHANGING.test(path)) return [];
  if (path === 'interfaces') for (const list of [ours, theirs]) Object(list).sort();
  const keys = typeof ours === 'object' ? Object.keys({ ...ours, ...(Array.isArray(theirs) && theirs) }) : [];
  if (keys.length > 0)
    return keys.flatMap((key) => differences(`${path}.${key}`, Object(ours)[key], Object(theirs)[key]));
  const [own, other] = [JSON.stringify(ours), JSON.stringify(theirs)];
  // Ansible adds this to the kernel's options of a mount.
  return own === other?.replace(',bind', '') ? [] : [`${path}: ts-play ${own}, Ansible ${other}`];
}
