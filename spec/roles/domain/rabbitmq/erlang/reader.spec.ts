import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { type Fact, lines, secret, sh } from '../../../../../lib/index.ts';
import { Redactor } from '../../../../../lib/util/secrets/redact.ts';
import { parameter } from '../../../../../roles/domain/rabbitmq/entities/parameter.ts';
import { brokerWord, brokerWriter, hiding } from '../../../../../roles/domain/rabbitmq/erlang/call.ts';
import { answerIn, brokerReader, saidRunning } from '../../../../../roles/domain/rabbitmq/erlang/reader.ts';
import { HOSTILE, inEveryShell } from '../../../../support/sandbox.ts';
import { packed } from '../packed.ts';

const askText = brokerReader<[unknown], unknown>('prelude:text', { name: 'a text' });
const write = brokerWriter<[unknown]>('prelude:text');

describe('an answer of a broker', () => {
  const data = { name: 'ünï "x"', list: [1, null, true], long: 'x'.repeat(500) };
  const printed = (stdout: string) => ({ code: 0, stdout, stderr: '' });

  it('is decoded in every format in which it is printed', () => {
    assert.deepEqual(answerIn(packed(data)), { state: 'answered', value: data });
    assert.deepEqual(askText(1).parse(packed(data, 'warning: latin1\n')), data);
    assert.deepEqual(askText.certain(1).parse(packed(data)), data);
  });

  it('is undefined for null and for a stopped broker', () => {
    for (const fact of [askText(1), askText.certain(1)])
      assert.deepEqual([packed(null), printed('')].map(fact.parse), [undefined, undefined]);
  });

  it('is unknown for a silent broker and after an error, which a guard refuses', () => {
    const failed = printed(`{ok, ["TSPLAY:!", "${btoa('badarg')}", ":END"]}`);
    assert.deepEqual(askText.answer(1).parse(failed), { state: 'failed', why: 'badarg' });
    assert.equal(askText(1).parse(failed), undefined);
    assert.throws(() => askText.certain(1).parse(failed), /answers with an error: badarg/);
    assert.throws(() => askText.certain(1).parse(printed('TSPLAY-SILENT ')), /runs, but does not answer/);
  });
});

