// Runs in-place.spec.ts at the large scale, which includes the power failure of a broker.
// The runner starts a process for each host spec, so the variable affects no other spec.
process.env.TS_PLAY_MIGRATION_RUNS ??= '1';
await import('./in-place.spec.ts');
