import assert from 'node:assert/strict';
import type { Shell } from '../../../../lib/host/session.ts';
import type { Probe } from '../../../../lib/model/fact.ts';
import { withLoginShell } from '../../../../lib/run/schedule/hosts/login-shell.ts';
import { sh } from '../../../../lib/util/sh.ts';

describe("the login shell beside the play's shell", () => {
  const [own, other] = [
    { script: sh`a`, as: 'ops' },
    { script: sh`b`, as: 'ann' },
  ];
  const change = { title: 't', apply: { script: sh`change` }, onLine() {} };
  function open(playReply: unknown = { code: 0 }) {
    const log: string[] = [];
    const shellOf = (name: string, reply: unknown) => {
      const answer = ({ script, as = '' }: Probe) => `${name} ${script} ${as}`.trim();
      return {
        poll: answer,
        ask: (probes: Probe[]) => probes.map(answer),
        outdate: () => log.push(`${name} outdate`),
        download: (path: string) => log.push(`${name} ${path}`),
        apply(...[{ apply, recording, as }, probes]: Parameters<Shell['apply']>) {
          log.push([name, as, recording?.before, apply.script].filter(Boolean).join(' '));
          return { reply, answers: probes.map(answer) };
        },
      } as unknown as Shell;
    };
    return { log, shell: withLoginShell(shellOf('play', playReply), shellOf('login', { code: 0 }), 'ops') };
  }

  it('gets only the requests of the login user', async () => {
    const { shell, log } = open();
    assert.deepEqual(await shell.ask([other, own]), ['play b ann', 'login a']);
    assert.deepEqual(
      [other, own].map((probe) => shell.poll(probe, {} as never)),
      ['play b ann', 'login a'],
    );
    assert.deepEqual((await shell.apply(change, [own, other])).answers, [undefined, 'play b ann']);
    assert.deepEqual((await shell.apply({ ...change, as: 'ops' }, [other, own])).answers, [
      undefined,
      'login a',
    ]);
    await shell.download('/f', '/g');
    shell.outdate();
    assert.equal(log.join(), 'play change,login change,play /f,play outdate');
  });

  it("leaves the records to the play's shell", async () => {
    const { shell, log } = open();
    await shell.apply({ ...change, as: 'ops', recording: { before: sh`old`, after: sh`new` } }, []);
    assert.deepEqual(log, ['play old :', 'login change', 'play new :']);
  });

  it('changes nothing if the marker of a handler cannot be written', async () => {
    for (const reply of [{ code: 1 }, 'died']) {
      const { shell, log } = open(reply);
      assert.deepEqual(
        [(await shell.apply({ ...change, as: 'ops', before: sh`mark` }, [])).reply, log],
        [reply, ['play :\nmark']],
      );
    }
  });
});