inEveryShell('a call of a broker', (box) => {
  const calls = (erlCall: string, ctl: string, unit = 'exit 0') => {
    box().standIn('systemctl', unit);
    box().standIn('hostname', 'echo a');
    // Everything that a process list could show goes to one file, stdin to another.
    const record = `printf '%s\\n' "$0 $*" >>@ROOT@/argv; env >>@ROOT@/argv; cat >>@ROOT@/stdin`;
    box().standIn('erl_call', `${record}\n${erlCall}`);
    box().standIn('runuser', `${record}\n${ctl}`);
  };
  const prints = (stdout: string) => `cat <<'END'\n${stdout}\nEND\n`;
  const seen = (file: string) => readFileSync(box().path(file), 'utf8');
  const sentData = () => /base64:decode\("([^"]+)"\)/.exec(seen('stdin'))?.[1] ?? '';
  const ask = async <T>(fact: Fact<T>) => fact.parse(await box().run(fact.script));

  it('uses erl_call, and sends arguments as data', async () => {
    calls(prints(packed({ a: 1 }).stdout), 'exit 9');
    assert.deepEqual(await ask(askText('"), halt(), ("')), { a: 1 });
    assert.deepEqual(JSON.parse(atob(sentData())), ['"), halt(), ("']);
    assert.doesNotMatch(seen('stdin'), /halt/);
    assert.doesNotMatch(seen('argv'), /rabbitmqctl/);
  });

  it('asks several questions at once, with each function once', async () => {
    const facts = [askText(1), brokerReader<[unknown], unknown>('prelude:texts', { name: 'texts' })([])];
    const items = facts.flatMap(({ joint }) => (joint ? [joint.item] : []));
    const probe = facts[0]?.joint?.probe;
    assert.ok(probe && probe === facts[1]?.joint?.probe);
    const both = [packed({ a: 1 }), packed({ b: 2 })].map(({ stdout }) => stdout.replace('{ok, ', ''));
    calls(prints(`{ok, ${both.join(', ')}}`), 'exit 9');
    const split = async () =>
      probe.split(await box().run(probe.script(items)), items)?.map((each) => answerIn(each));
    assert.deepEqual(
      (await split())?.map(({ value }) => value),
      [{ a: 1 }, { b: 2 }],
    );
    assert.equal(seen('argv').match(/erl_call -sname/g)?.length, 1);
    assert.equal(seen('stdin').match(/Prelude@text = /g)?.length, 1);
    // One answer for two questions is a mistake: each fact then runs its own script.
    assert.equal(probe.split(packed({ a: 1 }), items), undefined);
    calls(':', ':');
    assert.deepEqual(
      (await split())?.map(({ state }) => state),
      ['silent', 'silent'],
    );
  });

  it('asks a question with a time limit alone, and for longer than that', () => {
    const slow = brokerReader<[], unknown>('cluster:state', { name: 'slow', timeLimit: 600 })();
    assert.equal(slow.joint, undefined);
    assert.match(String(slow.script), /-r -timeout 610 /);
  });

  it('uses rabbitmqctl when erl_call does not answer', async () => {
    calls('exit 1', prints(packed({ a: 2 }, 'warning\n').stdout));
    assert.deepEqual(await ask(askText(1)), { a: 2 });
    calls('exit 127', 'echo ts_play_done');
    assert.equal((await box().run(write(1), { setE: true })).code, 0);
  });

  it('reports invalid Erlang instead of a silent broker', async () => {
    for (const [erlCall, ctl, pattern] of [
      [
        prints(`{error, "*** syntax error before: 'end'"}`),
        'exit 65',
        /an .erl file .* syntax error before: 'end'/,
      ],
      [
        prints(`{error, "*** eval: {'EXIT',{{unbound_var,'X'},[]}}"}`),
        'exit 70',
        /an .erl file .*unbound_var/,
      ],
      ['exit 127', 'echo "Evaluation failed: head mismatch"; exit 65', /an .erl file .*head mismatch/],
    ] as const) {
      calls(erlCall, ctl);
      await assert.rejects(ask(askText(1)), pattern);
    }
    calls(prints(`{error, "*** eval: {'EXIT',{undef,[]}}"}`), 'exit 69');
    assert.equal((await ask(askText.answer(1))).state, 'silent');
  });

  it('finds a broker stopped only if nothing of it runs, also after the slow try', async () => {
    calls('exit 1', 'echo "Error: no node"; exit 69');
    assert.deepEqual(await ask(askText.answer(1)), { state: 'silent', why: 'Error: no node' });
    calls('exit 1', ': >@ROOT@/stopped; exit 69', '[ ! -e @ROOT@/stopped ]');
    assert.deepEqual(await ask(askText.answer(1)), { state: 'stopped' });
  });

  it('tells a script whether the application runs', async () => {
    for (const [end, code] of [
      [':END-RUNNING', 0],
      [':END', 1],
    ] as const) {
      calls(prints(packed(1).stdout.replace(':END', end)), 'exit 9');
      const reply = await box().run(lines(askText.script(1), saidRunning));
      assert.deepEqual([reply.code, answerIn(reply).value], [code, 1]);
    }
  });

  it('gives a script a word, or the reason why there is none', async () => {
    const script = lines(brokerWord<[]>('cluster:state')(), sh`echo "$answer"`);
    for (const [word, ...tools] of [
      ['booting', `echo '{ok, "TSPLAY=booting:END"}'`, 'exit 9', 'exit 0'],
      ['idle', 'exit 127', `echo '~c"TSPLAY=idle:END"'`, 'exit 0'],
      ['failed', `echo '{ok, "TS-PLAY FAILED: undef"}'`, 'exit 9', 'exit 0'],
      ['silent', 'exit 1', 'exit 69', 'exit 0'],
      ['stopped', 'exit 1', 'exit 69', 'exit 3'],
    ] as const) {
      calls(tools[0], tools[1], tools[2]);
      assert.equal((await box().run(script, { setE: true })).stdout, word);
    }
  });

  for (const password of HOSTILE.filter((text) => text.length > 3)) {
    it(`sends ${JSON.stringify(password)} only to stdin`, async () => {
      calls('echo "{ok, ts_play_done}"', 'exit 9');
      const script = lines(hiding([secret(password)]), write({ users: [{ password: secret(password) }] }));
      assert.equal((await box().run(script, { setE: true })).code, 0);
      const data = sentData();
      assert.deepEqual(JSON.parse(Buffer.from(data, 'base64').toString('utf8')), [{ users: [{ password }] }]);
      for (const shown of [seen('argv'), String(script)])
        assert.ok(!shown.includes(password) && !shown.includes(data));
      assert.ok(!existsSync(box().path('pwned')));
    });
  }

  it('fails a change with the broker’s error, or if it does not answer', async () => {
    for (const [erlCall, unit, pattern] of [
      [`echo '{ok, "TS-PLAY FAILED: {no_such_vhost,x}"}'`, 'exit 0', /no_such_vhost/],
      ['exit 1', 'exit 0', /^Error: no node/],
      ['exit 1', 'exit 3', /the broker does not answer/],
    ] as const) {
      calls(erlCall, 'echo "Error: no node"; exit 69', unit);
      const { code, stderr } = await box().run(write(1), { setE: true });
      assert.equal(code, 1);
      assert.match(stderr, pattern);
    }
  });
});

describe('a secret in the error of a broker', () => {
  const password = 'first-é"second<third';
  const script = write({ password: secret(password) });
  const errors = {
    'escaped for HTML, without what is not ASCII': 'first-\\\\\\"second&lt;third',
    'as bytes': Buffer.from(password).join(),
    'as characters': [...password].map((each) => each.codePointAt(0)).join(),
    'in the encoded arguments': Buffer.from(JSON.stringify([{ password }])).toString('base64'),
  };
  for (const [how, error] of Object.entries(errors))
    it(`is hidden ${how}`, () => {
      const redactor = new Redactor();
      redactor.add(...script.secrets);
      assert.match(redactor.clean(`refused: ${error}.`), /^refused: \*\*\*([\\"]+\*\*\*&lt;\*\*\*)?\.$/);
    });

  it('includes the passwords of a runtime parameter, which the broker still gets', () => {
    const value = { uri: ['amqp://u:in-the-uri@host/x'], password: 'a-property', queue: 'orders' };
    const wanted = { vhost: '/', component: 'shovel', name: 's', value };
    const { secrets } = write(parameter(wanted).edits({} as never, []));
    const redactor = new Redactor();
    redactor.add(...secrets);
    assert.equal(redactor.clean(JSON.stringify(value)), '{"uri":["***"],"password":"***","queue":"orders"}');
    const sent = secrets.map((each) => Buffer.from(each.reveal(), 'base64').toString());
    assert.ok(sent.some((json) => json.includes(JSON.stringify(wanted))));
  });
});
