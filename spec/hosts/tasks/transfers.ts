import { writeFileSync } from 'node:fs';
import { archive, download, file, line, sh, template } from '../../../lib/index.ts';
import type { TaskCase } from '../../../lib/testing/index.ts';
import { folder, ROOT, SERVER } from './world.ts';

const path = `${ROOT}/f`;
const source = { url: `${SERVER}/source` };
const changes = [`content ${path}*`];
const files = sh`cd ${ROOT}; echo new >source; echo old >f; chmod 600 f`;
const members = sh`cd ${ROOT}; mkdir -p top/docs; touch top/a.so top/b.md top/c top/docs/d.so`;
const listed = sh`cd ${path}; find * -type f | sort`;

writeFileSync(`${folder}/seed.j2`, '{{ 1 + 1 }}\n');

export const transfers: readonly TaskCase[] = [
  {
    title: 'file, template and download without update only create, and let a line follow',
    given: files,
    tasks: [
      file({ path, content: 'x', mode: '0644', update: false }),
      download({ source, to: path, owner: 'games', update: false }),
      template({ source: `${folder}/seed.j2`, path: `${path}2`, mode: '0640', update: false }),
      line({ path: `${path}2`, line: '3' }),
    ],
    shows: [sh`cat ${path}*; stat -c %a ${path}*`, 'old\n2\n3\n600\n640'],
    changes: [`content ${path}2`],
  },
  {
    title: 'download with update replaces a file that differs from its URL',
    given: files,
    tasks: download({ source, to: path, update: true }),
    shows: [
      sh`cat ${path}; ls -A /var/tmp | grep ts-play | grep -v -e ^ts-play-transfers -e ts-play-stamp || :`,
      'new',
    ],
    changes,
  },
  {
    title: 'download with update says that its URL is gone',
    given: sh`echo old >${path}`,
    tasks: download({ source, to: path, update: true }),
    refused: /can't download the source.*404/,
  },
  {
    title: 'archive leaves out members of a zip file',
    given: sh`${members}; python3 -m zipfile -c a.zip top`,
    tasks: archive({
      source: { onHost: `${ROOT}/a.zip` },
      to: path,
      strip: 1,
      exclude: ['*.md', 'top/docs/'],
    }),
    shows: [listed, 'a.so\nc'],
    changes,
  },
  {
    title: 'archive unpacks again for other arguments of tar',
    given: sh`${members}; tar -czf a.tgz top; cp -r top f; sha256sum <a.tgz | cut -c1-64 >f/.ts-play-archive`,
    tasks: archive({ source: { onHost: `${ROOT}/a.tgz` }, to: path, args: ['--wildcards', '*.so'] }),
    shows: [listed, 'top/a.so\ntop/docs/d.so'],
    changes,
  },
];
