// Interprets the rules of `haproxy_check: member` for three servers. spec/hosts/proxy-health.spec.ts tests them with HAProxy.
import assert from 'node:assert/strict';

interface Broker {
  state: 'running' | 'stopped' | 'frozen';
  hasApi: boolean;
  hasUser: boolean;
  /** The share of logins that outlast the check's timeout. */
  slow: number;
  /** Replaces the API's answer. */
  status?: string;
  hasTls?: boolean;
  /** At which point of the handshake it turns every new connection away. */
  refuses?: 'greeting' | 'open' | undefined;
}

const START = '010000000001f6000a000ace';
const [TUNE, CLOSE] = ['0100000000000c000a001e', '0100000000007f000a00320193'];
const [OPEN_OK, CLOSE_OK] = ['01000000000005000a002900ce', '01000000000004000a0033ce'];
const LIMIT = `0100000000004d000a00320212${Buffer.from('node connection limit (0) is reached').toString('hex')}`;
const CAPABILITY = Buffer.from('authentication_failure_closet\x01').toString('hex');
const [RISE, FULL] = [2, 3];

export class CheckedBackend {
  /** The id of a server for each time that it was marked down, which closes its connections. */
  readonly closed: number[] = [];
  /** The kind of each request in the last {@link run}. */
  readonly sent: string[] = [];
  private readonly servers = [1, 2, 3].map((id) => {
    const broker: Broker = { state: 'running', hasApi: true, hasUser: true, slow: 0 };
    return { id, broker, health: RISE, isWithheld: false };
  });
  private readonly vars = new Map<string, string>();
  private readonly rules: readonly string[];
  private readonly table: ReadonlyMap<string, string>;
  private round = 0;
  private seed = 1;

  constructor(lines: readonly string[], table: string) {
    this.rules = lines.flatMap((line) => line.match(/(?<=^tcp-check ).*/) ?? []);
    this.table = new Map(table.split('\n').map((row) => [row.split(' ')[0] ?? '', row.split(' ')[1] ?? '']));
  }

  change(ids: readonly number[], changed: Partial<Broker>): this {
    for (const { id, broker } of this.servers) if (ids.includes(id)) Object.assign(broker, changed);
    return this;
  }

  /** Checks each server this often, with `rise 2 fall 2`. */
  run(rounds: number): this {
    this.sent.length = 0;
    for (const end = this.round + rounds; this.round < end; this.round++)
      for (const server of this.servers) {
        const { id, broker, health } = server;
        const failed = this.failedRule(id, broker);
        const isConditional = failed?.includes('L7OKC') === true;
        if (failed === undefined || isConditional) server.isWithheld = isConditional;
        if (failed === undefined || isConditional) server.health = health + 1 >= RISE ? FULL : health + 1;
        else server.health = health > RISE ? health - 1 : 0;
        if (health >= RISE && server.health < RISE) this.closed.push(id);
      }
    return this;
  }

  states(): string {
    return this.servers
      .map(({ health, isWithheld }) => (health < RISE ? 'DOWN' : isWithheld ? 'NOLB' : 'UP'))
      .join(' ');
  }

  private failedRule(id: number, broker: Broker): string | undefined {
    let [port, answer] = ['', ''];
    const passes = (rule: string) => {
      const format = /(?<=! binary-lf ).*/.exec(rule)?.[0];
      if (format !== undefined)
        return !answer.includes(
          format.replaceAll(/%\[(.*?)\]/g, (_, each: string) => this.evaluate(each, id)),
        );
      const [, verb = '', last = ''] = /^(.*) (?:%\[)?(\S*?)(?:(?<=\))\])?$/.exec(rule) ?? [];
      if (verb === 'expect rbinary') return new RegExp(last).test(answer.toUpperCase());
      const value = /^\d+$/.test(last) ? last : this.evaluate(last, id);
      if (verb === 'expect binary-lf') return answer.includes(value);
      if (verb === 'connect port') {
        port = value;
        return port === '5672' ? broker.state !== 'stopped' : port === '15672' && broker.hasApi;
      }
      if (verb === 'send-binary-lf') answer = this.answer(broker, port, value);
      else this.vars.set(/^set-var\((.*)\)$/.exec(verb)?.[1] ?? assert.fail(rule), value);
      return true;
    };
    return this.rules.find((rule) => !passes(rule));
  }

  private answer(
    { state, hasUser, slow, status, hasTls, refuses }: Broker,
    port: string,
    bytes: string,
  ): string {
    const kind = port === '15672' ? 'api' : bytes.length > 16 ? 'amqp' : 'greeting';
    this.sent.push(kind);
    if (state === 'frozen' || (kind !== 'api' && refuses === 'greeting')) return '';
    if (kind !== 'api' && hasTls) return '15030300020246';
    if (kind === 'greeting') return START;
    this.seed = (this.seed * 48_271) % (2 ** 31 - 1);
    const isSlow = this.seed / 2 ** 31 < slow;
    if (kind === 'amqp')
      return (
        START +
        (isSlow
          ? ''
          : hasUser
            ? TUNE + (refuses ? LIMIT : OPEN_OK) + CLOSE_OK
            : bytes.includes(CAPABILITY)
              ? CLOSE
              : '')
      );
    const line = `HTTP/1.1 ${status ?? (hasUser ? '200 OK' : '401 Unauthorized')}`;
    return isSlow ? '' : Buffer.from(line).toString('hex');
  }

  private evaluate(expression: string, id: number): string {
    const calls = [...expression.matchAll(/(\w+)(?:\((.*?)\))?/g)];
    return calls.reduce((value, [, name = '', argument = '']) => {
      const variable = () => this.vars.get(argument) ?? assert.fail(`${argument} is not set`);
      const operand = () => BigInt(/^\d+$/.test(argument) ? argument : variable());
      const functions: Readonly<Record<string, () => string | number | bigint | undefined>> = {
        str: () => argument,
        var: variable,
        srv_id: () => id,
        rand: () => (this.round + id) % Number(argument),
        concat: () => value + (this.vars.get(argument.slice(1)) ?? ''),
        map: () => this.table.get(value),
        field: () => value.split(':')[Number.parseInt(argument, 10) - 1],
        not: () => Number(value === '0'),
        nbsrv: () => this.states().match(/UP/g)?.length ?? 0,
        add: () => BigInt(value) + operand(),
        mul: () => BigInt(value) * operand(),
        div: () => BigInt(value) / operand(),
        mod: () => BigInt(value) % operand(),
        and: () => BigInt(value) & operand(),
        or: () => BigInt(value) | operand(),
        xor: () => BigInt(value) ^ operand(),
      };
      return String(functions[name]?.() ?? assert.fail(`${name} has no result in ${expression}`));
    }, '');
  }
}
