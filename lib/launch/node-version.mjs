// @ts-check
// Ends the process if Node.js is too old. Import this module first, and use only syntax that Node.js 12 can parse.
const [major = 0, minor = 0] = process.versions.node.split('.').map(Number);
// Node.js 21 and 22.0 to 22.2 lack functions that 20.19 has.
const [neededMajor, neededMinor] = major > 20 ? [22, 3] : [20, 19];

if (major < neededMajor || (major === neededMajor && minor < neededMinor)) {
  process.stderr.write(
    `ts-play needs Node.js ${neededMajor}.${neededMinor} or later, but this is ${process.versions.node}: get it from https://nodejs.org/en/download\n`,
  );
  process.exit(1);
}
