import { defineTask } from '../../model/define-task.ts';
import type { TaskType } from '../../model/task.ts';
import { lines, type Script, sh } from '../../util/sh.ts';
import { textContent } from '../files/support/content.ts';
import { replaceFile } from '../files/support/replace.ts';
import { SHAPES } from '../support/argument-shapes.ts';
import { validateName } from '../support/names.ts';
import { relabel } from '../support/new-path.ts';
import { contentId, pathResource } from '../support/path-resource.ts';
import { abort, printedLines } from '../support/programs.ts';

/**
 * The task updates `/etc/localtime`, and `/etc/timezone` if it exists. Running services such as cron may keep the old
 * zone until they restart.
 */
export interface TimezoneWant {
  /** The time zone, such as `Europe/Berlin` or `UTC`. */
  readonly name: string;
}

const ZONES = '/usr/share/zoneinfo';
const LINK = '/etc/localtime';
const FILE = '/etc/timezone';

/** The state is the zone that each file names. */
const timezoneType: TaskType<TimezoneWant, Readonly<Record<string, string>>> = {
  name: 'timezone',
  argumentShape: SHAPES.TimezoneWant,
  title: ({ name }) => `timezone ${name}`,
  resources: ({ name }) => [
    { kind: 'timezone', id: 'of the host', state: { name } },
    pathResource(LINK, { exists: true, type: 'link', content: `${ZONES}/${name}` }),
    // Only where it exists.
    pathResource(FILE, { content: contentId(`${name}\n`) }),
  ],
  validate: ({ name = '' }) => validateName('time zone', name, /^(?!localtime$)\w[\w+-]*(?:\/[\w+-]+)*$/),
  fact: ({ name }) => ({
    name: 'time zone',
    script: sh`[ "$(head -c 4 ${ZONES}/${name} 2>/dev/null)" = TZif ] ||
  ${abort(`the host has no time zone ${name}: see ${ZONES}, of the package tzdata`)}
readlink ${LINK} || if [ "$(sha256sum <${LINK})" = "$(sha256sum <${ZONES}/${name})" ]; then echo ${name}; else echo unknown; fi
if [ -f ${FILE} ]; then read -r zone <${FILE}; printf '%s\n' "\${zone:-unknown}"; fi`,
    parse(reply) {
      const [link = '', named] = printedLines(reply);
      return { [LINK]: link.replace(/^.*\/zoneinfo\//, ''), ...(named && { [FILE]: named }) };
    },
  }),
  diff: (zones, { name }) =>
    Object.entries(zones).flatMap(([what, from]) => (from === name ? [] : [{ what, from, to: name }])),
  expects:
    ({ name }) =>
    (zones) =>
      sh`*${`/zoneinfo/${name}${FILE in zones ? `\n${name}` : ''}`}`,
  apply: ({ name }, changes) =>
    lines(
      ...changes.map(({ what }) =>
        what === LINK
          ? setLink(name)
          : replaceFile({ path: FILE, content: textContent(`${name}\n`), attributes: {} }),
      ),
    ),
};

/**
 * Sets the time zone.
 * @example
 * timezone({ name: 'Europe/Berlin' })
 */
export const timezone = defineTask(timezoneType);

/** timedated also tells the programs that listen. It may be missing, or remember an outdated zone and do nothing. */
function setLink(name: string): Script {
  return sh`timedatectl --no-ask-password set-timezone ${name} 2>/dev/null || :
case $(readlink ${LINK} || :) in */zoneinfo/${name}) ;; *)
  ln -sfn ${ZONES}/${name} ${LINK}.ts-play
  mv -fT ${LINK}.ts-play ${LINK} || { rm -f ${LINK}.ts-play; exit 1; }
  ${relabel(sh`${LINK}`)}
esac`;
}
