import { defineTask } from '../../model/define-task.ts';
import { defineFact } from '../../model/fact.ts';
import { predicted } from '../../model/resources/predicted.ts';
import type { TaskType } from '../../model/task.ts';
import { lines, sh } from '../../util/sh.ts';
import { linesOf, withOnly } from '../edits/edit.ts';
import { type HostText, parseText, textProbe, writeText } from '../edits/host-text.ts';
import { SHAPES } from '../support/argument-shapes.ts';
import { contentId, fileResource, leftText, textAfter } from '../support/path-resource.ts';
import { printedLines } from '../support/programs.ts';

/**
 * `/etc/hosts` is not changed. If the host uses cloud-init, set `preserve_hostname: true` in cloud-init's
 * configuration, or cloud-init may reset the name at boot.
 */
export interface HostnameWant {
  /** The short or fully qualified hostname. */
  readonly name: string;
}

const FILE = '/etc/hostname';
const KERNEL = '/proc/sys/kernel/hostname';
const isName = (line: string) => /^\s*[^#\s]/.test(line);

const hostnameType: TaskType<HostnameWant, HostText & { readonly running: string }> = {
  name: 'hostname',
  argumentShape: SHAPES.HostnameWant,
  title: ({ name }) => `hostname ${name}`,
  resources: ({ name }) => [
    { kind: 'hostname', id: 'of the host', state: { name } },
    fileResource(FILE, {}, contentId(`${name}\n`)),
  ],
  leaves: ({ entry, text }, { name }) => [
    leftText({ path: FILE }, entry, withOnly(text, isName, name), false),
  ],
  predict: (now, _want, pending) => ({
    running: String(predicted(pending, 'hostname', 'of the host')?.['name'] ?? now.running),
    ...textAfter(pending, FILE, { entry: now.entry, text: now.text }),
  }),
  validate({ name = '' }) {
    // systemd would drop other characters at the next boot.
    if (name.length > 64 || !name.split('.').every((label) => /^(?!-)[a-z\d-]+(?<!-)$/i.test(label)))
      throw new Error(
        `'${name}' is not a valid hostname: use at most 64 letters, digits, dots and inner hyphens`,
      );
  },
  fact: () =>
    defineFact({
      name: 'hostname',
      script: lines(sh`cat ${KERNEL}`, textProbe(FILE)),
      parse(reply) {
        const [running = '', ...file] = printedLines(reply);
        return { running, ...parseText(file, FILE) };
      },
    }),
  diff: ({ running, text }, { name }) =>
    [
      { what: 'running name', from: running, to: name },
      { what: 'name at boot', from: linesOf(text).find(isName)?.trim(), to: name },
    ].filter(({ from }) => from !== name),
  apply: ({ name }, changes, state) =>
    lines(
      state.running !== name &&
        sh`if command -v hostname >/dev/null; then hostname ${name}; else printf %s ${name} >${KERNEL}; fi`,
      changes.some(({ what }) => what === 'name at boot') &&
        writeText(state, withOnly(state.text, isName, name), { path: FILE, attributes: {} }),
    ),
};

/**
 * Sets the hostname persistently.
 * @example
 * hostname({ name: 'web1.example.org' })
 */
export const hostname = defineTask(hostnameType);
