/**
 * Erlang that binds `Booted`, which is like the expression's `T`, but gives the default while the broker boots. Lists of queues and
 * users need the feature flags, and up to 3.10 a query of those can block the boot.
 */
export const BOOTED =
  'Booted = case T(fun() -> rabbit:is_booting() end, false) of true -> fun(_, D) -> D end; _ -> T end,';
