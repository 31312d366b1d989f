// @ts-check
// Ends the process if Node.js is too old. Import this module first, and use only syntax that Node.js 12 can parse.
const [major = 0, minor = 0] = process.versions.node.split('.').map(Number);
// Listr2 supports no earlier release of Node.js 26.
const [neededMajor, neededMinor] = [26, 15];

if (major < neededMajor || (major === neededMajor && minor < neededMinor)) {
  process.stderr.write(
    `ts-play needs Node.js ${neededMajor}.${neededMinor} or later, but this is ${process.versions.node}: get it from https://nodejs.org/en/download\n`,
  );
  process.exit(1);
}
