// @ts-check
module.exports = {
  require: [`${__dirname}/spec/runner/register.mjs`, `${__dirname}/spec/runner/hooks.mjs`],
  extension: ['spec.ts'],
  timeout: 300_000,
  exit: true,
  // Only new workers build again and load a changed ES module.
  ...(process.argv.some((word) => word === '--watch' || word === '-w') && { parallel: true, jobs: 2 }),
  'watch-files': ['lib', 'roles', 'playbooks', 'spec'].map((name) => `${__dirname}/${name}/**/*.ts`),
};
