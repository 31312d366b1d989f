import { defineTask } from '../../model/define-task.ts';
import type { GivenTaskOptions, Task, TaskType } from '../../model/task.ts';
import { checkTaskArguments } from '../../model/task-arguments.ts';
import { sh } from '../../util/sh.ts';
import type { PositiveNumber } from '../../util/shapes/scalars.ts';
import type { Reply } from '../../util/shell/reply.ts';
import { judgeOf } from '../commands/result-rules.ts';
import { SHAPES } from '../support/argument-shapes.ts';
import { NO_STATE } from '../support/no-state.ts';
import {
  type HttpRequest,
  type HttpResponse,
  isReadOnly,
  parseResponse,
  requestName,
  requestScript,
  requireStatus,
  responseOf,
  validateRequest,
} from './http-request.ts';

/**
 * The host needs curl. GET and HEAD requests are treated as read-only, so they are also sent in check mode. They may be
 * sent several times, also before earlier tasks have run, and last after the handlers. A request that uses another
 * method or sets `changedWhen` is sent once per run, and never in check mode. To use the response, query `httpFact({
 * url })`.
 */
export interface HttpWant extends HttpRequest {
  /** The accepted status codes. Default: 200 to 299. */
  readonly status?: number | readonly number[] | undefined;
  /** What the body must contain. */
  readonly contains?: string | RegExp | undefined;
  /** Receives the response. Return `true` to accept it, or an error message to reject it. */
  readonly holds?: ((response: HttpResponse) => true | string) | undefined;
  /** How many seconds to keep retrying a GET or HEAD request. Default: no retries. */
  readonly within?: PositiveNumber | undefined;
  /** Seconds between attempts. Default 1. */
  readonly every?: PositiveNumber | undefined;
  /** Like Ansible's `changed_when`. Default: true except for GET and HEAD. */
  readonly changedWhen?: boolean | ((response: HttpResponse) => boolean) | undefined;
}

const common = {
  name: 'http',
  argumentShape: SHAPES.HttpWant,
  title: requestName,
  validate(want: HttpWant) {
    validateRequest(want);
    if (!isCheck(want) && (want.within ?? want.every) !== undefined)
      throw new Error(
        `${requestName(want)} is sent once: to repeat it, use the task option "retry" instead of "within"`,
      );
  },
};

/** The state is what is wrong with the response. */
const checkType: TaskType<HttpWant, string | undefined> = {
  ...common,
  wait: ({ within = 0, every = 1 }) => ({ within, every }),
  fact: (want) => ({
    name: requestName(want),
    script: requestScript(want),
    parse: (reply) => objection(reply, want),
  }),
  diff(what, { within }) {
    if (what === undefined) return [];
    if (within === undefined) throw new Error(what);
    return [{ what }];
  },
  apply: requestScript,
};

const sendType: TaskType<HttpWant, null> = {
  ...common,
  always: true,
  fact: () => NO_STATE,
  diff: () => [{ what: 'request' }],
  judge(want) {
    const given = want.changedWhen;
    const changedWhen = typeof given === 'function' ? (reply: Reply) => given(responseOf(reply)) : given;
    return {
      ...judgeOf({ changedWhen }),
      failure: (reply) => objection(reply, want),
      followsExitCode: canHostJudge(want),
    };
  },
  expects: (want) => (canHostJudge(want) ? () => sh`${''}` : undefined),
  apply: (want) => (canHostJudge(want) ? requireStatus(want, want.status) : requestScript(want)),
};

const [check, send] = [defineTask(checkType), defineTask(sendType)];

/**
 * Sends an HTTP request from the host and checks the response.
 * @example
 * http({ url: 'http://localhost:8080/health', contains: 'ok', within: 30 })
 */
export function http(want: HttpWant, options?: GivenTaskOptions): Task {
  const { value } = checkTaskArguments(want, checkType);
  return (isCheck(value) ? check : send)(want, options);
}

function isCheck(want: HttpWant): boolean {
  return isReadOnly(want) && want.changedWhen === undefined;
}

function canHostJudge({ contains, holds, changedWhen = true }: HttpWant): boolean {
  return changedWhen === true && (contains ?? holds) === undefined;
}

function objection(reply: Reply, { status, contains, holds }: HttpWant): string | undefined {
  const response = parseResponse(reply);
  if (typeof response === 'string') return response;
  const expected = [status ?? []].flat();
  if (status === undefined ? Math.floor(response.status / 100) !== 2 : !expected.includes(response.status))
    return `the status is ${response.status}, not ${expected.join(' or ') || '200 to 299'}`;
  if (
    contains &&
    (typeof contains === 'string' ? response.body.indexOf(contains) : response.body.search(contains)) < 0
  )
    return `the response does not contain ${contains}`;
  const verdict = holds ? holds(response) : true;
  return verdict === true ? undefined : verdict || 'the function "holds" returned false for the response';
}
