import {
  archive,
  download,
  fetchFile,
  git,
  http,
  type PipWant,
  pip,
  secret,
  sh,
  waitForPort,
} from '../../../../lib/index.ts';
import { makeRemote } from '../../../support/git-remote.ts';
import { type HostCase, MANAGED_PYTHON, SSH_SIGNATURES, UNCONFINED } from '../needs.ts';
import { folder, ROOT } from '../world.ts';
import { listApps, makeWheels, OFFLINE, VENV, WHEELS, withApp } from './wheels.ts';

const [repo, path] = [`${ROOT}/remote`, `${ROOT}/app`];
const inVenv = (want: PipWant) => pip({ virtualenv: VENV, args: OFFLINE, ...want });
const [cert, key] = [`${ROOT}/cert`, `${ROOT}/key`];

/** Serves the cases' files to `git:pw-123456`; with `tls`, only to the holder of its own certificate; with `open`, to all over TLS. */
const serve = (
  tls = '',
) => sh`systemd-run -q -u zzserver -p Type=notify -p NotifyAccess=all -p WorkingDirectory=${ROOT} python3 -c '
import http.server as web, os, ssl, sys
class Handler(web.SimpleHTTPRequestHandler):
    def do_GET(self):
        if sys.argv[2] == "open" or self.headers["Authorization"] == sys.argv[1]: return super().do_GET()
        self.send_response(401); self.send_header("WWW-Authenticate", "Basic"); self.end_headers()
server = web.HTTPServer(("127.0.0.1", 8098), Handler)
if sys.argv[2]:
    context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile="cert")
    context.load_cert_chain("cert", "key")
    if sys.argv[2] == "tls": context.verify_mode = ssl.CERT_REQUIRED
    server.socket = context.wrap_socket(server.socket, server_side=True)
os.system("systemd-notify --ready"); server.serve_forever()' ${`Basic ${btoa('git:pw-123456')}`} ${tls}`;
const login = { user: 'git', password: secret('pw-123456') };
const newCertificate = sh`openssl req -x509 -newkey ed25519 -nodes -subj /CN=localhost -out ${cert} -keyout ${key}`;
const serveTls = sh`${newCertificate}; ${serve('tls')}`;
const request = { url: 'https://localhost:8098/cert', ...login, clientCert: cert, clientKey: key };

export const resetApplications = sh`systemctl stop zzserver || :`;

