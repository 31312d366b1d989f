// Each title ends with the public report that it comes from, on GitHub: ansible/ansible, ansible/ansible-modules-core (core) or
// saltstack/salt.
import { archive, directory, download, file, line, link, sh, touch } from '../../../../lib/index.ts';
import type { TaskCase } from '../../../../lib/testing/index.ts';
import { ROOT, SERVER } from '../world.ts';

const path = `${ROOT}/f`;
const real = `${ROOT}/real`;
const changes = [`content ${path}*`];
const edits = (before: string, after: string) =>
  ({ given: sh`echo ${before} >${path}`, shows: [sh`cat ${path}`, after], changes }) as const;

export const fileReports: readonly TaskCase[] = [
  {
    title: 'line prefers a match to an earlier insertAfter (ansible#52329)',
    ...edits('[s]\nx\na=1', '[s]\nx\na=2'),
    tasks: line({ path, match: '^a=', line: 'a=2', insertAfter: '^\\[s' }),
  },
  {
    title: 'line inserts two lines at one mark once (ansible#38655)',
    ...edits('mark\nend', 'mark\nb\na\nend'),
    tasks: ['a', 'b'].map((text) => line({ path, line: text, insertAfter: 'mark' })),
  },
  {
    title: 'line does not repeat a line that its pattern no longer matches (ansible#29776)',
    ...edits('p=/bin\nend', 'p=/opt:/bin\nend'),
    tasks: line({ path, match: '^p=/bin$', line: 'p=/opt:/bin' }),
  },
  {
    title: 'new paths follow the default ACL of their directory (core#192)',
    given: sh`setfacl -dm u:daemon:rwx,o::- ${ROOT}`,
    tasks: [file({ path, content: '' }), touch({ path: `${path}2` }), directory({ path: `${path}3` })],
    shows: [sh`stat -c %a ${path}*; runuser -u daemon -- test -w ${path}`, '660\n660\n770'],
    changes,
  },
  {
    title: 'new paths get the group of a set-group-id directory (ansible#46742)',
    given: sh`chgrp mail ${ROOT}; chmod g+s ${ROOT}`,
    tasks: [file({ path, content: '' }), directory({ path: `${path}2`, mode: 'g+w' })],
    shows: [sh`stat -c %a:%G ${path}*`, '644:mail\n2775:mail'],
    changes,
  },
  {
    title: 'file keeps a mode that lets not even its owner write (ansible#1434)',
    given: sh`chown games ${ROOT}; install -o games -g games -m 440 /dev/null ${path}; setfattr -n user.a -v b ${path}`,
    tasks: file({ path, content: 'new' }, { as: 'games' }),
    shows: [sh`cat ${path}`, 'new'],
    changes,
  },
  {
    title: 'download as another user leaves no ACL (ansible#44412)',
    given: sh`chown games ${ROOT}`,
    tasks: download({ source: { path: '/bin/true' }, to: path }, { as: 'games' }),
    shows: [sh`getfacl -s ${path}; stat -c %a:%U ${path}`, '644:games'],
    changes,
  },
  {
    title: 'directory gives no program the mode of a link to it (core#778)',
    given: sh`install -D -m 4131 /dev/null ${path}/a; ln -s a ${path}/b`,
    tasks: directory({ path, owner: 'root', mode: 'go-w', recurse: true }),
    shows: [sh`stat -c %a ${path}/a`, '4111'],
    changes: [`mode ${path}/a`],
  },
  {
    title: 'directory passes dangling and cyclic links (ansible#39640, ansible#50638, salt#6855)',
    given: sh`mkdir -p ${path}/a; ln -s .. ${path}/a/up; ln -s gone ${path}/b`,
    tasks: directory({ path, owner: 'games', mode: 'ugo+rw', recurse: true }),
    shows: [sh`find ${path} -printf '%u:%m\n' | uniq`, 'games:777'],
    changes: [`owner ${path}*`, `mode ${path}*`],
  },
  {
    title: 'directory takes ids that have no name (salt#24169)',
    tasks: directory({ path, owner: '2015', group: '2015' }),
    shows: [sh`stat -c %u:%g ${path}`, '2015:2015'],
    changes,
  },
  {
    title: 'link replaces an empty directory (ansible#8329)',
    given: sh`mkdir ${path}`,
    tasks: link({ path, to: '/etc', force: true }),
    shows: [sh`readlink ${path}`, '/etc'],
    changes: [...changes, `mode ${path}`],
  },
  {
    title: 'link refuses a directory with contents (ansible#7254)',
    given: sh`mkdir -p ${path}/.data`,
    tasks: link({ path, to: '/etc', force: true }),
    refused: /not empty/,
  },
  {
    title: 'link does not replace its own target (ansible#40740)',
    given: sh`mkdir ${real}; echo data >${real}/a; ln -s real ${path}`,
    tasks: link({ path: `${path}/a`, to: `${real}/a`, force: true }),
    refused: /itself/,
  },
  {
    title: 'link gets another relative target, which is missing (ansible#7515, ansible#39558)',
    given: sh`mkdir ${real}; ln -s real ${path}`,
    tasks: link({ path, to: 'next' }),
    shows: [sh`readlink ${path}`, 'next'],
    changes,
  },
  {
    title: 'archive unpacks a zip file that unzip warns about (ansible#30976)',
    given: sh`python3 -c 'import sys, zipfile; zipfile.ZipFile(sys.argv[1], "w").writestr("/top/a", "text")' ${real}`,
    tasks: archive({ source: { onHost: real }, to: path }),
    shows: [sh`cat ${path}/top/a`, 'text'],
    changes,
  },
  {
    title: 'archive unpacks through a link to a directory (ansible#15999)',
    given: sh`cd ${ROOT}; mkdir real; ln -s real f; echo text >é; tar -cf a.tar é`,
    tasks: archive({ source: { onHost: `${ROOT}/a.tar` }, to: path }),
    shows: [sh`cat ${real}/é`, 'text'],
    changes: [`content ${real}/*`],
  },
  {
    title: 'download sends a URL as it is written (ansible#45188, ansible#83957)',
    given: sh`echo text >${ROOT}/'~a%2Fb'`,
    tasks: download({ source: { url: `${SERVER}/~a%252Fb` }, to: path }),
    shows: [sh`cat ${path}`, 'text'],
    changes,
  },
  {
    title: 'download keeps no truncated file (core#2536)',
    given: sh`systemd-run -q --collect -p Type=forking python3 -c '
import os, socket
server = socket.create_server(("127.0.0.1", 8098))
if not os.fork():
  client = server.accept()[0]
  client.recv(4096)
  client.send(b"HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nhalf")'`,
    tasks: download({ source: { url: 'http://127.0.0.1:8098/' }, to: path }),
    fails: /5 bytes/,
  },
];
