#!/usr/bin/env node
// Plain JavaScript, so that it starts fast and works in a fresh clone, where nothing is installed or compiled yet.
// Here and in launch/, modules of Node.js are not imported: an import loads all their parts, also the unused ones.
import './launch/node-version.mjs';

const { readFileSync } = process.getBuiltinModule('node:fs');

const args = process.argv.slice(2);
if (args.length === 1 && (args[0] === '--version' || args[0] === '-V')) {
  const { version } = JSON.parse(readFileSync(new URL('../package.json', import.meta.url), 'utf8'));
  console.log(version);
} else {
  // Node.js 12 cannot parse a top-level await, and would never reach the version check.
  launch().catch((error) => {
    // With --unhandled-rejections=warn, a rejected promise would end the process with exit code 0.
    process.nextTick(() => {
      throw error;
    });
  });
}

async function launch() {
  const isDemo = args[0] === 'demo' && (await import('./launch/demo-check.mjs')).checkDemo(args.slice(1));
  const { prepareClone } = await import('./launch/setup.mjs');
  let awaitImage = async () => {};
  await prepareClone({
    async beforeBuild() {
      if (isDemo) awaitImage = (await import('./launch/demo-image.mjs')).startImage();
    },
  });
  await awaitImage();
  const { start } = await import('./launch/start.mjs');
  // A timer or a server that a playbook left open must not keep the process alive.
  process.exit(await start(args));
}
