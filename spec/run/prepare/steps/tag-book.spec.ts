import assert from 'node:assert/strict';
import { withResult } from '../../../../lib/index.ts';
import type { Step } from '../../../../lib/model/step.ts';
import { TagBook } from '../../../../lib/run/prepare/steps/tag-book.ts';
import { role, Site } from '../../site.ts';
import { action, thing } from '../../things.ts';

const tagged = (...tags: string[]) => action({ name: tags.join('') }, { tags });

describe('an unknown tag', () => {
  const asks: Step<object> = async (context) => {
    await context.query(context.hosts, {
      name: 'q',
      script: thing({ name: 't', value: 'x' }).probe.script,
      fresh: true,
      parse: () => undefined,
    });
    return () => [tagged('late')];
  };

  it('is not one of Ansible’s special tags', () => {
    const book = new TagBook({
      tags: ['all', 'tagged', 'untagged', 'always', 'never'],
      skipTags: ['always'],
    });
    assert.deepEqual(book.unknownTags, []);
    assert.equal(book.isWithoutMatch, false);
  });

  describe('if all tags are known before the run', () => {
    const plays = [
      { tasks: [tagged('web')], tags: ['play'] },
      {
        roles: [role('r', () => () => [tagged('config')])({}, { tags: ['role'] })],
        tasks: () => [tagged('own')],
      },
    ];

    for (const tag of ['web', 'play', 'role', 'config', 'own']) {
      it(`is not ${tag}, which exists`, async () => {
        assert.equal((await new Site().run(plays, { tags: [tag] })).exitCode, 0);
      });
    }

    it('is refused before any host is contacted, with a suggestion', async () => {
      const site = new Site();
      await assert.rejects(site.run(plays, { tags: ['web', 'confgi'] }), {
        kind: 'input',
        what: 'no play, role or task has the tag "confgi"',
        where: { file: '--tags' },
        next: 'did you mean "config"?',
      });
      await assert.rejects(site.run(plays, { skipTags: ['zzzzzzz'] }), {
        where: { file: '--skip-tags' },
        next: 'the tags are: config, own, play, role, web',
      });
      assert.deepEqual(site.connected, []);
    });

    it('is refused if the playbook has no tags', async () => {
      await assert.rejects(new Site().run([{ tasks: [action({ name: 'x' })] }], { tags: ['x'] }), {
        next: 'the playbook has no tags',
      });
    });
  });

  describe('if a step queries hosts first', () => {
    const plays = [{ roles: [role('r', asks)()] }];

    it('is not one that the step’s tasks have', async () => {
      const site = new Site();
      assert.equal((await site.run(plays, { tags: ['late'] })).exitCode, 0);
      assert.deepEqual(site.of('warning'), []);
      assert.deepEqual(site.host('h1').done, ['late']);
    });

    it('is reported at the end, with exit code 1 if no other tag was requested', async () => {
      const site = new Site();
      assert.equal((await site.run(plays, { tags: ['laet'] })).exitCode, 1);
      assert.deepEqual(
        site.of('warning').map(({ text }) => text),
        ['--tags: no play, role or task has the tag "laet"; did you mean "late"?'],
      );
      assert.equal(site.of('recap')[0]?.exitCode, 1);
    });

    it('is reported next to known tags, and also for --skip-tags', async () => {
      const some = new Site();
      assert.equal((await some.run(plays, { tags: ['late', 'nosuchtag'] })).exitCode, 0);
      assert.match(some.of('warning')[0]?.text ?? '', /^--tags: .* "nosuchtag"; the tags are: late$/);
      const skip = new Site();
      assert.equal((await skip.run(plays, { skipTags: ['nosuchtag'] })).exitCode, 0);
      assert.match(skip.of('warning')[0]?.text ?? '', /^--skip-tags: .* "nosuchtag"/);
    });

    it('is not reported if no host reached a task', async () => {
      const site = new Site(undefined, ['h1', 'h2', 'h3']);
      assert.equal((await site.run(plays, { tags: ['laet'] })).exitCode, 4);
      assert.deepEqual(site.of('warning'), []);
    });
  });

  it('is not a tag that only an unreachable host has', async () => {
    const site = new Site(undefined, ['h9']);
    await site.run([{ tasks: [tagged('a')] }, { hosts: 'rest', tasks: () => [tagged('b')] }], {
      tags: ['b'],
    });
    assert.deepEqual(site.of('warning'), []);
  });

  describe('in --skip-tags, if tasks depend on a result', () => {
    const plays = [
      { tasks: withResult(tagged('first'), () => [tagged('late')]) },
      { tasks: () => [tagged('migrate')] },
    ];

    it('is reported before the first task if it resembles a known tag', async () => {
      const site = new Site();
      await site.run(plays, { skipTags: ['migarte'] });
      const first = site.events.find(({ type }) => type === 'warning' || type === 'task');
      assert.match(first?.type === 'warning' ? first.text : '', /"migarte" .* tagged "migrate"/);
    });

    it('is not a tag of a follow-up task or of a later play', async () => {
      const site = new Site();
      await site.run(plays, { skipTags: ['late', 'migrate'] });
      assert.deepEqual(site.of('warning'), []);
    });
  });

  it('is not refused if a play outside the limit may have it', async () => {
    const plays = [{ tasks: [tagged('a')] }, { hosts: 'rest', roles: [role('r', asks)()] }];
    assert.equal((await new Site().run(plays, { limit: 'web', skipTags: ['late'] })).exitCode, 0);
  });
});
