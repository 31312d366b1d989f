import { sh } from '../../util/sh.ts';

/**
 * Defines `post PATH JSON [METHOD]`, which needs the directory `$temporary`, and sets `$response`.
 * No Docker command creates a container or an endpoint from its JSON,
 * so this uses the API, through the connection that Docker's SSH contexts use. The daemon would cancel a request whose input ends before
 * the response. `connect NETWORK CONTAINER SETTINGS` is one such request.
 */
export const definePost = sh`mkfifo "$temporary/answered"
post() {
  response=$({
    printf '%s %s HTTP/1.0\r\nHost: docker\r\nContent-Type: application/json\r\nContent-Length: %s\r\n\r\n%s' "\${3:-POST}" "$1" "$(printf %s "$2" | wc -c)" "$2"
    cat "$temporary/answered"
  } | { docker system dial-stdio 2>&1 || :; timeout 10 tee "$temporary/answered" </dev/null; })
  case $response in 'HTTP/1.'?' 2'*) ;; *) printf '%s\n' "$response" | tail -n 1 >&2; return 1 ;; esac
}
connect() { post "/networks/$1/connect" "$(printf '{"Container":"%s","EndpointConfig":%s}' "$2" "$3")"; }`;
