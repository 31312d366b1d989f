import type { Fact } from '../../model/fact.ts';
import { reveal, Secret } from '../../util/secrets/secret.ts';
import { lines, type Script, sh } from '../../util/sh.ts';
import type { PositiveNumber } from '../../util/shapes/scalars.ts';
import type { Reply } from '../../util/shell/reply.ts';
import { checkShape } from '../../validation/arguments/check.ts';
import { SHAPES } from '../support/argument-shapes.ts';
import {
  type CurlOption,
  composed,
  curlConfig,
  loginOptions,
  type Open,
  validateLogin,
} from '../support/curl-config.ts';
import { validateName } from '../support/names.ts';
import { hostPath } from '../support/paths.ts';
import { requireProgram } from '../support/programs.ts';
import { followRedirects, hasPrivateHeaders, MOST_REDIRECTS } from '../support/redirects.ts';

/** A request that a host sends with curl. No part of it is in a command line. */
export interface HttpRequest {
  /** An HTTP or HTTPS URL. */
  readonly url: string | Secret;
  /** The HTTP method, in upper case. Default `'GET'`. */
  readonly method?: string | undefined;
  /**
   * The request headers. After a redirect to another server, a GET or HEAD request sends only the `Accept…`, `Range`
   * and `User-Agent` headers. With another method and `followRedirects`, a credential must be in `Authorization` or
   * `Cookie`, which that server does not get.
   */
  readonly headers?: Readonly<Record<string, string | Secret>> | undefined;
  /** The raw request body. */
  readonly body?: string | Secret | undefined;
  /** A value that is sent as JSON; it may contain secrets. */
  readonly json?: unknown;
  /** Fields that are sent URL-encoded. */
  readonly form?: Readonly<Record<string, string | number | Secret>> | undefined;
  /** The user name for basic authentication. */
  readonly user?: string | undefined;
  /** The password for `user`. */
  readonly password?: string | Secret | undefined;
  /** A CA certificate file on the host. Default: the system's CAs. */
  readonly ca?: string | undefined;
  /** A client certificate file on the host. */
  readonly clientCert?: string | undefined;
  /** A client key file on the host. */
  readonly clientKey?: string | undefined;
  /** Accept any certificate. */
  readonly insecure?: boolean | undefined;
  /** Follow up to 10 redirects. Default: true for GET and HEAD. */
  readonly followRedirects?: boolean | undefined;
  /** Ask for a compressed response, and unpack it. Default: true for GET, HEAD and requests with `Accept-Encoding`. */
  readonly decompress?: boolean | undefined;
  /** The URL of a proxy, or `false` for none. Default: from the host's environment. */
  readonly proxy?: string | Secret | false | undefined;
  /** The request timeout in seconds. Default 30. */
  readonly timeout?: PositiveNumber | undefined;
}

/** The answer to an {@link HttpRequest}. */
export interface HttpResponse {
  /** As in 200. */
  readonly status: number;
  /** As UTF-8. Reading it throws if it has 1 MiB or more. */
  readonly body: string;
}

const BODY_LIMIT = 1024 * 1024;
const ATTEMPT = '== ts-play sends a request ==';

/**
 * A fact that holds the response to a GET or HEAD request. Use it in steps and gates:
 * `await query(hosts, httpFact({ url }))`.
 */
export function httpFact(given: HttpRequest): Fact<HttpResponse> {
  const { value: request, warnings } = checkShape(given, SHAPES.HttpRequest, { subject: 'httpFact' });
  if (warnings.length > 0) throw new Error(warnings.join('; '));
  validateRequest(request);
  if (!isReadOnly(request)) throw new Error(`a fact must change nothing: send ${request.method} with http()`);
  return {
    name: requestName(request),
    script: requestScript(request),
    fresh: true,
    parse: responseOf,
  };
}

export function isReadOnly({ method = 'GET' }: HttpRequest): boolean {
  return method === 'GET' || method === 'HEAD';
}

export function requestName({ method = 'GET', url }: HttpRequest): string {
  return `${method} ${url instanceof Secret ? '***' : url}`;
}

