import assert from 'node:assert/strict';
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { ansibleModule, type ModuleResult } from '../../../lib/extras/ansible/api.ts';
import { readAnswer } from '../../../lib/extras/ansible/module/answer.ts';
import { block, confirmed, file, parseInventory, secret, sh, withResult } from '../../../lib/index.ts';
import { callsFrom } from '../../../lib/run/converge/groups/members.ts';
import type { Entry } from '../../../lib/run/converge/task-list.ts';
import { missingAnsible } from '../../oracle/ansible.ts';
import { listOf } from '../../run/things.ts';
import { ModuleWorld, statuses } from './module-world.ts';
import { COLLECTION } from './project.ts';

const CHANGES = { result: { changed: true } };
const FAILS = { code: "module.fail_json(msg='no way\\nout', stderr='disk full')" };

describe('ansibleModule @full', function () {
  this.timeout('10m');
  let world: ModuleWorld;
  const act: ModuleWorld['act'] = (...given) => world.act(...given);
  const handler = (name: string) => ({ name, script: sh`echo ${name} >>${world.host.at('handled')}` });
  const handled = () => world.host.sh('cat handled 2>/dev/null || :');
  const lineIn = (name: string, line: unknown) =>
    ansibleModule('lineinfile', { path: world.host.at(name), line, regexp: '^key', create: true });

  before(function () {
    if (missingAnsible()) this.skip();
    world = new ModuleWorld();
  });
  afterEach(() => world?.renew());
  after(() => world?.remove());

  describe('in a run', () => {
    it('changes a file once, and shows the diff @ci', async () => {
      const first = await world.play(() => [lineIn('a', 'key=1')], { diff: true });
      assert.equal(statuses(first), 'changed', first.said);
      assert.match(JSON.stringify(first.events), /\\n\+key=1/);
      assert.equal(world.host.sh('cat a'), 'key=1');
      assert.equal(statuses(await world.play(() => [lineIn('a', 'key=1')])), 'ok');
    });

    it('runs 20 modules in one Python and three round trips, and records nothing without a change', async () => {
      await world.play(() => [act('cold')]);
      const names = Array.from({ length: 20 }, (_, n) => `m${n}`);
      world.renew();
      const played = await world.play(() =>
        names.map((name) => act(name, {}, { notify: handler('reload') })),
      );
      assert.equal(world.log, names.join(' '));
      assert.equal(played.roundTrips, 3);
      assert.deepEqual([handled(), played.id, existsSync(world.host.store)], ['', '', false]);
    });

    it('stops at a failure, and keeps only the handlers of modules that may have changed something', async () => {
      const tasks = (middle: object) => () => [
        act('a', CHANGES, { notify: handler('of a') }),
        act('b', {}, { notify: handler('of b') }),
        act('c', middle),
        act('d', {}, { notify: handler('of d') }),
      ];
      const played = await world.play(tasks(FAILS));
      assert.equal(world.log, 'a b c');
      assert.match(statuses(played), /^changed, ok, failed, skipped/);
      assert.match(played.said, /the module failed: no way\nout\ndisk full/);
      await world.play(() => [act('a', {}, { notify: handler('of a') }), ...tasks({})().slice(1)]);
      assert.equal(handled(), 'of a');
    });

    it('goes on after an ignored failure, in a rescue, and past tasks that tags exclude', async () => {
      const played = await world.play(
        () => [
          act('a', { result: { rc: 3 } }, { ignoreFailure: true }),
          act('b'),
          act('never', {}, { tags: ['slow'] }),
          act('c', { result: { skipped: true } }),
          ...block({ tasks: [act('d', FAILS), act('never')], rescue: [act('e')] }),
        ],
        { skipTags: ['slow'] },
      );
      assert.equal(world.log, 'a | b c | d | e');
      assert.equal(statuses(played), 'ignored, ok, skipped, skipped, rescued, skipped, ok');
    });

    it('lets retries and verdicts see a result before the next module begins', async () => {
      const counts = { code: "result = {'count': len(open(module.params['log']).readlines())}" };
      const until = ({ data }: { readonly data: ModuleResult }) => data['count'] === 2 || 'not yet';
      const played = await world.play(() => [
        act('a', counts, { retry: { attempts: 3, until } }),
        act('b', CHANGES, { changedWhen: false }),
        act('c', FAILS, { failedWhen: false }),
        act('d', counts, { changedWhen: (result) => result['count'] === 5, oneAtATime: 'd' }),
        act('e', {}, { failedWhen: () => true }),
        act('never'),
      ]);
      assert.equal(world.log, 'a | a | b c | d | e');
      assert.equal(statuses(played), 'ok, ok, ok, changed, failed, skipped');
    });

    it('passes any text to the module and to withResult, also a very long one', async () => {
      const value = { text: `it's "$HOME" \`x\` \\n ü☃\n\0%s`, list: [1, null, true], gone: undefined };
      const code =
        "result = {'value': value, 'env': os.environ['A'], 'long': 'x' * 1500000, 'stdout': 'a\\nb\\n'}";
      let got: ModuleResult | undefined;
      const played = await world.play(() => [
        ...withResult(act('a', { value, code }, { env: { A: 7 } }), ({ data }) => {
          got = data;
          return [act('inner')];
        }),
        act('b'),
      ]);
      assert.equal(world.log, 'a | inner b', played.said);
      assert.deepEqual(got, {
        ...{ value: { text: value.text, list: value.list }, env: '7', long: 'x'.repeat(1_500_000) },
        ...{ stdout: 'a\nb\n', stdout_lines: ['a', 'b'], changed: false, failed: false },
      });
    });

    it('shows warnings, deprecations, stray output and tracebacks', async () => {
      const code = `module.warn('mind this'); module.deprecate('old way', version='99.0'); print('{ stray'); sys.stderr.write('aside')`;
      const played = await world.play(() => [
        act('a', { code }),
        act('b', { code: 'import no_such_library' }, { ignoreFailure: true }),
        act('c', { code: 'os.kill(os.getpid(), 9)' }),
      ]);
      for (const text of [
        /"act a": mind this/,
        /deprecated: old way.*99\.0/,
        /in addition to its result: \{ stray/,
        /Traceback.*no_such_library/s,
        /exit code 137/,
      ])
        assert.match(played.said, text);
      assert.ok(played.events.some((event) => event.type === 'output' && event.line === 'aside'));
      assert.match(JSON.stringify(played.events), /install the library for/);
    });

    it('gives the warnings in its data as strings', () => {
      const warnings = ['old form', { event: { msg: 'new form' }, __ansible_type: 'WarningSummary' }];
      const answer = JSON.stringify({ result: { warnings }, failed: false });
      const { reply } = readAnswer(answer, false, { secrets: [], subject: 'a' });
      assert.deepEqual(JSON.parse(reply.stdout).warnings, ['old form', 'new form']);
    });

    it('starts a new Python for variables of its start, and after a module has installed a package', async () => {
      const env = { PYTHONUSERBASE: world.host.at('base') };
      const code = `import site; os.makedirs(site.USER_SITE); open(site.USER_SITE + '/fresh.py', 'w').close()`;
      const played = await world.play(() => [
        act('a'),
        act('b', {}, { env }),
        act('c', { code }, { env }),
        act('d', { code: 'import fresh' }, { env }),
      ]);
      assert.deepEqual([world.log, statuses(played)], ['a | b c | d', 'ok, ok, ok, ok'], played.said);
    });

    it('takes a failure for the result, whatever the module prints after it', async () => {
      const played = await world.play(() => [
        act('a', { code: `try: module.fail_json(msg='', rc=3)\nexcept: pass` }),
      ]);
      assert.match(played.said, /the module failed: its command ended with exit code 3/);
    });

    it('does not run a module again whose Python was killed', async () => {
      const played = await world.play(() => [
        act('a'),
        act('b', { code: 'os.kill(os.getppid(), 9)' }),
        act('c'),
      ]);
      assert.deepEqual([world.log, statuses(played)], ['a b', 'ok, failed, skipped']);
    });

    it('shares no Python with a module of another user or host', () =>
      world.within(() => {
        const sizes = [{}, { as: 'nobody' }, { on: 'other' }].map((options) => {
          const list = listOf([act('a'), act('b', {}, options)]);
          return callsFrom(list.entries[0] as Entry<'call'>, list, () => true).length;
        });
        assert.deepEqual(sizes, [2, 1, 1]);
      }));

    it('has no URL in its title, which may have a password @ci', () =>
      world.within(() => assert.equal(act('git+https://ann:sesame@example.org/app').title, 'act')));

    it('does not wait for a daemon that a module has started', async () => {
      const stop = world.host.at('stop');
      const code = `import subprocess; subprocess.Popen(['sh', '-c', 'while [ -d ${world.host.root} ] && [ ! -e ${stop} ]; do sleep 0.2; done'])`;
      const played = await world.play(() => [act('a', { code }), file({ path: stop, content: '' })]);
      assert.equal(statuses(played), 'ok, changed');
    });

    it('ends a module at its time limit', async () => {
      const played = await world.play(() => [
        act('a', { code: 'import time; time.sleep(600)' }, { timeLimit: 2 }),
        act('never'),
      ]);
      assert.match(played.said, /timed out after 2 s/);
      assert.equal(statuses(played), 'failed, skipped');
    });

    it('keeps a secret out of events and of the output of the host @ci', async () => {
      world.host.sh('echo key=old-one >a');
      const code = `result = {'echo': '<' + value['deep'][0] + '>', 'seen': open('/proc/self/cmdline').read() + str(os.environ), 'quiet': module.no_log}`;
      const word = 'swordfish "é"';
      let got: ModuleResult | undefined;
      const python = world.host.at('python');
      writeFileSync(python, `#!/bin/sh\n/usr/bin/python3 "$@" | tee -a "$0.out"\n`, { mode: 0o755 });
      const played = await world.play(
        () => [
          lineIn('a', secret`key=${secret(word)}`),
          ...withResult(act('b', { value: { deep: [secret(word)] }, code }, { python }), ({ data }) => {
            got = data;
            return [];
          }),
        ],
        { diff: true, scripts: true },
      );
      assert.equal(world.host.sh('cat a'), `key=${word}`);
      assert.deepEqual([got?.['echo'], got?.['quiet']], [`<${word}>`, true]);
      const printed = world.host.sh('cat python.out');
      assert.doesNotMatch(`${JSON.stringify(played.events)} ${got?.['seen']} ${printed}`, /swordfish/);
      assert.doesNotMatch(JSON.stringify(played.events), /old-one/);
      assert.match(printed, /<(<\d+>)0\1>/);
    });

    it('asks before each module if the run confirms changes', async () => {
      const played = await world.play(() => [act('a'), act('b'), act('c')], {
        confirm: async ({ task }) => task !== 'act b',
      });
      assert.deepEqual([world.log, statuses(played)], ['a | c', 'ok, skipped, ok']);
    });

    it('is listed by undo as a change that stays, and refused in confirmed', async () => {
      await world.play(() => [
        act('same'),
        act('other', CHANGES),
        file({ path: world.host.at('f'), content: '' }),
      ]);
      const undone = JSON.stringify((await world.host.undo()).events);
      assert.match(undone, /act other/);
      assert.doesNotMatch(undone, /act same/);
      await world.within(() =>
        assert.throws(() => confirmed({ within: 60, tasks: [act('a')] }), /can't revert "act a"/),
      );
    });
  });

  describe('in check mode', () => {
    it('predicts without a change, and says what it does not know @ci', async () => {
      const tasks = () => [
        act('a'),
        lineIn('a', 'key=1'),
        act('b'),
        act('c', { checks: false }),
        act('d', FAILS),
      ];
      const played = await world.play(tasks, { check: true });
      assert.equal(statuses(played), 'ok, would change, ok, unknown, unknown');
      assert.match(JSON.stringify(played.events), /the module has no check mode/);
      assert.deepEqual(readdirSync(world.host.root), []);
      assert.equal((await world.play(() => [lineIn('a', 'key=1')], { drift: true })).exitCode, 2);
    });

    it('makes a plan whose apply runs only the modules that it names', async () => {
      const [log, path] = [world.host.at('log'), world.host.at('a')];
      world.project.write({
        'hosts.yml': 'all: { hosts: { here: { ansible_connection: local } } }',
        'site.ts': `import { definePlaybook } from 'ts-play';
import { ansibleModule } from 'ts-play/ansible';
export default definePlaybook({ plays: [{ name: 'p', hosts: 'all', tasks: [
  ansibleModule('act', { name: 'same', log: '${log}' }),
  ...['one', 'two'].map((line) => ansibleModule('lineinfile', { path: '${path}', line, create: true })),
] }] });`,
      });
      const command = (...args: string[]) => world.within(() => world.project.run(...args));
      const planned = await command('plan', 'site.ts', '-i', 'hosts.yml', '-o', 'site.plan');
      assert.equal(existsSync(path), false);
      const applied = await command('apply', 'site.plan');
      assert.equal(applied.code, 0, JSON.stringify([planned, applied]));
      assert.deepEqual([world.host.sh('cat a'), world.log], ['one\ntwo', '']);
    });
  });

  describe('on its host', () => {
    it('uses ansible_python_interpreter, and says what to do without it', async () => {
      const python = world.host.at('python');
      const inventory = await parseInventory(
        `all: { hosts: { here: { ansible_python_interpreter: ${python} -B } } }`,
        'hosts.yml',
      );
      const tasks = () => [act('a', {}, { notify: handler('reload') })];
      assert.match((await world.play(tasks, { inventory })).said, /the host has no \/.*\/python/);
      writeFileSync(python, `#!/bin/sh\necho "$1" >${world.host.at('used')}\nexec /usr/bin/python3 "$@"\n`, {
        mode: 0o755,
      });
      assert.equal(statuses(await world.play(tasks, { inventory })), 'ok, ok');
      assert.deepEqual([world.host.sh('cat used'), handled()], ['-B', '']);
      for (const check of [false, true]) {
        const broken = await world.play(() => [act('b', {}, { python: '/bin/false' })], { check });
        assert.match(broken.said, /exit code 1 and no result/);
      }
    });

    it('brings the utilities of collections and of the project, also to a module that starts again', async () => {
      world.project.write({
        'module_utils/mine/__init__.py': 'from .inner import A\n',
        'module_utils/mine/inner.py': 'A = "a"\n',
        [`${COLLECTION}/plugins/module_utils/near.py`]: 'B = "b"\n',
        'collections/ansible_collections/shop/base/plugins/module_utils/new.py': 'C = "c"\n',
        'collections/ansible_collections/shop/base/meta/runtime.yml':
          'plugin_routing:\n  module_utils:\n    old:\n\n      redirect: shop.base.new\n  modules: {}\n',
        [`${COLLECTION}/plugins/modules/far.py`]: `from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.common import respawn
from ansible.module_utils.mine import A
from ..module_utils import (  # one (of many)
    near as close,
)
import ansible_collections.shop.base.plugins.module_utils.old as old
if not respawn.has_respawned():
    respawn.respawn_module('/usr/bin/python3')
AnsibleModule({}).fail_json(msg=A + close.B + old.C)
`,
        'library/lacking.py':
          'from ansible.module_utils.basic import AnsibleModule\nimport ansible_collections.shop.none.plugins.module_utils.x\n',
      });
      assert.match(
        (await world.play(() => [ansibleModule('shop.tools.far', {})])).said,
        /the module failed: abc/,
      );
      await assert.rejects(
        world.play(() => [ansibleModule('lacking', {})]),
        /needs the collection shop\.none/,
      );
    });

    it('keeps its files private, replaces damaged ones, and removes old ones', async () => {
      rmSync(world.cache, { recursive: true, force: true });
      await world.play(() => [act('a')]);
      const kept = world.packages;
      assert.equal(statSync(world.cache).mode & 0o777, 0o700);
      for (const key of kept) writeFileSync(`${world.cache}/${key}/ansible/__init__.py`, 'broken');
      for (const name of ['unused', '.temp-killed']) {
        mkdirSync(`${world.cache}/${name}`);
        utimesSync(`${world.cache}/${name}`, 0, 0);
      }
      mkdirSync(`${world.cache}/large`);
      writeFileSync(`${world.cache}/large/.files`, '{"x": 99000000}');
      utimesSync(`${world.cache}/large`, Date.now() / 1000 - 3600, Date.now() / 1000 - 3600);
      assert.equal(statuses(await world.play(() => [act('b')])), 'ok');
      assert.deepEqual([world.packages, world.log], [kept, 'a | b']);
      assert.match(readFileSync(`${world.cache}/${kept[0]}/ansible/__init__.py`, 'utf8'), /__version__/);
    });
  });

  it('refuses what it could not pass on @ci', () =>
    world.within(() => {
      const refused: readonly (readonly [() => unknown, RegExp])[] = [
        [() => act('a', { value: [undefined] }), /value\.0/],
        [() => act('a', { value: { at: new Date() } }), /value\.at is a Date/],
        [() => act('a', { value: sh`ls` }), /value is a Script/],
        [() => act('a', { value: Number.NaN }), /value is NaN/],
        [() => act('a', { _ansible_no_log: false }), /is set by the run/],
        [() => act('a', {}, { python: '' }), /python must be a path/],
        [() => act('a', {}, { changedWhen: 'rc == 2' as never }), /changedWhen .* must be/],
        [() => act('a', {}, { failedWhen: true as never }), /failedWhen .* must be/],
        [() => ansibleModule('lineinfile', { pth: '/x' }), /no option pth/],
      ];
      for (const [make, error] of refused) assert.throws(make, error);
    }));
});
