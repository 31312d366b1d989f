// Imitates Docker and Compose for the project `shop`, whose Compose file is JSON in the form that `config` prints. It lists the changes.

import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { dirname } from 'node:path';
import { inHashOrder } from '../../../lib/tasks/compose/key-order.ts';

export interface Definition {
  readonly image: string;
  readonly scale?: number;
  readonly command?: readonly string[];
  readonly labels?: Readonly<Record<string, string>>;
  readonly depends_on?: Readonly<Record<string, { readonly condition: string }>>;
  readonly volumes?: readonly {
    readonly source: string;
    readonly target: string;
    readonly read_only?: boolean;
  }[];
  readonly ports?: readonly { readonly published: string }[];
  readonly networks?: { readonly default: { readonly aliases: readonly string[] } };
}

export interface Container {
  name: string;
  readonly id: string;
  readonly service: string;
  readonly definition: Definition;
  status: string;
  health: string;
  code: number;
  restarts: number;
  /** The number of failed health checks in a row. */
  streak: number;
  aliases: readonly string[] | null;
}

/** Sends its arguments, and the request of `dial-stdio`. The answer begins with the exit code. */
const client = (port: number) => `#!/bin/bash
case "$*" in
  *'--file -'*) cat >/dev/null ;;
  *dial-stdio) read -r request; while read -r line && [ "$line" != $'\\r' ]; do size=\${line//[!0-9]/}; done
    LC_ALL=C read -r -N "$size" body; set -- api "$request" "$body" ;;
esac
exec 3<>/dev/tcp/127.0.0.1/${port}
printf '%s\\0' "$@" END >&3; read -r code <&3; cat <&3; exit "$code"`;

const hash = (value: unknown) => createHash('sha256').update(JSON.stringify(value)).digest('hex');
const WITH_VALUE = /^--(?:ansi|project-\w+|file|env-file|profile|format|hash|filter|pull|tail|scale)$/;

