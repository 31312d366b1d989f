import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { loadInventory, PlayError, secret } from '../../../lib/index.ts';
import { haproxyWord, keepalivedWord, rabbitValue, unitWord } from '../../../roles/domain/formats.ts';
import { isAllAddresses } from '../../../roles/domain/opened-ports.ts';
import { haproxyVars } from '../../../roles/domain/settings/haproxy.ts';
import { keepalivedVars } from '../../../roles/domain/settings/keepalived.ts';
import { haproxyConfig } from '../../../roles/haproxy-build/config.ts';
import { keepalivedConfig } from '../../../roles/keepalived-build/config.ts';
import { render } from '../../../roles/rabbit-adopt/render.ts';
import { oddTexts } from '../../support/odd-text.ts';
import { brokers, haproxyWith } from '../haproxy-build/hosts.ts';
import { keepalivedWith } from '../keepalived-build/hosts.ts';

const TEXTS = oddTexts(1000);

/** Pairs of a text and its written form, without the texts that are refused. */
function accepted(write: (text: string) => string): readonly (readonly [string, string])[] {
  const pairs = TEXTS.flatMap((text) => {
    try {
      return [[text, write(text)] as const];
    } catch (error) {
      assert.ok(error instanceof PlayError && error.kind === 'input' && error.next, String(error));
      return [];
    }
  });
  assert.ok(pairs.length > 30, `only ${pairs.length} texts are accepted`);
  return pairs;
}

/** The variables whose schema accepts any text, except those for whole sections. */
function freeTexts(properties: Readonly<Record<string, object>>): readonly string[] {
  return Object.entries(properties)
    .filter(([, schema]) => 'type' in schema && schema.type === 'string')
    .filter(([, schema]) => !['pattern', 'enum', 'format'].some((key) => key in schema))
    .map(([name]) => name)
    .filter((name) => !name.endsWith('_extra_config'));
}

/** The number of words in each line, up to its comment. */
function shape(config: string): string {
  return config
    .split(/[\r\n]/)
    .map((line) => line.replace(/#.*/s, '').split(/[ \t]+/).length)
    .join();
}

describe('values in generated files', () => {
  it('haproxy.cfg: a password is one word that unescapes to itself', () => {
    for (const [text, word] of accepted((each) => haproxyWord(secret(each), 'x'))) {
      assert.match(word, /^(?:\\[ "'#\\]|[^ \t\r\n\0"'#\\])+$/);
      assert.equal(word.replaceAll(/\\(.)/g, '$1'), text);
    }
  });

  it('haproxy.cfg: the forms of an address stay as they are', () => {
    for (const address of ['*', '', '::', '[::1]', 'ipv6@', 'fe80::1%eth0', '10.0.0.1:81,10.0.0.2'])
      assert.equal(haproxyWord(address, 'x'), address);
  });

  it('no variable adds a word or a line to haproxy.cfg or keepalived.conf', () => {
    const site = { routerId: 'a', interface: 'eth0', instances: [], rank: 0 };
    const binds = { haproxy_stats_bind: '10.0.0.1', haproxy_metrics_bind: '10.0.0.1' };
    const haproxy = (vars: object) =>
      haproxyConfig(haproxyWith({ haproxy_metrics_port: 1, ...binds, ...vars }), brokers);
    const keepalived = (vars: object) => keepalivedConfig(keepalivedWith(vars), site);
    for (const [write, { properties }] of [
      [haproxy, haproxyVars],
      [keepalived, keepalivedVars],
    ] as const) {
      const usual = shape(write({}));
      for (const name of freeTexts(properties))
        for (const [text, config] of accepted((each) => write({ [name]: each }))) {
          // All addresses need no second line for 127.0.0.1.
          const expected = name in binds && isAllAddresses(text) ? shape(write({ [name]: '::' })) : usual;
          assert.equal(shape(config), expected, `${name}: ${JSON.stringify(text)}`);
        }
    }
  });

  it('keepalived.conf: a word has no comment, block or parameter', () => {
    for (const [text, word] of accepted((each) => keepalivedWord(each, 'x')))
      assert.equal(word.split(/[ \t\r\n"#!{}]|\$\w/)[0], text);
  });

  it('units: a word has no specifier, and passes a shell unchanged', () => {
    const pairs = accepted((each) => unitWord(each, 'x'));
    const words = pairs.map(([, word]) => word).join(' ');
    assert.doesNotMatch(words, /[%$]/);
    const printed = execFileSync('sh', ['-c', `echo . ${words}`], { encoding: 'utf8' });
    assert.equal(printed, `. ${pairs.map(([text]) => text).join(' ')}\n`);
  });

  it('rabbitmq.conf: the whole value is before the comment and the end of the line', () => {
    for (const [text, value] of accepted((each) => rabbitValue(secret(each), 'x')))
      assert.equal(/^[ \t]*('[^'\n]*'|[^#\n]+?)[ \t]*(?:#|\r?\n)/.exec(`${value}\n`)?.[1], text);
    assert.equal(rabbitValue('60 # seconds', 'heartbeat'), '60 # seconds');
    assert.throws(() => rabbitValue('team # 1', 'default_vhost'), /contains #/);
    assert.throws(() => rabbitValue('team#1', 'default_vhost'), /default_vhost contains #/);
    assert.throws(() => rabbitValue('', 'x'), /x is empty/);
  });

  it('an adopted inventory is read back with the same texts, also through a template', async () => {
    const value = TEXTS.map((text) => ({ [text]: [text] }));
    const vars = [{ name: 'found', value, from: TEXTS.slice(0, 20).join() }];
    const groups = [{ name: 'g', vars, hosts: [{ name: 'h', from: '', vars: [] }] }];
    const folder = mkdtempSync(join(tmpdir(), 'ts-play-formats-'));
    try {
      const text = render({ title: TEXTS, groups, notes: [] });
      assert.doesNotMatch(text, /(?!\n)\p{Cc}/u);
      writeFileSync(join(folder, 'hosts.yml'), `${text}\n  vars: { copy: "{{ found }}" }\n`);
      const host = (await loadInventory(join(folder, 'hosts.yml'))).hosts.get('h');
      assert.deepEqual(host?.vars['found'], value);
      assert.deepEqual(host?.vars['copy'], value);
    } finally {
      rmSync(folder, { recursive: true });
    }
  });
});
