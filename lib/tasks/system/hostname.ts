import { defineTask } from '../../model/define-task.ts';
import { pendingStates, predicted } from '../../model/resources/predicted.ts';
import type { TaskType } from '../../model/task.ts';
import { lines, sh } from '../../util/sh.ts';
import { linesOf, withOnly } from '../edits/edit.ts';
import { type HostText, parseText, textProbe, writeText } from '../edits/host-text.ts';
import { SHAPES } from '../support/argument-shapes.ts';
import { expectedText } from '../support/expected.ts';
import { contentId, fileResource, leftText, textAfter } from '../support/path-resource.ts';
import { printedLines } from '../support/programs.ts';

/** The hostname persists, and `/etc/hosts` is not changed. */
export interface HostnameWant {
  /** The short or fully qualified hostname. */
  readonly name: string;
}

const FILE = '/etc/hostname';
const KERNEL = '/proc/sys/kernel/hostname';
const isName = (line: string) => /^\s*[^#\s]/.test(line);

const CLOUD_INIT = 'cloud-init may reset the hostname at boot';
const isCloudConfig = ({ id }: { readonly id: string }) => id.startsWith('/etc/cloud/');

/** Prints {@link CLOUD_INIT} on stderr if it applies. The last setting counts. */
const cloudInitProbe = sh`if [ -f /etc/cloud/cloud.cfg ] && [ ! -e /etc/cloud/cloud-init.disabled ] && [ ! -e /run/cloud-init/disabled ]; then
  grep -hs '^preserve_hostname *:' /etc/cloud/cloud.cfg /etc/cloud/cloud.cfg.d/*.cfg /var/lib/cloud/instance/cloud-config.txt |
    tail -n 1 | grep -qiE '^[^:]*: *.?(true|yes|on|1)' || echo ${CLOUD_INIT} >&2
fi`;

interface HostnameState extends HostText {
  readonly running: string;
  readonly mayBeReset: boolean;
}

const hostnameType: TaskType<HostnameWant, HostnameState> = {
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
    mayBeReset: now.mayBeReset && !pendingStates(pending, 'file').some(isCloudConfig),
  }),
  beside: (state, _want, step) =>
    state.mayBeReset && step().some(isCloudConfig) ? { ...state, mayBeReset: false } : state,
  warnings: ({ mayBeReset }) =>
    mayBeReset
      ? [
          `${CLOUD_INIT}: add file({ path: '/etc/cloud/cloud.cfg.d/99-hostname.cfg', content: 'preserve_hostname: true\\n' })`,
        ]
      : [],
  validate({ name = '' }) {
    // systemd would drop other characters at the next boot.
    if (name.length > 64 || !name.split('.').every((label) => /^(?!-)[a-z\d-]+(?<!-)$/i.test(label)))
      throw new Error(
        `'${name}' is not a valid hostname: use at most 64 letters, digits, dots and inner hyphens`,
      );
  },
  fact: () => ({
    name: 'hostname',
    script: lines(cloudInitProbe, sh`cat ${KERNEL}`, textProbe(FILE)),
    parse(reply) {
      const [running = '', ...file] = printedLines(reply);
      return { running, ...parseText(file, FILE), mayBeReset: reply.stderr.includes(CLOUD_INIT) };
    },
  }),
  diff: ({ running, text }, { name }) =>
    [
      { what: 'running name', from: running, to: name },
      { what: 'name at boot', from: linesOf(text).find(isName)?.trim(), to: name },
    ].filter(({ from }) => from !== name),
  expects:
    ({ name }) =>
    ({ entry, text }) =>
      sh`${`${name}\n`}${expectedText(entry, {}, withOnly(text, isName, name))}`,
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
