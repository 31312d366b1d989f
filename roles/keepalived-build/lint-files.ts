import { basename, dirname, join } from 'node:path';
import { type Finding, inputError, messageOf } from '../../lib/index.ts';
import { readSite, type Site, type Watch } from '../domain/keepalived/model.ts';
import { parseKeepalived, type Statement } from '../domain/keepalived/parse.ts';
import { isBroken, lintCheckScript, stopsKeepalived } from './vrrp/check-script.ts';
import { lintVrrp } from './vrrp/lint-group.ts';

/** Reads a text file. */
type Read = (file: string) => Promise<string>;

/**
 * Checks any keepalived.conf files, one for each host. A check script is checked too if it is in the same folder as the
 * file that names it. Findings name a host by its router_id, or by its file if two hosts have the same router_id.
 * @throws PlayError `input` for a file that can't be read or parsed, or that has no vrrp_instance
 */
export async function lintKeepalivedFiles(files: readonly string[], read: Read): Promise<readonly Finding[]> {
  const parsed = await Promise.all(
    files.map(async (file) => ({ file, statements: parseKeepalived(await text(file, read), file) })),
  );
  const names = parsed.map(({ statements }) => readSite('', statements, nowhere).routerName);
  const sites = await Promise.all(
    parsed.map(({ file, statements }, index) => {
      const name = names[index];
      const isUnique = name !== undefined && names.filter((each) => each === name).length === 1;
      return withScripts(siteOf(isUnique ? name : file, file, statements), file, read);
    }),
  );
  return [
    ...lintVrrp(sites.map(({ site }) => site)),
    ...sites.flatMap(({ findings }) => findings),
    ...parsed.flatMap(({ file, statements }) => unsupported(file, statements)),
  ];
}

function siteOf(host: string, file: string, statements: readonly Statement[]): Site {
  const site = readSite(host, statements, ({ line, column }) => ({
    hosts: [host],
    where: { file, line, column },
  }));
  if (site.instances.length > 0) return site;
  throw inputError('the file has no vrrp_instance', {
    where: { file },
    next: 'specify the keepalived.conf of a host',
  });
}

async function text(file: string, read: Read): Promise<string> {
  try {
    return await read(file);
  } catch (cause) {
    const why = messageOf(cause);
    throw inputError(`${file} can't be read`, { where: { file }, why, cause });
  }
}

/** Reads the check scripts of a site. Returns their findings, and the site with what the scripts do. */
async function withScripts(site: Site, file: string, read: Read) {
  const scripts = new Map<string, string>();
  const findings: Finding[] = [];
  const watches = site.instances.flatMap((instance) => instance.watches).filter(({ isScript }) => isScript);
  for (const watch of new Map(watches.map((each) => [each.command, each])).values()) {
    // The path is valid on the host, not here. Only a script next to the file is certain to be the right one.
    const path = join(dirname(file), basename(watch.command.replace(/\s.*/s, '')));
    const content = await read(path).catch(() => undefined);
    if (content === undefined) {
      findings.push(notRead(watch, path));
      continue;
    }
    scripts.set(watch.command, content);
    const spot = (line: number) => ({ hosts: [site.host], where: { file: path, line } });
    findings.push(...lintCheckScript(content, watch, spot));
  }
  const withEffect = (watch: Watch): Watch => {
    const content = scripts.get(watch.command);
    return content !== undefined && stopsKeepalived(content) && !isBroken(content)
      ? { ...watch, stopsKeepalived: true }
      : watch;
  };
  const instances = site.instances.map((each) => ({ ...each, watches: each.watches.map(withEffect) }));
  return { site: { ...site, instances }, findings };
}

function notRead({ name, spot }: Watch, path: string): Finding {
  return {
    ...spot,
    severity: 'hint',
    rule: 'check-script-not-read',
    what: `the script of ${name} was not checked: there is no ${path}`,
    why: 'the simulation assumes that it fails exactly while HAProxy is dead, and does nothing else',
    next: 'copy it from the host to the directory of its keepalived.conf',
  };
}

/** Reports syntax that may change the result and is not supported. */
function unsupported(file: string, statements: readonly Statement[]): readonly Finding[] {
  const all = (of: readonly Statement[]): readonly Statement[] =>
    of.flatMap((each) => [each, ...all(each.block)]);
  const first = all(statements).find(({ keyword }) => /^(include\w*$|@|\$)/.test(keyword));
  if (first === undefined) return [];
  return [
    {
      hosts: [],
      where: { file, line: first.line, column: first.column },
      severity: 'hint',
      rule: 'keepalived-not-read',
      what: `${first.keyword} was ignored: the simulation does not include its content`,
      why: 'included files, conditions and definitions can only be resolved on the host',
      next: 'give the whole configuration in one file, with all values filled in',
    },
  ];
}

function nowhere() {
  return { hosts: [], where: {} };
}
