import type { RoleSettings, VarsOf, VarsSchema } from '../../../../lib/index.ts';

export const vars = {
  type: 'object',
  additionalProperties: false,
  properties: {
    erlang_cookie: {
      type: 'string',
      format: 'secret',
      minLength: 20,
      maxLength: 255,
      pattern: '^[A-Za-z0-9_+/=-]+$',
      description:
        'The cookie. Default: the cookie of the cluster that has data, else the one that most nodes have.',
    },
    erlang_cookie_weak: {
      type: 'string',
      enum: ['warn', 'replace', 'keep'],
      default: 'warn',
      description:
        'What to do with a cookie that Erlang generated, or a shorter one. `warn`: replace it while no broker has data, else warn. `replace`: also in a running cluster, without a restart.',
    },
    erlang_cookie_seed: {
      type: 'string',
      description: "The host whose cookie the others get. Default: the play's first host.",
    },
    erlang_install: {
      type: 'boolean',
      default: true,
      description: 'Install the broker if it is missing: the cookie belongs to its system user.',
    },
    erlang_packages: {
      type: 'array',
      items: { type: 'string' },
      default: ['rabbitmq-server'],
      description: 'The packages of the broker.',
    },
    erlang_cookie_access: {
      type: 'string',
      enum: ['private', 'keep'],
      default: 'private',
      description:
        '`private`: only the broker can read its cookie. `keep`: mode and owner stay as they are; a broker does not start again if others can read it.',
    },
    erlang_cookie_root: {
      type: 'boolean',
      default: false,
      description: "Give root the cookie too, in /root/.erlang.cookie, for root's own Erlang tools.",
    },
  },
} as const satisfies VarsSchema;

export type Vars = VarsOf<typeof vars>;

export const cookieSettings = {
  name: 'erlang-cookie',
  prefix: 'erlang_',
  vars,
} as const satisfies RoleSettings<typeof vars>;
