// The features of the engine, with journals and undo records as users have them.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  action,
  block,
  check,
  command,
  confirmed,
  definePlaybook,
  defineRole,
  directory,
  file,
  flushHandlers,
  line,
  link,
  type Play,
  type Playbook,
  pruned,
  secret,
  sh,
  withResult,
} from '../../../lib/index.ts';
import { applyPlan, resumeRun, runRequest, savePlan, undoRun } from '../../../roles/program/project.ts';
import type { Case } from '../player/case.ts';

const TWO = ['web1', 'web2'];
const THREE = [...TWO, 'web3'];
const reloadApp = { name: 'reload app', script: sh`echo reloaded` };
const config = (content: string) => file({ path: '/srv/app.conf', content }, { notify: reloadApp });
const say = (word: string, options: Parameters<typeof action>[1] = {}) =>
  action({ title: word, run: sh`echo ${word}` }, options);
const failsOn = (host: string, options: Parameters<typeof action>[1] = {}) =>
  action({ title: `fail on ${host}`, run: sh`[ "$(hostname)" != ${host} ]` }, options);

const PLANNED = `import { action, definePlaybook, file, secret, sh } from 'ts-play';
const tasks = [
  file({ path: '/srv/app.conf', content: 'new' }, { notify: { name: 'reload app', script: sh\`echo reloaded\` } }),
  file({ path: '/srv/token', content: secret('k7-example'), mode: '0600' }),
  action({ title: 'deploy', run: sh\`echo deploy\` }),
];
export default definePlaybook({ plays: [{ name: 'web', hosts: 'all', tasks }] });
`;

/** A playbook with one play on all hosts. */
export const site = (tasks: NonNullable<Play['tasks']>, play: Partial<Play> = {}): Playbook =>
  definePlaybook({ name: 'site', plays: [{ name: 'web', hosts: 'all', tasks, ...play }] });

