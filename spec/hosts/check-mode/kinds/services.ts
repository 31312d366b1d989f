import { chance, oneOf, pick, type Random } from '../../../oracle/random.ts';
import type { Bare } from '../make-case.ts';
import { UNITS } from '../world.ts';

const FOLDERS = ['/etc/systemd/system', '/run/systemd/system'];
const text = (seconds: number, install: boolean) =>
  `[Service]\nExecStart=/bin/sleep ${seconds}\n${install ? '[Install]\nWantedBy=multi-user.target\n' : ''}`;

/** Tasks about a unit and its file. */
export function services(random: Random): readonly Bare[] {
  const name = pick(random, UNITS);
  const path = `${pick(random, FOLDERS)}/${name}.service`;
  const file: Bare = {
    type: 'file',
    want: { path, content: text(pick(random, [900, 901]), chance(random, 0.8)) },
  };
  const service = oneOf<Bare>(random, [
    () => ({ type: 'service', want: { name, state: pick(random, ['started', 'stopped']) } }),
    () => ({ type: 'service', want: { name, state: 'started', enabled: chance(random, 0.7) } }),
    () => ({ type: 'service', want: { name, enabled: chance(random, 0.5) } }),
    () => ({ type: 'service', want: { name, state: 'stopped', masked: true } }),
    () => ({ type: 'service', want: { name, masked: false, state: 'started' } }),
    () => ({ type: 'service', want: { name, state: pick(random, ['restarted', 'reloaded']) } }),
  ]);
  return oneOf<readonly Bare[]>(random, [
    () => [file, service],
    () => [file, service],
    () => [service],
    () => [{ type: 'file', want: { path, state: 'absent' } }],
    () => [
      { type: 'directory', want: { path: `${path}.d` } },
      { type: 'file', want: { path: `${path}.d/nice.conf`, content: '[Service]\nNice=3\n' } },
      service,
    ],
  ]);
}

/** A command that creates a unit, or changes its state. */
export function serviceStart(random: Random): string {
  const name = pick(random, UNITS);
  const path = `${pick(random, FOLDERS)}/${name}.service`;
  const write = `printf '${text(pick(random, [900, 901]), chance(random, 0.8)).replaceAll('\n', '\\n')}' >${path}`;
  return oneOf(random, [
    () => write,
    () => `${write}; systemctl daemon-reload`,
    () => `${write}; systemctl daemon-reload; systemctl start ${name}`,
    () => `${write}; systemctl daemon-reload; systemctl enable --now ${name}`,
    () => `systemctl ${pick(random, ['start', 'enable', 'mask'])} ${name}`,
  ]);
}
