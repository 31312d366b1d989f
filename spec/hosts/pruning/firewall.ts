import assert from 'node:assert/strict';
import { undoPlaybook } from '../../../lib/adhoc/index.ts';
import { type FirewallWant, firewall, pruned } from '../../../lib/index.ts';
import { host, perform, play, reset, succeeds } from './box.ts';

const PEER = '198.51.100.2';

/** Each lists the rules for the ports from 8000 to 8999. firewalld has each rule twice: running and permanent. */
const PROGRAMS = {
  ufw: {
    list: `ufw status | grep -v v6 | grep ^8 | tr : - | awk '{ print $1 ($2 == "DENY" ? "!" : "") ($3 == "Anywhere" ? "" : "<" $3) }' | sort | xargs`,
    add: (port: string) => `ufw allow ${port.replace('-', ':')}/tcp`,
    stop: 'ufw --force reset',
  },
  firewalld: {
    list: `for option in '' --permanent; do firewall-cmd $option --list-all; done |
sed -nE 's/^ +ports: //p; s/.*address="(.*)" port port="(.*)" protocol="(.*)" (accept|reject)/\\2\\/\\3\\4<\\1/p' |
sed 's/accept//; s/reject/!/' | xargs -n1 | grep ^8 | sort | uniq -c | awk '{ print $2 ($1 == 2 ? "" : "?") }' | xargs`,
    add: (port: string) =>
      `for option in '' --permanent; do firewall-cmd $option --add-port=${port}/tcp; done`,
    stop: 'systemctl disable --now firewalld',
  },
};

export function describeFirewallRules(): void {
  for (const backend of ['ufw', 'firewalld'] as const)
    describe(`with ${backend}`, () => {
      const { list, add, stop } = PROGRAMS[backend];
      const rules = () => host(list);
      const ports = (wants: readonly FirewallWant[], more = {}) =>
        pruned({
          name: 'ports',
          maxRemoved: 9,
          tasks: wants.map((want) => firewall({ backend, ...want })),
          ...more,
        });
      /** Requires exit code 0 and no warning. */
      const quiet = async (...given: Parameters<typeof play>) =>
        assert.equal((await succeeds(play(...given))).said, '');

      before(async () => {
        await reset();
        await host(`apt-get install -qy ${backend} >/dev/null`);
        await succeeds(play([firewall({ backend, port: 22, enabled: true })]));
      });
      after(() => host(stop));

      it(`closes a port that leaves the list, and undo opens it${backend === 'ufw' ? ' @ci' : ''}`, async () => {
        await quiet(ports([{ port: [8001, 8002] }]));
        assert.equal((await play(ports([{ port: 8001 }]), { drift: true })).exitCode, 2);
        assert.equal(await rules(), '8001/tcp 8002/tcp');
        await quiet(ports([{ port: 8001 }]));
        assert.equal(await rules(), '8001/tcp');
        await succeeds(perform(undoPlaybook('all')));
        assert.equal(await rules(), '8001/tcp 8002/tcp');
        await quiet(ports([]));
        assert.equal(await rules(), '');
      });

      it('follows a changed source, protocol, range and ban', async () => {
        await quiet(ports([{ port: [8001, '8100-8200'] }, { port: 8002, from: PEER, state: 'closed' }]));
        assert.equal(await rules(), `8001/tcp 8002/tcp!<${PEER} 8100-8200/tcp`);
        const next = ports([{ port: 8001, from: PEER }, { port: 8001, protocol: 'udp' }, { port: 8150 }]);
        await quiet(next, { check: true });
        await quiet(next);
        assert.equal(await rules(), `8001/tcp<${PEER} 8001/udp 8150/tcp`);
        await quiet(next, { drift: true });
        await quiet(ports([]));
        assert.equal(await rules(), '');
      });

      it('keeps a rule until it has left both blocks, and an older rule until it is adopted', async () => {
        await host(add('8003'));
        const other = (wants: readonly FirewallWant[]) => ports(wants, { name: 'other' });
        await quiet([ports([{ port: [8001, 8003] }]), other([{ port: 8001 }])]);
        const { exitCode, said } = await play([ports([]), other([{ port: 8001 }])]);
        assert.equal(exitCode, 2);
        assert.match(said, /keeps firewall rule 8003\/tcp, which it has not created/);
        assert.equal(await rules(), '8001/tcp 8003/tcp');
        await quiet([ports([], { adopt: true }), other([])]);
        assert.equal(await rules(), '');
      });

      it('keeps the rule for the SSH port of the run', async () => {
        await quiet(ports([{ port: 22 }], { adopt: true }));
        const { exitCode, said } = await play(ports([], { adopt: true }));
        assert.deepEqual([exitCode, /would close the SSH port/.test(said)], [2, true]);
        await quiet(ports([{ port: 22 }]), { drift: true });
      });
    });
}
