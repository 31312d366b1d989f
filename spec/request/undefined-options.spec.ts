import assert from 'node:assert/strict';
import { mkdirSync, readFileSync } from 'node:fs';
import { file, packageUpgrade, type RunEvent, run } from '../../lib/index.ts';
import { OPTION_SHAPES } from '../../lib/util/shapes/option-shapes.ts';
import { resumeRun, runRequest } from '../../roles/program/project.ts';
import { Workplace } from '../cli/command.ts';

/** Each key of a table, with the value undefined. */
const unset = (table: object): object =>
  Object.fromEntries(Object.keys(table).map((key) => [key, undefined]));

describe('an undefined option @ci', () => {
  let place: Workplace;
  beforeEach(() => {
    place = new Workplace();
    place.write({
      'ts-play.config.json': '{ "inventory": "hosts.ini" }',
      'hosts.ini': 'one ansible_connection=local word=inventory\n',
      'site.js': `import { file } from 'ts-play';
export default { plays: [{ name: 'p', hosts: 'all', tasks: ({ vars }) => [file({ path: '${place.folder}/' + vars.name, content: vars.word })] }] };`,
    });
  });
  afterEach(() => place.dispose());

  it('overrides neither the configuration, nor the inventory, nor the resumed run', async () => {
    const context = { ...unset(OPTION_SHAPES.RequestContext.fields), cwd: place.folder };
    const request = {
      ...unset(OPTION_SHAPES.RunRequest.fields),
      playbook: 'site.js',
      journal: 'runs',
      vars: { name: 'new/out', word: undefined },
    };
    const { journal, exitCode } = await runRequest(request, context);
    assert.equal(exitCode, 2);
    assert.ok(journal);
    mkdirSync(place.path('new'));
    const { errors } = await resumeRun(
      journal.file,
      { ...unset(OPTION_SHAPES.RunRequest.fields), vars: { name: undefined } },
      context,
    );
    assert.deepEqual(errors, []);
    assert.equal(readFileSync(place.path('new/out'), 'utf8'), 'inventory');
  });

  it('of a run, a play or a task changes no event', async () => {
    const eventsOf = async (keys: typeof unset) => {
      const events: RunEvent[] = [];
      const tasks = [file({ path: place.path('out'), content: '' }, keys(OPTION_SHAPES.TaskOptions.fields))];
      const plays = [{ ...keys(OPTION_SHAPES.Play.fields), name: 'p', hosts: 'all', tasks }];
      const options = { inventory: 'hosts.ini', cwd: place.folder, check: true };
      await run(
        { plays },
        { ...keys(OPTION_SHAPES.RunOptions.fields), ...options, onEvent: (event) => void events.push(event) },
      );
      return events.map((event) => [
        event.type,
        ...['status', 'code', 'task'].map((key) => Reflect.get(event, key)),
      ]);
    };
    assert.deepEqual(await eventsOf(unset), await eventsOf(() => ({})));
  });

  it("keeps a task type's default", () => {
    assert.equal(packageUpgrade({}, { timeLimit: undefined }).options.timeLimit, 3600);
  });
});
