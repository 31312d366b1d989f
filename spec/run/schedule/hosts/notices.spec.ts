import assert from 'node:assert/strict';
import { defineTask, file, type RunEvent, secret, sh, type Task } from '../../../../lib/index.ts';
import { handlerTask, notifierIds } from '../../../../lib/model/handler.ts';
import { playbookNote } from '../../../../lib/model/handler-notes.ts';
import { withoutContent } from '../../../../lib/run/schedule/hosts/file-content.ts';
import { OrphanedHandlers } from '../../../../lib/run/schedule/hosts/orphaned-handlers.ts';
import { SecretFiles } from '../../../../lib/run/schedule/hosts/secret-files.ts';
import { joinNotices } from '../../../../lib/run/schedule/hosts/session-hooks.ts';
import { thingType } from '../../things.ts';

const config = file({ path: '/conf', content: '' });

describe('a pending handler of an earlier run', () => {
  const handler = handlerTask('web', { name: 'reload', script: sh`:` });
  const path = `/owed/${handler.markerPrefix}1`;
  function eventsAfter(
    steps: readonly (readonly Task[])[],
    { play = '', playbook = undefined as string | undefined, isDrift = undefined as true | undefined } = {},
  ) {
    const [orphans, events, others]: [OrphanedHandlers, RunEvent[], string[]] = [
      new OrphanedHandlers(),
      [],
      [],
    ];
    const { onNotice } = joinNotices([orphans.notices('h'), { onNotice: (text) => void others.push(text) }]);
    onNotice(`marker ${path} ${notifierIds('web', 'reload', play, config)[0]},${playbookNote('site')}`);
    onNotice('timer');
    assert.equal(others.at(-1), 'timer');
    for (const tasks of steps) orphans.addStep({ host: 'h', play: 'p', role: 'web' }, tasks, tasks, true);
    orphans.report((event) => void events.push(event), {
      playbook: { name: playbook ?? 'site', origin: () => 'project' },
      hasSeenAll: playbook !== undefined,
      isLimited: false,
      isDrift: isDrift ?? false,
    });
    return events.map((event) =>
      event.type === 'task' && event.error
        ? `${event.error.code} ${event.error.what} ${event.error.next}`
        : event,
    );
  }

  it('is reported if its task no longer notifies it', () => {
    for (const play of ['', 'p'])
      assert.match(
        eventsAfter([[config, handlerTask('web', { name: 'reload', script: sh`other` })], []], {
          play,
        }).join(),
        /^orphaned-handler .*"file \/conf" no longer.* --run \w+, .*--run$/,
      );
  });

  it('is not reported if any step has it', () => {
    assert.deepEqual(
      eventsAfter([[handler, handlerTask('web', { name: 'other', script: sh`:` })], [config]]),
      [],
    );
  });

  it('is reported without its task only if its whole playbook has run on the host', () => {
    assert.match(eventsAfter([[]], { playbook: 'site' }).join(), /no task notifies it/);
    assert.deepEqual(
      [
        eventsAfter([[]]),
        eventsAfter([[]], { playbook: 'other' }),
        eventsAfter([], { playbook: 'site' }),
        eventsAfter([[config]], { play: 'other' }),
      ].flat(),
      [],
    );
  });

  it('counts as drift', () => {
    assert.deepEqual(eventsAfter([[config]], { isDrift: true })[1], {
      type: 'task',
      id: `h:${path}`,
      play: 'pending handlers',
      role: 'web',
      host: 'h',
      task: 'reload',
      status: 'would change',
      changes: [{ what: 'pending', to: 'run' }],
      durationMs: 0,
    });
  });
});

describe('file content in the output', () => {
  it('is masked only for a script that encodes a file', () => {
    const long = 'Ab1+'.repeat(19);
    for (const [text, masked = text] of [
      [`${'a1'.repeat(32)}  /f`, '***  /f'],
      [`x ${long}\n${long} Ab1= y`, 'x *** y'],
      [`x '${long} Ab1='`, "x '***'"],
      [`x ${long} Ab1=`, 'x ***'],
      [" aGk1aGk='\n1Gk=", " ***'\n***"],
      ['file\n0644\nHello\nan Item'],
    ] as const) {
      for (const script of [sh`base64 <f`, sh`crontab -l | base64`])
        assert.equal(withoutContent(text, script), masked);
      assert.equal(withoutContent(text, sh`cat | base64 -d`), text);
    }
  });

  it('is secret in every diff of a path to which any task writes a secret', () => {
    const files = new SecretFiles();
    files.add([config, file({ path: '/key', content: secret('hunter-1') })]);
    assert.deepEqual(
      [
        files.has(undefined, '/key'),
        files.has(file({ path: '/key', content: '' }), undefined),
        files.has(config, '/conf'),
        files.has(config, undefined),
      ],
      [true, true, false, false],
    );
    const resources = ['/key', '/other'].map((id) => ({ kind: 'file', id, state: { type: 'file' } }));
    const tree = defineTask({ ...thingType, resources: () => resources })({
      name: 't',
      value: '',
    });
    assert.deepEqual(
      ['/other', '/key', 'unnamed'].map((path) => files.has(tree, path)),
      [false, true, true],
    );
  });
});
