import assert from 'node:assert/strict';
import { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import type { Report } from '../../../../../lib/index.ts';
import {
  definitionsFirst,
  SAVED_FOLDER,
} from '../../../../../roles/domain/rabbitmq/entities/definitions-saved.ts';
import { inEveryShell, look } from '../../../../support/sandbox.ts';

inEveryShell('the definitions that are saved before a change', (box) => {
  const EXPORTED = '{"users":[{"name":"app"}]}';
  const folder = () => box().path(SAVED_FOLDER);
  const broker = (answer: string) => {
    for (const tool of ['hostname', 'systemctl']) box().standIn(tool);
    box().standIn('erl_call', `echo '{ok, "TSPLAY=rabbitmq-cluster-id-x_1:END"}'`);
    box().standIn('runuser', `printf '%s\\n' 'a warning' '${answer}'`);
  };
  const save = async () => {
    const [task] = definitionsFirst({ check: true, report: () => {} }, ['a']);
    assert.ok(task);
    return box().run((await look(box(), task)).apply().script, { setE: true });
  };
  beforeEach(() => box().rebase('/var/lib/ts-play/'));

  it('are a valid file with the id of the cluster, which only root can read', async () => {
    broker(EXPORTED);
    assert.equal((await save()).code, 0);
    const [name = '', ...others] = readdirSync(folder());
    assert.deepEqual(others, []);
    assert.equal(statSync(`${folder()}/${name}`).mode & 0o777, 0o600);
    assert.deepEqual(JSON.parse(readFileSync(`${folder()}/${name}`, 'utf8')), {
      cluster_id: 'rabbitmq-cluster-id-x_1',
      users: [{ name: 'app' }],
    });
  });

  it('are the last ten', async () => {
    broker(EXPORTED);
    mkdirSync(folder(), { recursive: true });
    for (const i of '123456789ab') writeFileSync(`${folder()}/2000${i}.json`, '');
    await save();
    const names = readdirSync(folder()).sort();
    assert.deepEqual([names.length, names[0]], [10, '20003.json']);
  });

  it('end the run if the broker exports none', async () => {
    broker('Error: no');
    const { code, stderr } = await save();
    assert.equal(code, 1);
    assert.match(stderr, /has printed no definitions/);
    assert.deepEqual(
      readdirSync(folder()).filter((name) => name.endsWith('.json')),
      [],
    );
  });
});

describe('saving the definitions', () => {
  it('uses two hosts, and reports the file and the command that restores it', () => {
    const reports: Report[] = [];
    const tasks = definitionsFirst({ check: false, report: (each) => void reports.push(each) }, [
      'a',
      'b',
      'c',
    ]);
    assert.deepEqual(
      tasks.map(({ options }) => options.on),
      ['a', 'b'],
    );
    assert.match(reports[0]?.text ?? '', /definitions\/\d{8}-\d{6}\.json on a and b\n.*restore\.ts/);
    assert.deepEqual(definitionsFirst({ check: false, report: () => assert.fail() }, []), []);
  });
});