export const ENGINE: Readonly<Record<string, Case>> = {
  'adjacent-changes': {
    async play({ checkAndRun, run }) {
      const playbook = site([
        directory({ path: '/srv/app' }),
        file({ path: '/srv/app/a', content: 'a\n' }),
        file({ path: '/srv/app/b', content: 'b\n', mode: '0600' }),
        link({ path: '/srv/app/c', to: 'a' }),
        say('between'),
        file({ path: '/srv/d', content: 'd\n' }),
        file({ path: '/srv/e', content: 'e\n' }),
      ]);
      await checkAndRun(playbook);
      await run('second run', playbook);
    },
  },
  loops: {
    async play({ checkAndRun, run }) {
      const playbook = site([
        ...['a', 'b', 'c'].map((name) => file({ path: `/srv/${name}`, content: name }, { tags: [name] })),
        ...withResult(say('x y'), ({ stdout }) =>
          stdout
            .trim()
            .split(' ')
            .map((name) => file({ path: `/srv/${name}`, content: name })),
        ),
        action(
          { title: 'second attempt', run: sh`[ -e /srv/tried ] || { : >/srv/tried; exit 1; }` },
          { retry: { attempts: 3, delay: 1 } },
        ),
      ]);
      await run('one tag', playbook, 0, { tags: ['b'] });
      await checkAndRun(playbook);
      await run('drift', site([file({ path: '/srv/a', content: 'other' })]), 2, { drift: true });
    },
  },
  handlers: {
    async play({ checkAndRun, run }) {
      const list = { name: 'safe restart', tasks: [say('drain'), say('resume')] };
      await checkAndRun(
        site([
          config('one\n'),
          file({ path: '/srv/other.conf', content: 'one\n' }, { notify: reloadApp }),
          flushHandlers(),
          file({ path: '/srv/third.conf', content: 'one\n' }, { notify: [list, reloadApp] }),
          check({
            that: 'the file exists',
            probe: sh`test -e /srv`,
            holds: ({ code }) => code === 0 || 'no',
          }),
        ]),
      );
      await run('a failure leaves the handler pending', site([config('two\n'), failsOn('web1')]), 2);
      await run('the playbook has lost the handler', site([say('other')]), 2);
      await checkAndRun(site([config('two\n')]));
    },
  },
  rescue: {
    hosts: TWO,
    play: ({ checkAndRun }) =>
      checkAndRun(
        site([
          ...block({
            tasks: [config('new\n'), flushHandlers(), failsOn('web2'), say('passed')],
            rescue: [config('old\n')],
            always: [say('always')],
          }),
          failsOn('web1', { ignoreFailure: true }),
        ]),
      ),
  },
  delegation: {
    hosts: ['lb1', ...TWO],
    play: ({ checkAndRun }) =>
      checkAndRun(
        site(
          ({ name }) => [
            file({ path: `/srv/${name}.cfg`, content: name }, { on: 'lb1', notify: reloadApp }),
            say('drain', { on: 'lb1' }),
            file({ path: '/srv/own', content: name }),
          ],
          { hosts: 'web*' },
        ),
      ),
  },
  batches: {
    hosts: THREE,
    async play({ checkAndRun, run }) {
      const gates = [{ name: 'healthy', check: async () => [] }];
      await checkAndRun(site([say('deploy')], { serial: [1, 2], gates }));
      await run('a batch fails', site([failsOn('web2')], { serial: 1, undo: [say('revert')] }), 2);
      await run('the failed host goes first', site([say('deploy')], { serial: 2 }));
      await run(
        'anyErrorsFatal',
        site([failsOn('web1'), say('second'), say('third')], { anyErrorsFatal: true }),
        2,
      );
    },
  },
  once: {
    hosts: TWO,
    async play({ checkAndRun, run }) {
      const shared = withResult(
        say('id', { once: true }),
        ({ stdout }) => [file({ path: '/srv/id', content: stdout })],
        { shared: true },
      );
      await checkAndRun(site([say('migrate', { once: true }), ...shared]));
      await run('in batches', site(shared, { serial: 1 }));
      await run('the task fails', site([failsOn('web1', { once: true }), say('later')]), 2);
    },
  },
  'one-at-a-time': {
    hosts: THREE,
    async play({ checkAndRun, run }) {
      const notify = { ...reloadApp, oneAtATime: 'app' };
      await checkAndRun(site([say('join', { oneAtATime: 'app' }), say('configure', { notify })]));
      await run('a task fails', site([failsOn('web2', { oneAtATime: 'app' })]), 2);
      const failing = { name: 'restart app', script: sh`false`, oneAtATime: 'app' };
      await run('a handler fails', site([say('configure', { notify: failing })]), 2);
    },
  },
  guards: {
    play: ({ checkAndRun }) =>
      checkAndRun(
        site([
          command({ run: sh`echo skipped`, unless: sh`true` }),
          command({ run: sh`touch /srv/a`, unless: sh`ls /srv/a`, unlessExitCodes: [2] }),
          command({ run: sh`touch /srv/b`, unless: sh`test -e /srv/b` }),
          command({ run: sh`echo unclear`, unless: sh`ls /missing | grep -q x` }, { ignoreFailure: true }),
          command({ run: sh`echo broken`, unless: sh`missing-program` }),
        ]),
        [0, 2],
      ),
  },
  locks: {
    hosts: TWO,
    async play({ checkAndRun, run }) {
      const lock = { name: 'web', hosts: 'all' };
      const locked = { ...site([say('deploy')]), lock };
      await checkAndRun(locked);
      const meanwhile = async () => {
        await run('meanwhile: the lock is taken', locked, 2);
        await run('meanwhile: the lease is taken', site([say('other')]), 2);
        return [];
      };
      const plays = [
        ...locked.plays,
        {
          name: 'later',
          hosts: 'web1',
          tasks: [say('finish')],
          gates: [{ name: 'others run', at: ['before' as const], check: meanwhile }],
        },
      ];
      await run('a long run', definePlaybook({ name: 'long', lock, plays }));
    },
  },
  pruning: {
    given: 'echo old >/srv/existing',
    async play({ checkAndRun, run, step, context }) {
      const listing = (...names: string[]) =>
        site(
          pruned({
            name: 'sites',
            tasks: names.map((name) => file({ path: `/srv/${name}`, content: name }, { notify: reloadApp })),
          }),
        );
      await checkAndRun(listing('a', 'b', 'c', 'd', 'existing'));
      await checkAndRun(listing('a', 'b', 'c'));
      await run('too many removals', listing('a'), 2);
      await run('confirmed removals', listing('a'), 0, { confirmRemoval: 'sites' });
      await step('undo', 0, () => undoRun(undefined, {}, context));
      await run('the block is gone', site([say('other')]));
    },
  },
  undo: {
    given: 'echo old >/srv/app.conf; echo a=1 >/srv/settings; echo gone >/srv/obsolete',
    async play({ run, step, context }) {
      await run(
        'run',
        site([
          config('new\n'),
          line({ path: '/srv/settings', match: '^a=', line: 'a=2' }),
          file({ path: '/srv/obsolete', state: 'absent' }),
          file({ path: '/srv/token', content: secret('k7-example'), mode: '0600' }),
          say('not covered'),
        ]),
      );
      await step('dry run of undo', 0, () => undoRun(undefined, { check: true }, context));
      await step('undo', 0, () => undoRun(undefined, {}, context));
      await run('without records', site([config('newer\n')]), 0, { undo: false });
    },
  },
  confirmed: {
    given: 'echo old >/srv/app.conf; mkdir -p /etc/ssh/sshd_config.d',
    async play({ checkAndRun, run }) {
      await checkAndRun(site(confirmed({ within: 60, tasks: [config('new\n')] })));
      const invalid = file({ path: '/srv/missing/file', content: 'x' });
      await run('a task fails', site(confirmed({ within: 60, tasks: [config('newer\n'), invalid] })), 2);
      await run(
        'a change that may affect logins',
        site([file({ path: '/etc/ssh/sshd_config.d/10.conf', content: 'Port 22\n' })]),
      );
    },
  },
  resume: {
    hosts: TWO,
    async play({ run, step, context }) {
      const first = defineRole({ name: 'first', tasks: () => [say('prepare'), config('one\n')] });
      const flaky = action({ title: 'flaky', run: sh`[ -e /srv/tried ] || { : >/srv/tried; exit 1; }` });
      const second = defineRole({ name: 'second', tasks: () => [say('migrate', { once: true }), flaky] });
      const playbook = site([say('finish')], { roles: [first(), second()] });
      await run('run', playbook, 2);
      await step('dry run of resume', 0, () => resumeRun(1, { check: true }, { ...context, playbook }));
      await step('resume', 0, () => resumeRun(1, {}, { ...context, playbook }));
      await run('start at a task', playbook, 0, { startAtTask: 'finish' });
    },
  },
  plans: {
    given: 'echo old >/srv/app.conf',
    async play({ run, step, context, folder }) {
      writeFileSync(join(folder, 'site.ts'), PLANNED);
      const plan = join(folder, 'plan.json');
      const request = { playbook: 'site.ts', typeCheck: false };
      await step('plan', 0, () => savePlan(request, plan, context));
      await run('another change', site([file({ path: '/srv/app.conf', content: 'other\n' })]));
      await step('apply an outdated plan', 2, () => applyPlan(plan, {}, context));
      await step('plan again', 0, () => savePlan(request, plan, context));
      await step('apply', 0, () => applyPlan(plan, {}, context));
    },
  },
  confirmation: {
    play: ({ step, context }) =>
      step('decline one of three changes', 0, () =>
        runRequest(
          { playbook: 'site', diff: true },
          {
            ...context,
            playbook: site(['a', 'b', 'c'].map((name) => file({ path: `/srv/${name}`, content: name }))),
            confirm: async ({ task }) => !task.endsWith('/b'),
          },
        ),
      ),
  },
  mistakes: {
    async play({ checkAndRun, run }) {
      const unset = [file({ path: '/srv/a', content: `port = ${undefined}\n` })];
      await run('an unset value', site(unset), 2);
      await run('the same with allow', site(unset, { allow: ['undefined-in-text'] }));
      await run('conflicting tasks', site([config('one\n'), config('two\n')]), 1);
      await run('an unread variable', site([say('hello')]), 0, { extraVars: ['unread=1'] });
      await checkAndRun(
        site([file({ path: '/etc/sudoers.d/a.b', content: '# empty\n', mode: '0440' })]),
        [2, 2],
      );
    },
  },
};
