import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import {
  askErlang,
  erlangData,
  erlangProbe,
  parseAnswer,
} from '../../../../../roles/domain/rabbitmq/erlang/ask-erlang.ts';
import { writer } from '../../../../../roles/domain/rabbitmq/writer/writer.ts';
import { HOSTILE, inEveryShell } from '../../../../support/sandbox.ts';
import { packed } from '../packed.ts';

describe('an answer of a broker', () => {
  const data = { name: 'ünï "x"', list: [1, null, true], long: 'x'.repeat(500) };

  it('is decoded in every format in which it is printed', () => {
    assert.deepEqual(parseAnswer(packed(data)), data);
    assert.deepEqual(parseAnswer(packed(data, 'warning: latin1\n')), data);
  });

  it('is undefined when it is incomplete', () => {
    assert.equal(parseAnswer({ code: 1, stdout: '', stderr: 'no' }), undefined);
    const { stdout } = packed(data);
    assert.equal(parseAnswer({ code: 0, stdout: stdout.slice(0, 60), stderr: '' }), undefined);
  });

  it('is requested with data that is never run as code', () => {
    assert.match(
      erlangData({ name: '"}, os:cmd("x"), {"' }),
      /^rabbit_json:decode\(base64:decode\("[A-Za-z0-9+/=]+"\)\)$/,
    );
  });
});

inEveryShell('the query of a broker', (box) => {
  const calls = (erlCall: string, ctl: string) => {
    box().standIn('systemctl');
    box().standIn('hostname', 'echo a');
    // Everything that a process list could show goes to one file, stdin to another.
    const record = `printf '%s\\n' "$0 $*" >>@ROOT@/argv; env >>@ROOT@/argv; cat >>@ROOT@/stdin`;
    box().standIn('erl_call', `${record}\n${erlCall}`);
    box().standIn('runuser', `${record}\n${ctl}`);
  };
  const answer = (stdout: string) => `cat <<'END'\n${stdout}\nEND\n`;

  it('uses erl_call', async () => {
    calls(answer(packed({ a: 1 }).stdout), 'exit 9');
    const reply = await box().run(askErlang('J = #{},'));
    assert.deepEqual(parseAnswer(reply), { a: 1 });
    assert.ok(!readFileSync(box().path('argv'), 'utf8').includes('rabbitmqctl'));
  });

  it('evaluates the expressions of several facts with one call', async () => {
    const [first, second] = [erlangProbe('J = #{a => 1},'), erlangProbe('J = #{b => 2},')];
    const items = [first, second].flatMap(({ joint }) => (joint ? [joint.item] : []));
    const { probe } = first.joint ?? {};
    assert.ok(probe && probe === second.joint?.probe);
    const both = [packed({ a: 1 }), packed({ b: 2 })].map(({ stdout }) => stdout.replace('{ok, ', ''));
    calls(answer(`{ok, ${both.join(', ')}}`), 'exit 9');
    const replies = probe.split(await box().run(probe.script(items)), items);
    assert.deepEqual(replies?.map(parseAnswer), [{ a: 1 }, { b: 2 }]);
    assert.equal(readFileSync(box().path('argv'), 'utf8').match(/erl_call -sname/g)?.length, 1);
    // One answer for two expressions is a mistake: each fact then runs its own script.
    assert.equal(probe.split(packed({ a: 1 }), items), undefined);
    calls(':', ':');
    const none = probe.split(await box().run(probe.script(items)), items);
    assert.deepEqual(none?.map(parseAnswer), [undefined, undefined]);
  });

  it('uses rabbitmqctl when erl_call does not answer', async () => {
    calls('exit 1', answer(packed({ a: 2 }, 'warning\n').stdout));
    assert.deepEqual(parseAnswer(await box().run(askErlang('J = #{},'))), { a: 2 });
    calls(':', ':');
    assert.equal(parseAnswer(await box().run(askErlang('J = #{},'))), undefined);
  });

  for (const password of HOSTILE.filter((text) => text.length > 3)) {
    it(`sends ${JSON.stringify(password)} only to stdin`, async () => {
      calls('echo "{ok, ts_play_done}"', 'exit 9');
      const edit = { do: 'import', definitions: { users: [{ name: 'u', password }] } } as const;
      const script = writer.edit([edit]);
      assert.equal((await box().run(script, { setE: true })).code, 0);
      const sent = readFileSync(box().path('stdin'), 'utf8');
      const [, data = ''] = /base64:decode\("([^"]+)"\)/.exec(sent) ?? [];
      assert.deepEqual(JSON.parse(Buffer.from(data, 'base64').toString('utf8')), [[edit]]);
      const argv = readFileSync(box().path('argv'), 'utf8');
      assert.ok(!argv.includes(password) && !argv.includes(data));
      assert.ok(!String(script).includes(password) && !String(script).includes(data));
      assert.ok(!existsSync(box().path('pwned')));
    });
  }

  it('fails with the broker’s error', async () => {
    calls(`echo '{ok, "TS-PLAY FAILED: {no_such_vhost,x}"}'`, 'exit 9');
    const { code, stderr } = await box().run(writer.edit([]), { setE: true });
    assert.equal(code, 1);
    assert.match(stderr, /no_such_vhost/);
  });

  it('fails when the broker does not answer', async () => {
    calls('exit 1', 'exit 69');
    assert.notEqual((await box().run(writer.edit([]), { setE: true })).code, 0);
  });
});