export const applications: readonly HostCase[] = [
  {
    title: 'git logs in with a password, also for a submodule, and does not store it @ci',
    given: sh`${makeRemote(`${ROOT}/part`)}; git update-server-info; ${makeRemote(repo)}
git -c protocol.file.allow=always submodule -q add ${ROOT}/part; git config -f .gitmodules submodule.part.url ../../part/.git
git commit -qam part; git update-server-info; ${serve()}`,
    tasks: git({ repo: 'http://127.0.0.1:8098/remote/.git', path, ...login }),
    shows: [sh`cat ${path}/part/f; ! grep -r pw-123456 ${path}`, '2'],
    changes: [`content ${path}*`],
  },
  {
    title: 'git clones over SSH as a user, and learns the host key only in a run',
    needs: UNCONFINED,
    // Ubuntu creates the file in .cache at the first login.
    given: sh`${makeRemote(repo)}; useradd -M -d ${ROOT} -p '*' zzu; mkdir ${ROOT}/.ssh ${ROOT}/.cache; touch ${ROOT}/.cache/motd.legal-displayed
ssh-keygen -qt ed25519 -N '' -f ${key}; cp ${key}.pub ${ROOT}/.ssh/authorized_keys; chown -R zzu ${ROOT}`,
    tasks: git({ repo: 'localhost:remote', path, keyFile: key, acceptHostKey: true }, { as: 'zzu' }),
    shows: [sh`stat -c %U ${path}/f`, 'zzu'],
    changes: [`content ${path}*`, `content ${ROOT}/.ssh/known_hosts*`],
  },
  {
    title: "git names the owner of another user's clone",
    given: sh`${makeRemote(repo)}; git clone -q . ${path}; chown -R games ${path}`,
    tasks: git({ repo, path }),
    refused: /give the task as: 'games'/,
  },
  {
    title: 'http and waitForPort reach a server that wants a certificate',
    given: serveTls,
    tasks: [
      waitForPort({ port: 8098 }),
      http({ ...request, ca: cert, contains: 'BEGIN' }),
      http({ ...request, insecure: true }),
    ],
  },
  { title: 'http checks the certificate @ci', given: serveTls, tasks: http(request), refused: /self.signed/ },
  {
    title: 'download and archive accept a certificate only with ca or insecure',
    given: sh`${newCertificate}; tar -C ${ROOT} -cf ${ROOT}/a.tar cert; ${serve('open')}`,
    tasks: [
      download({ source: { url: 'https://localhost:8098/cert' }, to: `${path}/cert`, ca: cert, timeout: 60 }),
      archive({ source: { url: 'https://127.0.0.1:8098/a.tar' }, to: `${path}/a`, insecure: true }),
      download({ source: { url: 'https://localhost:8098/cert' }, to: `${path}/refused` }),
    ],
    fails: /self.signed/,
    shows: [sh`cmp ${path}/cert ${path}/a/cert; ls ${path}`, 'a\ncert'],
    changes: [`content ${path}*`],
  },
  ...(
    [
      ['checks out a signed tag', { ref: 'signed', verify: true }, undefined],
      ['refuses a commit without a signature', { verify: true }, /main has no good signature/],
      [
        'refuses the signature of another key',
        { ref: 'signed', verify: ['0'.repeat(40)] },
        /none of the keys/,
      ],
    ] as const
  ).map(([title, want, fails]) => ({
    title: `git ${title}`,
    needs: SSH_SIGNATURES,
    given: sh`${makeRemote(repo)}; ssh-keygen -qt ed25519 -N '' -f ${key}; echo "* $(cat ${key}.pub)" >${ROOT}/signers
git -c gpg.format=ssh tag -u ${key} -m signed signed next
git clone -qb v1 . ${path}; git -C ${path} config gpg.ssh.allowedSignersFile ${ROOT}/signers`,
    tasks: git({ repo, path, ...want }),
    ...(fails && { fails }),
    shows: [sh`cat ${path}/f`, fails ? '1' : '3'] as const,
    changes: [`content ${path}/*`],
  })),
  {
    title: 'fetchFile copies a file that has no size @ci',
    tasks: fetchFile({ path: '/proc/sys/kernel/hostname', to: `${folder}/hostname` }),
    reports: /^copy: absent/,
  },
  {
    title: 'pip creates the environment, and knows names in any spelling (ansible#48095)',
    given: sh`${makeWheels}; rm -rf ${VENV}`,
    tasks: inVenv({ names: ['ZZ.app<2'] }),
    shows: [listApps, 'Zz_App-1.0'],
  },
  {
    title: 'pip reads nested requirements with extras, markers and constraints (ansible#62826)',
    given: sh`${withApp('1.0')}; cd ${ROOT}; echo 'zz-app>1' >c; echo 'zz-app[more] # x' >b
printf '%s\n' '-r b' '-c c' pip 'zznone; python_version<"3"' >a`,
    tasks: inVenv({ requirements: `${ROOT}/a` }),
    shows: [listApps, 'Zz_App-2.0 zzmore-1.0'],
    reports: /^zz-app\[more\]: 1.0 → present$/,
  },
  {
    title: 'pip refuses the packages that the system manages',
    needs: MANAGED_PYTHON,
    given: sh`${withApp('1.0')}; ln -s ${VENV}/lib/python3*/site-packages/pip ${ROOT}`,
    tasks: pip({ names: ['zz-app'], args: OFFLINE, env: { PYTHONPATH: ROOT } }),
    refused: /the system manages/,
  },
  {
    title: 'pip says how to get a pip that finds upgrades',
    given: sh`${withApp('1.0')}; echo 'import pip; pip.__version__ = "22.1.2"' >${ROOT}/sitecustomize.py`,
    tasks: inVenv({ names: ['zz-app'], state: 'latest', env: { PYTHONPATH: ROOT } }),
    refused: /has 22\.1\.2: first add a pip task with names: \['pip>=22\.2'\]/,
  },
  {
    title: 'pip upgrades',
    needs: {
      what: 'pip 22.2',
      probe: sh`${withApp('1.0')}; ${VENV}/bin/pip install --help | grep -e --dry-run`,
    },
    given: withApp('1.0'),
    tasks: inVenv({ names: ['zz-app'], state: 'latest' }),
    shows: [listApps, 'Zz_App-2.0'],
  },
  {
    title: 'pip reinstalls a rebuilt file with the same version',
    given: sh`${withApp('1.0')}; ${VENV}/bin/pip -q install --no-index ${WHEELS}/zzmore-*
python3 -c 'import sys, zipfile; zipfile.ZipFile(sys.argv[1], "a").writestr("zzmore.py", "new")' ${WHEELS}/zzmore-*`,
    tasks: inVenv({ names: [`${WHEELS}/zzmore-1.0-py3-none-any.whl`] }),
    shows: [sh`cat ${VENV}/lib/python3*/site-packages/zzmore.py`, 'new'],
  },
  {
    title: 'pip installs a file once, and removes a package @ci',
    given: withApp('1.0'),
    tasks: [
      inVenv({ names: [`${WHEELS}/zzmore-1.0-py3-none-any.whl`] }),
      inVenv({ names: ['zz-app'], state: 'absent' }),
    ],
    shows: [listApps, 'zzmore-1.0'],
  },
];
