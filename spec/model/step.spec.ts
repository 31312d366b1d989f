import assert from 'node:assert/strict';
import { defineRole, file, type StepContext, step } from '../../lib/index.ts';
import { nameOfStep } from '../../lib/model/step.ts';

describe('step', () => {
  const context = {} as StepContext<object>;

  it('knows the variables of its role', () => {
    const { definition } = defineRole({
      name: 'motd',
      description: 'Greets.',
      prefix: 'motd_',
      vars: {
        type: 'object',
        additionalProperties: false,
        properties: { motd_text: { type: 'string', default: 'hello', description: 'The text.' } },
      },
      steps: [
        step('write', () => (host) => [file({ path: '/etc/motd', content: host.vars.motd_text })]),
        step('look', async ({ hosts, warn }) => {
          if (hosts.length === 0) return;
          // @ts-expect-error the role has no such variable
          warn(hosts[0]?.vars.motd_txet);
        }),
        ({ hosts, warn }) => warn(hosts.map(({ vars }) => vars.motd_text).join()),
      ],
    });
    assert.deepEqual(definition.steps.map(nameOfStep), ['write', 'look', undefined]);
    assert.deepEqual(
      definition.steps.map(({ length }) => length),
      [0, 1, 1],
    );
  });

  it('gives no tasks if its function returns nothing', async () => {
    for (const body of [() => {}, async () => {}])
      assert.deepEqual((await step('look', body)(context))({} as never), []);
  });

  it('refuses a name that is not one short line, and a missing function', () => {
    const body = () => {};
    for (const [name, given, message] of [
      [body, undefined, /first argument of step\(\) is not its name/],
      [' ', body, /name of a step is empty/],
      ['a\nb', body, /"a\\nb" has a line break or a control character/],
      ['\u001b[2J', body, /control character/],
      ['x'.repeat(61), body, /more than 60 characters/],
      ['start', [], /"start" has no function/],
    ] as const)
      assert.throws(() => step(name as never, given as never), message);
    assert.equal(nameOfStep(step('启'.repeat(60), body)), '启'.repeat(60));
  });
});
