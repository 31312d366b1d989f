import assert from 'node:assert/strict';
import { existsSync, statSync, writeFileSync } from 'node:fs';
import { block, defineRole, secret, sh } from '../../../lib/index.ts';
import { noExtraVars } from '../../../lib/inventory/vars/extra-vars.ts';
import { formatError, type PlayError } from '../../../lib/util/errors.ts';
import { TemplateSite } from '../../facts/site.ts';

describe('template', () => {
  let site: TemplateSite;
  beforeEach(() => {
    site = new TemplateSite();
  });
  afterEach(() => site.dispose());

  it('writes a file once, and again after an included file was edited', async () => {
    site.write({ 'templates/part.j2': '{{ url }}' });
    const tasks = [
      site.task('# {{ ansible_managed }}\n{% include "part.j2" %}\n', { vars: { port: 81 }, mode: '0640' }),
    ];
    const again = () => site.play({ tasks }, 'port: 80, url: "{{ inventory_hostname }}:{{ port }}"');
    await again();
    assert.equal(site.output, '# Ansible managed\na:81\n');
    assert.equal(statSync(site.path('out')).mode & 0o777, 0o640);
    const second = await again();
    assert.deepEqual([second.tasks[0]?.status, second.hosts['a']?.roundTrips], ['ok', 1]);
    site.write({ 'templates/part.j2': '{{ ansible_play_batch }}' });
    await again();
    assert.equal(site.output, "# Ansible managed\n['a']\n");
    await site.play({ tasks: [site.task('', { state: 'absent' })] });
    assert.ok(!existsSync(site.path('out')));
  });

  it('sees the defaults of its role, and lets -e override its own variables', async () => {
    const role = defineRole({
      name: 'web',
      description: 'web',
      prefix: 'web_',
      vars: {
        type: 'object',
        additionalProperties: false,
        properties: { web_port: { type: 'integer', default: 80, description: 'port' } },
      },
      steps: [() => () => [site.task('{{ web_port }} {{ x }} {{ y }}', { vars: { x: 1, y: '{{ x }}' } })]],
    });
    await site.play({ roles: [role()] }, '', { extraVars: { ...noExtraVars, vars: { x: 2 } } });
    assert.equal(site.output, '80 2 {{ x }}');
  });

  it('is refused with its place before any contact, unless tags exclude it', async () => {
    const tasks = () => [site.task('#jinja2: lstrip_blocks: True\na\n  {{ prot }}', {}, { tags: ['t'] })];
    await assert.rejects(site.play({ tasks }, 'port: 1'), (error: PlayError) => {
      assert.match(formatError(error), /"prot" is not defined\n.*host a.*t\.j2:3:3\n.*did you mean "port"/s);
      return true;
    });
    assert.deepEqual(site.contacted, []);
    assert.equal((await site.play({ tasks }, '', { skipTags: ['t'] })).exitCode, 0);
  });

  it('refuses what it can’t render', async () => {
    const refused = (...given: Parameters<TemplateSite['task']>) =>
      site.play({ tasks: [site.task(...given)] });
    writeFileSync(site.path('latin'), Buffer.from([0xe9]));
    await assert.rejects(refused('', { source: site.path('latin') }), /not valid UTF-8/);
    await assert.rejects(refused('', { source: site.path('none') }), /none can't be read/);
    await assert.rejects(refused('$ANSIBLE_VAULT;1.1;AES256\n00'), /not valid Ansible Vault data/);
    await assert.rejects(refused('{{ "a" | center(2000000) }}'), /more than 1 MiB/);
    assert.throws(() => site.task('', { vars: { a: [new Map()] } }), /vars.a.0 is a Map/);
    assert.throws(() => site.task('', { path: 'relative' }), /absolute/);
  });

  it('hides a text with a secret', async () => {
    const text = '{% macro m(x) %}{{ x | upper }}{% endmacro %}\npw={{ m(pw) }}\n';
    await site.play({ tasks: [site.task(text, { vars: { pw: secret('hunter2hunter2') } })] }, '', {
      diff: true,
    });
    assert.equal(site.output, 'pw=HUNTER2HUNTER2\n');
    assert.equal(statSync(site.path('out')).mode & 0o777, 0o600);
    assert.doesNotMatch(JSON.stringify(site.events), /hunter2/i);
  });

  it('keeps its block, and is validated', async () => {
    const of = (x: string) => [
      site.task('{{ x }}', { vars: { x }, validate: (path) => sh`grep -q good ${path}` }),
    ];
    await site.play({ tasks: block({ tasks: of('bad'), rescue: of('good') }) });
    assert.equal(site.output, 'good');
  });
});
