/**
 * Erlang that closes a broker's ports, which fails the checks of the proxies, and ends its connections. They are killed, because an
 * orderly close waits for each one, also for one that hangs. The next start of the application opens the ports again.
 */
export const CLOSE_TO_CLIENTS = `catch rabbit_maintenance:suspend_all_client_listeners(),
  catch [exit(Client, kill) || Client <- rabbit_networking:local_connections()]`;
