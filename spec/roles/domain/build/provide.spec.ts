import assert from 'node:assert/strict';
import type { Reply, RoleHost, StepContext, Task } from '../../../../lib/index.ts';
import { Handoffs, handoffContext } from '../../../../lib/run/prepare/steps/handoffs.ts';
import { installedTasks, type ProgramOrigin, provide } from '../../../../roles/domain/build/provide.ts';
import { knownHost } from '../../../known-host.ts';

const FOLDERS = ['2.6.12-aaaaaaaaaaaa', '3.0.11-bbbbbbbbbbbb', '3.0.11-cccccccccccc'];
const program = { root: '/usr/app', name: 'tool' };
const titles = (tasks: readonly Task[]) => tasks.map(({ title }) => title);
const nothing: Reply = { code: 0, stdout: '', stderr: '' };

describe('a build that is installed already @ci', () => {
  const tasks = (folder: string) => installedTasks({ ...program, folder }, FOLDERS, {});

  it('is linked by its folder or its version', () => {
    const link = 'link /usr/app/tool/current → 2.6.12-aaaaaaaaaaaa';
    assert.deepEqual(titles(tasks('2.6.12')), [link]);
    assert.deepEqual(titles(tasks('2.6.12-aaaaaaaaaaaa')), [link]);
  });

  it('fails with a list of builds when none matches, or several do', () => {
    const why = (folder: string) => {
      try {
        tasks(folder)[0]?.assess(nothing, []);
      } catch (error) {
        return (error as { why?: string }).why ?? '';
      }
      return assert.fail('no error');
    };
    assert.match(why('2.6.1'), /has only 2\.6\.12-aaaaaaaaaaaa, 3\.0/);
    assert.match(why('3.0.11'), /several builds match: 3\.0\.11-bbbbbbbbbbbb, 3\.0\.11-cccccccccccc/);
  });
});

describe('the origin of a program @ci', () => {
  /** The titles of the tasks for one host with the origin `wanted`, and the facts that were read. */
  async function laidOut(wanted: ProgramOrigin) {
    const host: RoleHost<null> = { ...knownHost('a'), vars: null };
    const asked: string[] = [];
    const context = {
      hosts: [host],
      playHosts: [host],
      check: false,
      pending: () => [],
      cacheDir: '/nowhere',
      group: () => [],
      warn: () => {},
      report: () => {},
      ...handoffContext(new Handoffs()),
      download: () => Promise.reject(new Error('nothing to download')),
      query: async (hosts, question) => {
        asked.push(question.name);
        const stdout = [
          'platform|debian|12|x86_64|glibc 2.36',
          ...FOLDERS.map((name) => `build|${name.slice(-12)}|${name}`),
        ];
        return new Map(
          hosts.map(({ name }) => [name, question.parse({ ...nothing, stdout: stdout.join('\n') })]),
        );
      },
    } satisfies StepContext<null>;
    const tool = provide<null>('tool', () => wanted);
    const make = await tool.make(context);
    const install = await tool.install(context);
    return { first: titles(make(host)), second: titles(install(host, {})), asked };
  }

  it('can be a package, without a query or a build', async () => {
    assert.deepEqual(await laidOut({ kind: 'package', names: ['tool'] }), {
      first: [],
      second: ['package tool'],
      asked: [],
    });
  });

  it('can be an installed build', async () => {
    const { first, second } = await laidOut({ kind: 'installed', ...program, folder: '2.6.12' });
    assert.deepEqual(first, []);
    assert.deepEqual(second, ['link /usr/app/tool/current → 2.6.12-aaaaaaaaaaaa']);
  });
});