export function validateRequest(request: HttpRequest): void {
  const { url, method = 'GET', body, json, form } = request;
  if (typeof url === 'string' && /^\w+:\/\/[^/?#]*@/.test(url))
    throw new Error("the URL of a request can't contain credentials: use user and password");
  const name = requestName(request);
  if (!/^https?:\/\/\S+$/.test(reveal(url))) throw new Error(`${name}: this is not an http(s) URL`);
  validateName('method in capitals', method, /^[A-Z]+$/);
  validateLogin(name, request);
  const [leaked] = Object.entries(request.headers ?? {}).find(isForwardedCredential) ?? [];
  if (leaked !== undefined && request.followRedirects && !isReadOnly(request))
    throw new Error(
      `${name} would send its header ${leaked} to any server that it is redirected to: use the final URL, and remove followRedirects`,
    );
  const bodies = [body, json, form].filter((each) => each !== undefined).length;
  if (bodies > 1) throw new Error(`${name} takes only one of body, json and form`);
  if (bodies > 0 && request.method === undefined)
    throw new Error(`${name} has a body: give the method, as in method: 'POST'`);
  for (const path of [request.ca, request.clientCert, request.clientKey])
    if (path !== undefined) hostPath(path);
}

/** After a redirect to another server, curl omits only `Authorization` and `Cookie`. */
function isForwardedCredential([name, value]: readonly [string, string | Secret]): boolean {
  if (/^(?:authorization|cookie)$/i.test(name)) return false;
  return value instanceof Secret || /api-?key|token|secret|password/i.test(name);
}

/** Prints the body, and a line with the status and curl's exit code; for each attempt and each redirect that curl does not follow itself. */
export function requestScript(request: HttpRequest): Script {
  const { decompress, headers = {}, followRedirects: follows = isReadOnly(request) } = request;
  const isGuarded = follows && isReadOnly(request) && hasPrivateHeaders(request);
  const asksForEncoding = Object.keys(headers).some((name) => name.toLowerCase() === 'accept-encoding');
  const target = (open: Open): readonly CurlOption[] => [
    ['url', request.url],
    ...loginOptions(request, open),
    ['location', follows],
  ];
  const ask = lines(
    sh`ask ${(decompress ?? (isReadOnly(request) || asksForEncoding)) ? '--compressed' : []}`,
    // The server may name an encoding that it has not used, or a character set in its place.
    decompress === undefined && isReadOnly(request) && sh`case $code in 23 | 61) ask ;; esac`,
  );
  return lines(
    requireProgram('curl'),
    sh`ask() {
  printf '\n%s\n' ${ATTEMPT}; code=0
  next=$(printf %s ${composed((open) => bodyOf(request, open))} | {
    printf '%s\n' ${composed((open) => configOf(request, open))} "$request" |
      curl -q -gsS -o /dev/fd/4 -w '%{http_code} %{redirect_url}' -K - "$@"
  } 3<&0) || code=$?
  printf '\nstatus %s, exit %s' "\${next%% *}" "$code"; next=\${next#* }
}
{`,
    isGuarded
      ? sh`( ${followRedirects(request.url, request, ask)} ) || printf '\nstatus 0, exit 47'`
      : lines(sh`request=${composed((open) => curlConfig(target(open), open))}`, ask),
    sh`} 4>&1 | tail -c ${BODY_LIMIT + 100}`,
  );
}

/** Like {@link requestScript}, but it fails unless the response has such a status. Default: 200 to 299. */
export function requireStatus(request: HttpRequest, status: number | readonly number[] | undefined): Script {
  return lines(
    sh`response=$(`,
    requestScript(request),
    sh`) || exit
printf %s "$response"
for status in ${[status ?? '2??'].flat()}; do case $response in *'status '$status', exit 0') exit 0 ;; esac; done
exit 1`,
  );
}

/** The response, or why there is none. Throws if no request could be made. */
export function parseResponse({ stdout, stderr }: Reply): HttpResponse | string {
  const last = stdout.split(`\n${ATTEMPT}\n`).at(-1) ?? '';
  const end = /\nstatus (\d*), exit (\d+)$/.exec(last);
  if (!end) throw new Error(stderr.trim());
  const errors = stderr.trim().split('\n');
  const reason = errors.find((line) => line.startsWith(`curl: (${end[2]})`)) ?? errors[0] ?? '';
  if (end[2] === '61') return `${reason} To take the response as it is, set decompress: false`;
  if (end[2] !== '0') return reason;
  const body = last.slice(0, end.index);
  return {
    status: Number(end[1]),
    get body() {
      if (Buffer.byteLength(body) >= BODY_LIMIT)
        throw new Error('the response has 1 MiB or more: use download()');
      return body;
    },
  };
}

/** Throws if there is no response. */
export function responseOf(reply: Reply): HttpResponse {
  const response = parseResponse(reply);
  if (typeof response === 'string') throw new Error(response);
  return response;
}

function bodyOf({ body = '', json, form }: HttpRequest, open: Open): string {
  if (form)
    return String(
      new URLSearchParams(Object.entries(form).map(([name, value]): [string, string] => [name, open(value)])),
    );
  if (json === undefined) return open(body);
  // The replacer's value is the result of toJSON, which is *** for a secret.
  return JSON.stringify(json, function (this: Record<string, unknown>, key, value: unknown) {
    const given = this[key];
    return given instanceof Secret ? open(given) : value;
  });
}

/** In the format of `curl --config`. */
function configOf(request: HttpRequest, open: Open): string {
  const { method = 'GET', headers = {}, proxy, body, json, form } = request;
  const hasBody = json !== undefined || (body ?? form) !== undefined || /^(?:POST|PUT|PATCH)$/.test(method);
  const hasType = Object.keys(headers).some((name) => name.toLowerCase() === 'content-type');
  const options: readonly CurlOption[] = [
    // With a named POST, curl would also post to the target of a 303.
    method === 'HEAD' ? ['head', true] : ['request', method !== 'POST' && method],
    ['data-binary', hasBody && '@/dev/fd/3'],
    ['header', json !== undefined && !hasType && 'Content-Type: application/json'],
    ['cacert', request.ca],
    ['cert', request.clientCert],
    ['key', request.clientKey],
    ['insecure', request.insecure],
    ['max-redirs', MOST_REDIRECTS],
    proxy === false ? ['noproxy', '*'] : ['proxy', proxy],
    ['max-time', request.timeout ?? 30],
  ];
  return curlConfig(options, open);
}
