import { once } from 'node:events';
import { isIPv4 } from 'node:net';
import { Command, Option } from 'commander';
import { print } from '../../../cli/process/terminal.ts';
import { labEndpoint } from '../../../connection/lab/endpoint.ts';
import { nameOption, parseHostCount } from '../../../connection/lab/names.ts';
import { existingLab } from '../description.ts';
import { cutHost, delayLab, healHost, killLabHost, parseDelay, startLabHost } from '../faults.ts';
import { bare, type Profile, packagesOnly, profileFiles, profileIn, readProfile } from '../image/profile.ts';
import { type Release, releases } from '../image/recipe.ts';
import { checkHost, enterLab, execInHost } from '../inside.ts';
import { labDown, labUp } from '../lab.ts';
import { forwardPorts, parseForwarding } from '../network/forward.ts';
import { formatStatus, labStatus } from '../status.ts';

/** `ts-play lab …`. */
export function labCommand(): Command {
  const lab = new Command('lab').description('real hosts on this machine, in their own network');

  named(lab.command('up'))
    .description('boot the lab, or the hosts that are missing, and wait until every host answers SSH')
    .option('--hosts <n>', 'number of hosts (default: 3, or the current number)')
    .addOption(
      new Option('--image <release>', 'Debian release of the hosts that are added').choices(releases),
    )
    .addOption(
      new Option(
        '--profile <file>',
        `what is installed on the hosts (default: ${profileFiles.join(' or ')}, if there is one)`,
      ).conflicts(['packages', 'bare']),
    )
    .addOption(
      new Option('--packages <list>', 'Debian packages, separated by commas, instead of a profile').conflicts(
        'bare',
      ),
    )
    .option('--bare', 'install only what the lab itself needs, instead of a profile')
    .action(async (options: UpFlags) => {
      const hosts = options.hosts === undefined ? undefined : parseHostCount(options.hosts);
      const profile = await profileOf(options);
      const found = profile === undefined ? await profileIn(process.cwd()) : undefined;
      await labUp({
        name: options.name,
        hosts,
        release: options.image,
        profile,
        newProfile: found?.profile,
        say: print,
      });
      await printStatus(options.name);
    });

  named(lab.command('down'))
    .description('stop the lab and delete its disks, whatever state it is in')
    .action(async ({ name }: Named) => {
      print((await labDown(name)) ? `lab ${name} was removed` : `there is no lab ${name}`);
    });

  named(lab.command('status'))
    .description('show the hosts and their state')
    .option('--json', 'print one JSON object')
    .action(({ name, json }: Named & { json?: true }) => printStatus(name, json));

  named(lab.command('exec'))
    .description('run a command inside a host as root; works without network and sshd')
    .usage('[--name <lab>] <host> -- <command...>')
    .argument('<host>')
    .argument('<command...>')
    .action(async (host: string, command: string[], { name }: Named) => {
      process.exitCode = await execInHost(name, host, command);
    });

  named(lab.command('enter'))
    .description("run a local command in the lab's network")
    .usage('[--name <lab>] -- <command...>')
    .argument('<command...>')
    .action(async (command: string[], { name }: Named) => {
      process.exitCode = await enterLab(name, command);
    });

  named(lab.command('forward'))
    .description("relay the lab's ports to 127.0.0.1 until Ctrl-C")
    .argument('<ports...>', 'each as HOST:PORT or LOCAL_PORT:HOST:PORT')
    .action(async (ports: string[], { name }: Named) => {
      const forwardings = ports.map(parseForwarding);
      const running = await existingLab(name);
      for (const { host } of forwardings) if (!isIPv4(host)) checkHost(running, host);
      const servers = await forwardPorts(labEndpoint(name), forwardings, print);
      print('Press Ctrl-C to stop.');
      await Promise.all(servers.map((server) => once(server, 'close')));
    });

  onHost(lab, 'cut', 'disconnect a host from the network', async (name, host) => {
    await cutHost(name, host);
    return `${host} is disconnected; ts-play lab heal ${host}${nameOption(name)} connects it again`;
  });
  onHost(lab, 'heal', 'connect a host to the network again', async (name, host) => {
    await healHost(name, host);
    return `${host} is connected`;
  });
  onHost(lab, 'kill', 'power a host off without a shutdown', async (name, host) => {
    await killLabHost(name, host);
    return `${host} is powered off; ts-play lab start ${host}${nameOption(name)} boots it again`;
  });
  onHost(lab, 'start', 'boot a host again with the same disk, and wait for SSH', async (name, host) => {
    await startLabHost(name, host);
    return `${host} is running`;
  });

  named(lab.command('delay'))
    .description('add latency between the controller and the hosts; 0 removes it')
    .argument('<ms>', 'milliseconds added to each round trip')
    .action(async (text: string, { name }: Named) => {
      print(`round trips in lab ${name} take ${await delayLab(name, parseDelay(text))} ms longer`);
    });

  return lab;
}

interface UpFlags extends Named {
  readonly hosts?: string;
  readonly image?: Release;
  readonly profile?: string;
  readonly packages?: string;
  readonly bare?: boolean;
}

/** The profile that the flags ask for, if any. */
async function profileOf({ profile, packages, bare: isBare }: UpFlags): Promise<Profile | undefined> {
  if (profile !== undefined) return readProfile(profile);
  if (packages !== undefined) return packagesOnly(packages);
  return isBare ? bare : undefined;
}

interface Named {
  readonly name: string;
}

function named(command: Command): Command {
  return command.option('--name <lab>', 'name of the lab', 'lab');
}

function onHost(
  lab: Command,
  verb: string,
  description: string,
  action: (name: string, host: string) => Promise<string>,
): void {
  named(lab.command(verb))
    .description(description)
    .argument('<host>')
    .action(async (host: string, { name }: Named) => print(await action(name, host)));
}

async function printStatus(name: string, json?: true): Promise<void> {
  const status = await labStatus(name);
  print(json ? JSON.stringify(status) : formatStatus(status));
}
