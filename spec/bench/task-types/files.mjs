// @ts-check
import { DIR, each, FIXTURES, loop, SERVE, URL } from './case.mjs';

const MANY = [20, 200];
const UPLOAD_PORT = 8098;
const UPLOADS = `http://127.0.0.1:${UPLOAD_PORT}`;
const path = `${DIR}/conf`;
/** @param {import('./case.mjs').Library} t @param {number} i @param {import('../../../lib/index.ts').TaskOptions} [options] */
const file = (t, i, options) => t.file({ path: `${DIR}/f${i}`, content: `port=${i}\n` }, options);
const FILES = loop('put f$i port=$i');

/** @type {Record<string, import('./case.mjs').Case>} */
export const fileCases = {
  file: { sizes: MANY, tasks: each((t, i) => file(t, i)), script: FILES },
  as: {
    tasks: each((t, i) => file(t, i, { as: 'plain' })),
    given: 'chown plain .',
    script: `runuser -u plain -- sh -ec '${loop('echo port=$i | cmp -s - f$i || { echo port=$i >new; chmod 644 new; mv new f$i; }')}'`,
  },
  pruned: {
    sizes: MANY,
    tasks: (t, numbers) => t.pruned({ name: 'bench', tasks: numbers.map((i) => file(t, i)) }),
    script: `${FILES}\nfor name in f*; do [ "\${name#f}" -le "$N" ] || rm "$name"; done`,
  },
  handlers: {
    sizes: [10, 100],
    tasks: each((t, i) => file(t, i, { notify: { name: `h${i}`, script: t.sh`touch ${`${DIR}/h${i}`}` } })),
    script: `${loop('if differs f$i port=$i; then write f$i port=$i; due="$due h$i"; fi')}
for name in $due; do touch $name; done`,
  },
  template: {
    sizes: MANY,
    tasks: each((t, i, sources) =>
      t.template({ source: `${sources}/port.j2`, path: `${DIR}/f${i}`, vars: { port: i } }),
    ),
    script: FILES,
  },
  directory: {
    sizes: MANY,
    tasks: each((t, i) => t.directory({ path: `${DIR}/d${i}`, mode: '0750' })),
    script: loop('[ "$(stat -c %F%a d$i 2>&1)" = directory750 ] || install -d -m 750 d$i'),
  },
  link: {
    tasks: each((t, i) => t.link({ path: `${DIR}/l${i}`, to: `f${i}` })),
    script: loop('[ "$(readlink l$i)" = f$i ] || ln -sfn f$i l$i'),
  },
  touch: {
    tasks: each((t, i) => t.touch({ path: `${DIR}/f${i}` })),
    script: loop('[ -e f$i ] || touch f$i'),
  },
  permissions: {
    tasks: each((t, i) => t.permissions({ path: `${DIR}/f${i}`, owner: 'plain', mode: '0600' })),
    given: loop(': >f$i'),
    script: loop('[ "$(stat -c %U%a f$i)" = plain600 ] || { chown plain f$i; chmod 600 f$i; }'),
  },
  line: {
    sizes: MANY,
    tasks: each((t, i) => t.line({ path, line: `port=${i}` })),
    given: 'echo first >conf',
    script: loop('grep -qx port=$i conf || echo port=$i >>conf'),
  },
  'line-in-each-file': {
    sizes: MANY,
    tasks: each((t, i) => t.line({ path: `${DIR}/f${i}`, line: `port=${i}` })),
    given: loop('echo first >f$i'),
    script: loop('grep -qx port=$i f$i || echo port=$i >>f$i'),
  },
  textBlock: {
    tasks: each((t, i) => t.textBlock({ path, marker: `# {mark} ${i}`, content: `port=${i}\n` })),
    given: 'echo first >conf',
    script: loop(`block="# BEGIN $i\nport=$i\n# END $i"; range="/^# BEGIN $i$/,/^# END $i$/"
[ "$(sed -n "$range p" conf)" = "$block" ] || { sed -i "$range d" conf; echo "$block" >>conf; }`),
  },
  iniSetting: {
    tasks: each((t, i) => t.iniSetting({ path, section: 'main', key: `key${i}`, value: 'new' })),
    given: `echo [main] >conf; ${loop('echo "key$i = old" >>conf')}`,
    script: loop('grep -qx "key$i = new" conf || sed -i "s/^key$i = .*/key$i = new/" conf'),
  },
  replace: {
    tasks: each((t, i) => t.replace({ path, match: `^old${i}$`, with: `new${i}` })),
    given: loop('echo old$i >>conf'),
    script: loop('! grep -qx old$i conf || sed -i "s/^old$i$/new$i/" conf'),
  },
  download: {
    tasks: each((t, i) => t.download({ source: { url: `${URL}/f${i}` }, to: `${DIR}/f${i}` })),
    setup: SERVE,
    given: loop(`seq $i 9999 >${FIXTURES}/f$i`),
    script: loop(`[ -e f$i ] || { curl -fsSo new ${URL}/f$i; mv new f$i; }`),
  },
  fetchFile: {
    tasks: each((t, i, sources) => t.fetchFile({ path: `${DIR}/f${i}`, to: `${sources}/fetched/f${i}` })),
    given: loop('seq $i 9999 >f$i'),
    isLocal: true,
    script: `rsync -rc -e "$SSH" "$HOST:${DIR}/" fetched`,
  },
  http: {
    tasks: each((t, i) => t.http({ url: `${UPLOADS}/f${i}`, method: 'PUT', body: `port=${i}` })),
    setup: `systemd-run -q -u uploads python3 -c 'from http.server import *
class Handler(BaseHTTPRequestHandler):
  def do_PUT(self):
    with open("${DIR}" + self.path, "wb") as file: file.write(self.rfile.read(int(self.headers["Content-Length"])))
    self.send_response(204); self.end_headers()
HTTPServer(("127.0.0.1", ${UPLOAD_PORT}), Handler).serve_forever()'
curl -so /dev/null --retry 9 --retry-connrefused --retry-delay 1 ${UPLOADS}`,
    script: loop(`curl -fsS -X PUT --data-binary port=$i ${UPLOADS}/f$i`),
    alwaysChanges: true,
  },
  archive: {
    sizes: [500, 5000],
    tasks: (t) => t.archive({ source: { url: `${URL}/app.tar.gz` }, to: `${DIR}/app` }),
    setup: SERVE,
    given: `mkdir new; ${loop('echo $i >new/f$i')}; tar -C new -czf ${FIXTURES}/app.tar.gz .; rm -r new`,
    script: `[ -d app ] || { curl -fsSo new.tgz ${URL}/app.tar.gz; mkdir new; tar -C new -xzf new.tgz; mv new app; rm new.tgz; }`,
    state: 'files . -name "f*"',
  },
  tree: {
    sizes: [500, 5000],
    tasks: (t, _, sources) => t.tree({ source: `${sources}/tree`, path: `${DIR}/app` }),
    isLocal: true,
    script: `rsync -rc -e "$SSH" tree/ "$HOST:${DIR}/app"`,
  },
  git: {
    tasks: each((t, i) => t.git({ repo: `${FIXTURES}/git`, path: `${DIR}/c${i}`, ref: 'main' })),
    setup: `git init -qb main ${FIXTURES}/git; cd ${FIXTURES}/git; date >file; git add file
git -c user.name=bench -c user.email=bench@example.org commit -qm first`,
    script: loop(
      `if [ -d c$i ]; then git -C c$i pull -q --ff-only; else git clone -qb main ${FIXTURES}/git c$i; fi`,
    ),
    state: 'files . -name file; cat c*/.git/HEAD || :',
  },
  command: {
    tasks: each((t, i) => t.command({ run: t.sh`touch ${`${DIR}/f${i}`}`, creates: `${DIR}/f${i}` })),
    script: loop('[ -e f$i ] || touch f$i'),
  },
  action: {
    tasks: each((t, i) => t.action({ title: `touch ${i}`, run: t.sh`touch ${`${DIR}/f${i}`}` })),
    script: loop('touch f$i'),
    alwaysChanges: true,
  },
};
