import assert from 'node:assert/strict';
import { takenOutType } from '../../../../../roles/domain/markers/out-of-service.ts';
import { seenUp, serverBehind } from '../../../../../roles/domain/rolling/brokers/server.ts';
import { inEveryShell } from '../../../../support/sandbox.ts';

const HEAD = '1\n# be_id be_name srv_id srv_name srv_addr srv_op_state srv_admin_state srv_uweight';
const servers = (op: number, admin: number) =>
  `${HEAD}\n2 rabbitmq_cluster 1 mq1 192.0.2.11 ${op} ${admin} 1\n`;
const mq1 = { name: 'mq1', address: '192.0.2.11', port: 5672 };
const component = serverBehind(mq1);
const seen = (stdout: string) => takenOutType.fact(component).parse({ code: 0, stdout, stderr: '' });

describe('a broker behind a proxy', () => {
  it('is in or out of service by its administrative state, whatever its health', () => {
    const states = [servers(2, 0), servers(0, 0), servers(2, 8), servers(2, 1), servers(2, 4), HEAD, ''].map(
      (text) => seen(text).state,
    );
    assert.deepEqual(states, ['in', 'in', 'out', 'out', 'out', 'none', 'none']);
  });

  it('is marked when a run of ts-play took it out', () => {
    assert.deepEqual(seen(`marked\n${servers(2, 8)}`), { state: 'out', marked: true });
    assert.deepEqual(seen('marked\n'), { state: 'none', marked: true });
    assert.throws(() => seen('Permission denied'), /unexpected answer from HAProxy/);
  });

  it('is waited for until HAProxy sends it clients, if HAProxy runs', () => {
    const waits = (stdout: string) =>
      seenUp(mq1, 'p').assess({ code: 0, stdout, stderr: '' }, []).changes.length > 0;
    for (const text of [servers(2, 0), HEAD, '']) assert.equal(waits(text), false, text);
    for (const text of [servers(0, 0), servers(1, 0), servers(2, 8)]) assert.equal(waits(text), true, text);
  });
});

inEveryShell('taking a broker out of a proxy', (box) => {
  it('succeeds when HAProxy does not run', async () => {
    box().rebase('/run/haproxy/');
    assert.equal((await box().run(component.remove, { setE: true })).code, 0);
    const look = await box().run(component.probe);
    assert.deepEqual([look.code, look.stdout, look.stderr], [0, '', '']);
  });
});
