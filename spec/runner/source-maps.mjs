// Errors name lines of the sources. Loaded by each process that runs specs.
process.setSourceMapsEnabled(true);
// Workers and separate test runs change this machine side by side, so each process has its own leases.
process.env.TS_PLAY_APPLY_NAME = `tsp${process.pid}`;
if (process.env.NODE_V8_COVERAGE) {
  // Coverage is written when a process exits, which takes seconds. Mocha ends its workers with SIGTERM after one second.
  process.on('SIGTERM', () => {});
  // Programs that specs start run the bundle, which would count as a whole. The library needs the variable to exist.
  process.env.NODE_V8_COVERAGE = '';
}
