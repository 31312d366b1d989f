import { defineFact, type Fact, type Secret, sh } from '../../../lib/index.ts';
import type { Front } from '../haproxy/fronts.ts';
import { call } from '../rabbitmq/erlang/call.ts';
import { type Answer, answerIn } from '../rabbitmq/erlang/reader.ts';

/** A port for clients at one address. */
export interface Target extends Pick<Front, 'protocol' | 'port'> {
  readonly address: string;
  /** Whether the password may be sent only after a TLS handshake. */
  readonly loginNeedsTls?: true;
  /** Whether the brokers behind it may want a certificate from the client, if it passes TLS through. */
  readonly needsCertificate?: true;
  readonly tls?: {
    /** What it may serve, as DER in base64. Empty if that is unknown. */
    readonly certificates: readonly string[];
    /** Whether it may want a certificate from the client. */
    readonly mayRefuse: boolean;
  };
}

export interface Login {
  readonly user: string;
  readonly password: Secret;
  /** The user was not chosen for this, so the broker's settings may keep it out. */
  readonly isAdministrator: boolean;
}

/** What one broker is asked to try. Without a login, each connection ends before the password. */
export interface Tour extends Partial<Login> {
  readonly fronts: readonly Target[];
  /** Whether it also tries the ports that it has itself. */
  readonly withOwn: boolean;
  /** What the brokers may serve, as for a {@link Target}. */
  readonly certificates: readonly string[];
}

/** One connection. */
export interface Visit extends Omit<Target, 'tls'> {
  readonly isOwn: boolean;
  readonly isLoggedIn: boolean;
  /** The certificates that it got, as DER in base64. */
  readonly chain: readonly string[];
  readonly failure: {
    /**
     * `route`: no answer to the connection. `port`: it was refused. `certificate`: not one of those that it may serve.
     * `listener`: the broker has not opened its own port, so another program may answer there.
     */
    readonly stage: 'route' | 'port' | 'tls' | 'certificate' | 'answer' | 'listener';
    readonly why: string;
  } | null;
}

export interface Visits {
  /** Why the administrator's login was not tried. */
  readonly obstacle: 'backends' | 'loopback' | null;
  readonly visits: readonly Visit[];
  /** Whether its own TLS ports require a certificate from the client. */
  readonly needsCertificate?: boolean;
  /** The ports of all its listeners, including AMQP ports that it could not open. Empty without `withOwn`. */
  readonly registered?: readonly number[];
}

/** Seconds. The broker ends its connections after 25. */
const TIME_LIMIT = 60;

/** Makes a broker connect as a client does: its host may have no other program that can. */
export function askVisits(tour: Tour): Fact<Answer<Visits | null>> {
  return defineFact({
    name: 'logins of clients',
    fresh: true,
    timeLimit: TIME_LIMIT,
    script: sh`${call('envelope:answer', 'visits:all', [tour], { seconds: TIME_LIMIT + 10, isPublic: true })}
printf '%s\n' "$answer"`,
    parse: (reply) => answerIn<Visits | null>(reply, 'visits:all'),
  });
}
