// Boots a lab host, installs Docker and deploys a release. compose.spec.ts runs it in a project with ts-play installed.
import { spawn } from 'node:child_process';
import {
  compose,
  definePlaybook,
  directory,
  file,
  loadInventory,
  packages,
  run,
  Secret,
  secretEnv,
} from 'ts-play';
import { plainReporter } from 'ts-play/reporters';

const [release = '1', mode] = process.argv.slice(2);
const path = '/srv/shop';

// Boot the machine, and do not wait for it.
spawn('npx', ['ts-play', 'lab', 'start', 'hadoop001', '--name', process.env.LAB ?? 'lab'], {
  stdio: 'ignore',
});

const inventory = await loadInventory('inventory.yml', { vault: { passwordFiles: ['vault-password'] } });
const { db_password, registry_password: password } = inventory.hosts.get('hadoop001')?.vars ?? {};
if (!(db_password instanceof Secret && password instanceof Secret))
  throw new Error('the vault lacks a password');

const project = `services:
  web:
    image: localhost:5000/shop:\${RELEASE}
    ports: ['8080:80']
    restart: unless-stopped
    healthcheck: { test: 'wget -qO- 127.0.0.1', interval: 1s }
  worker:
    image: localhost:5000/shop:1
    env_file: worker.env
    volumes: ['data:/data']
    restart: unless-stopped
volumes: { data: {} }
`;
const tasks = [
  packages({ names: ['docker.io', 'docker-cli', 'docker-compose'] }),
  directory({ path }),
  file({ path: `${path}/compose.yaml`, content: project }),
  file({ path: `${path}/.env`, content: `RELEASE=${release}\n` }),
  file({
    path: `${path}/worker.env`,
    content: secretEnv({ DB_PASSWORD: db_password }, { format: 'compose' }),
  }),
  compose({ path, logins: [{ registry: 'localhost:5000', user: 'deploy', password }] }),
];
const playbook = definePlaybook({ plays: [{ name: 'shop', hosts: 'all', tasks }] });
const options = {
  inventory,
  acceptNew: true,
  waitForLogin: 120,
  check: mode === '--check',
  reporters: [plainReporter()],
};
process.exitCode = (await run(playbook, options)).exitCode;