export class DockerStandIn {
  containers: Container[] = [];
  /** The commands that have changed a container, without the options that never vary. */
  changes: string[] = [];
  /** The requests of the hooks. */
  readonly hooks: unknown[] = [];
  hookResult = '"Running":false,"ExitCode":0,';
  /** Like Compose 2.26, which includes `depends_on` in the hash of a service. */
  isOld = false;
  /** Called with each command. */
  onCommand = (_command: string): void => {};
  readonly #file: string;
  #read = '';
  #created = 0;
  readonly #server = createServer((socket) => {
    let text = '';
    // An interrupted run kills the client, which resets its connection.
    socket.on('error', () => {});
    socket.setEncoding('utf8').on('data', (part: string) => {
      text += part;
      if (!text.endsWith('\0END\0')) return;
      try {
        socket.end(
          `0\n${this.#answer(text.split('\0').slice(0, -2))
            .map((line) => `${line}\n`)
            .join('')}`,
        );
      } catch {
        socket.end('1\n');
      }
    });
  });

  constructor(file: string) {
    this.#file = file;
  }

  async install(program: string): Promise<void> {
    await once(this.#server.listen(0, '127.0.0.1'), 'listening');
    mkdirSync(dirname(program));
    writeFileSync(program, client((this.#server.address() as AddressInfo).port), { mode: 0o755 });
  }

  close(): void {
    this.#server.close();
  }

  find(key = ''): Container {
    const found = this.containers.find(({ name, id }) => key === name || key === id);
    if (!found) throw new Error(`no container ${key}`);
    return found;
  }

  #answer(args: readonly string[]): readonly string[] {
    const words = args.filter((each, at) => !each.startsWith('--') && !WITH_VALUE.test(args[at - 1] ?? ''));
    const [verb = '', second = '', ...rest] = words;
    const format = args.includes('--format') ? (args[args.indexOf('--format') + 1] ?? '') : '';
    this.onCommand(args.join(' '));
    if (verb === 'compose') return this.#compose(second, rest, args);
    if (verb === 'api') return ['HTTP/1.0 200 OK', this.#api(second.split(' ')[1] ?? '', rest[0] ?? '')];
    if (verb === 'ps') return this.containers.map(({ id }) => id).toReversed();
    if (verb === 'container') return rest.map((key) => this.#inspect(this.find(key), format));
    if (verb === 'image') return format === '{{.Id}}' ? rest.map((image) => `id-${image}`) : [];
    if (verb === 'network' && second === 'disconnect') this.find(rest[1]).aliases = null;
    if (!['start', 'stop', 'rm', 'rename'].includes(verb)) return [];
    const all = (verb === 'rename' ? [second] : [second, ...rest]).map((key) => this.find(key));
    if (verb === 'start' && all.every(({ status }) => status === 'running')) return [];
    this.#log(
      `${verb} ${all
        .map(({ name }) => name)
        .sort()
        .join(' ')}`,
    );
    for (const each of all) {
      if (verb === 'start') this.#start(each);
      if (verb === 'stop') each.status = 'exited';
      if (verb === 'rename') each.name = rest[0] ?? '';
      if (verb === 'rm') this.containers = this.containers.filter((other) => other !== each);
    }
    return [];
  }

  /** Compose's hash omits the number of replicas. */
  #label({ scale: _, ...definition }: Definition): string {
    return hash(this.isOld ? inHashOrder(definition) : [definition]);
  }

  #log(change: string): void {
    this.changes.push(change.replaceAll('shop-', ''));
  }

  #compose(verb: string, names: readonly string[], args: readonly string[]): readonly string[] {
    if (verb === 'version') return [];
    // Check mode uses a copy of the project. The hashes are asked for the configuration that was last read.
    if (args.includes('--project-directory'))
      this.#read = `${args[args.indexOf('--project-directory') + 1]}/compose.yaml`;
    const project: { services: Record<string, Definition> } = JSON.parse(readFileSync(this.#read, 'utf8'));
    const all = Object.entries(project.services);
    if (args.includes('--hash')) return all.map(([name, each]) => `${name} ${this.#label(each)}`);
    if (args.includes('--services')) return all.map(([name]) => name);
    if (verb === 'config')
      return [JSON.stringify({ name: 'shop', ...project }, undefined, 2).replaceAll('$', '$$$$')];
    const shown = args.slice(args.indexOf('up') + 1).join(' ');
    this.#log(`up ${shown.replace(/ --no-build --pull never| --no-recreate|--detach/g, '').trim()}`);
    for (const [service, definition] of all.filter(([name]) => names.includes(name))) {
      const own = () => this.containers.filter((each) => each.service === service);
      const scale =
        args.find((each) => each.startsWith(`${service}=`))?.split('=')[1] ?? definition.scale ?? 1;
      const surplus = own().slice(args.includes('--force-recreate') ? 0 : Number(scale));
      this.containers = this.containers.filter((each) => !surplus.includes(each));
      while (own().length < Number(scale)) {
        const last = Math.max(0, ...own().map(({ name }) => Number(name.split('-').at(-1))));
        this.#create(`shop-${service}-${last + 1}`, service, definition);
      }
      if (!args.includes('--no-start'))
        for (const each of own()) if (each.status !== 'running') this.#start(each);
    }
    return [];
  }

  #create(name: string, service: string, definition: Definition): void {
    const aliases = [service, ...(definition.networks?.default.aliases ?? [])];
    const state = { status: 'created', health: 'none', code: 0, restarts: 0, streak: 0, aliases };
    this.containers.push({ name, id: hash(++this.#created), service, definition, ...state });
  }

  /** The command `exit CODE` ends at once, and the image `bad` is unhealthy. */
  #start(container: Container): void {
    const { command = [], image } = container.definition;
    const health = image === 'bad' ? 'unhealthy' : 'healthy';
    Object.assign(
      container,
      command[0] === 'exit' ? { status: 'exited', code: Number(command[1]) } : { status: 'running', health },
    );
  }

  #api(path: string, body: string): string {
    const request = JSON.parse(body || '{}');
    if (path.endsWith('/connect')) {
      const container = this.find(request.Container);
      container.aliases = request.EndpointConfig.Aliases;
      this.#log(`${container.aliases ? 'show' : 'hide'} ${container.name}`);
    } else if (path.startsWith('/containers/create')) {
      this.#log(`create ${path.split('=')[1]}`);
      this.#create(path.split('=')[1] ?? '', request.service, request.definition);
    } else if (path.endsWith('/exec')) {
      this.#log(`hook ${path.split('/')[2]}`);
      this.hooks.push(request);
    }
    return path.endsWith('/json') ? this.hookResult : '{"Id":"run"}';
  }

  #inspect(container: Container, format: string): string {
    const { name, id, service, definition, status, health, code, restarts, streak, aliases } = container;
    const { image, volumes = [], ports = [], depends_on: dependencies = {} } = definition;
    if (format.includes('config-hash'))
      return `/${name} ${service} ${this.#label(definition)} id-${image} ${image} ${status} ${health} ${code} 2020-01-01T00:00:00Z ${restarts} - ["${dirname(this.#file)}",null,null]`;
    if (format.includes('.HostConfig')) return JSON.stringify({ service, definition });
    if (format.includes('{{$k}} ')) return `default ${JSON.stringify({ Aliases: aliases })}`;
    const Labels = {
      ...definition.labels,
      'com.docker.compose.service': service,
      'com.docker.compose.config-hash': this.#label(definition),
      'com.docker.compose.depends_on': Object.entries(dependencies)
        .map(([key, each]) => `${key}:${each.condition}:false`)
        .join(),
    };
    const whole = {
      Id: id,
      Name: `/${name}`,
      State: { Status: status },
      Config: { Labels },
      HostConfig: { PortBindings: { '80/tcp': ports.map(({ published }) => ({ HostPort: published })) } },
      Mounts: volumes.map((each) => ({ Name: each.source, Destination: each.target, RW: !each.read_only })),
      NetworkSettings: { Networks: { default: { Aliases: aliases } } },
    };
    if (format.includes('json .Aliases')) return JSON.stringify(aliases);
    const fields = {
      '{{json .}}': JSON.stringify(whole),
      '{{.Id}}': id,
      '{{.State.Health.FailingStreak}}': streak,
    };
    return String(Object.entries(fields).find(([key]) => key === format)?.[1] ?? '');
  }
}
