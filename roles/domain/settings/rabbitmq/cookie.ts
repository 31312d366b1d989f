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
      description: 'The Erlang cookie. Default: the existing cluster keeps its cookie, unless that is weak.',
    },
    erlang_cookie_seed: {
      type: 'string',
      description:
        "The host whose cookie wins if no cookie is the most common one. Default: the play's first host.",
    },
    erlang_install: {
      type: 'boolean',
      default: true,
      description: 'Install RabbitMQ if it is missing, because its system user must own the cookie file.',
    },
    erlang_packages: {
      type: 'array',
      items: { type: 'string' },
      default: ['rabbitmq-server'],
      description: 'The packages of the broker.',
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
