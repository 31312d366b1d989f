// Reads a working tree and its remote, and changes neither.

import type { Fact } from '../../model/fact.ts';
import type { Secret } from '../../util/secrets/secret.ts';
import { lines, quote, type Script, sh } from '../../util/sh.ts';
import type { Reply } from '../../util/shell/reply.ts';
import { abort, printedLines, requireProgram } from '../support/programs.ts';

/** A repository, how to reach it, and where its files go. */
export interface GitSource {
  /** A URL without a password, or an absolute path on the host. */
  readonly repo: string;
  /** Absolute path of the working tree. If the directory exists, it must be empty or contain a clone. */
  readonly path: string;
  /** A branch, a tag, a commit, or a full name as in `refs/pull/7/head`. Default: the remote's default branch. */
  readonly ref?: string | undefined;
  /** If false, an existing clone is not updated. Default `true`. */
  readonly update?: boolean | undefined;
  /** The path of an SSH private key on the host. */
  readonly keyFile?: string | undefined;
  /** Trust and remember the SSH key of a server that the host does not know yet. */
  readonly acceptHostKey?: boolean | undefined;
  /** The user name for HTTPS. Default `'git'`. */
  readonly user?: string | undefined;
  /** The password or token of `user`. It is passed to Git in an environment variable, and is not stored. */
  readonly password?: string | Secret | undefined;
}

export interface Target {
  /** Abbreviated, if `ref` is. */
  readonly commit: string;
  /** Its full name in the remote; undefined for a commit. */
  readonly name?: string | undefined;
}

export interface Checkout {
  readonly origin: string | undefined;
  /** Undefined if nothing is checked out. */
  readonly head: string | undefined;
  /** As in `refs/heads/main`, or `HEAD` if that is detached. */
  readonly branch: string;
  /** Tracked files with local changes. */
  readonly modified: readonly string[];
  /** The branches with commits that came from no remote; `HEAD` if no branch has them either. */
  readonly unpushed: readonly string[];
  /** The submodules that have a commit checked out which came from no remote, and which the superproject does not name. */
  readonly unpushedSubmodules: readonly string[];
  readonly modifiedInSubmodules: readonly string[];
  readonly hasOldSubmodules: boolean;
  /** The commit of the local tag with the name `ref`, and whether it came from no remote. */
  readonly tag?: { readonly commit: string; readonly isUnpushed: boolean };
  /** Whether that tag differs from the remote's, also if both name the same commit and only the annotation differs. */
  readonly isTagOutdated: boolean;
  /** Whether `verify` is true, and git has no means to verify a signature. */
  readonly lacksVerifier: boolean;
  /** Undefined if the clone is left as it is. */
  readonly target: Target | undefined;
  /** What `git ls-remote` has printed. */
  readonly remote: readonly string[];
}

/** Refs below this name mark the commits that were checked out. After a forced push they would pass for local work. */
export const DEPLOYED = 'refs/ts-play';

/** Lets git log in, and never ask. */
export function gitEnvironment(
  { repo, keyFile, acceptHostKey, user = 'git', password }: GitSource,
  isProbe = false,
): Script {
  const ssh = [
    keyFile && `-o IdentitiesOnly=yes -i ${quote(keyFile)}`,
    acceptHostKey && '-o StrictHostKeyChecking=accept-new',
    // ssh writes to the first file.
    acceptHostKey && isProbe && "-o 'UserKnownHostsFile=/dev/null ~/.ssh/known_hosts'",
  ].filter(Boolean);
  const helper = `!f() { printf 'username=%s\\npassword=%s\\n' "$TS_PLAY_USER" "$TS_PLAY_PASSWORD"; }; f`;
  return lines(
    sh`unset GIT_DIR GIT_WORK_TREE GIT_INDEX_FILE; export GIT_TERMINAL_PROMPT=0 GIT_OPTIONAL_LOCKS=0`,
    ssh.length > 0 && sh`export GIT_SSH_COMMAND=${`ssh -o BatchMode=yes ${ssh.join(' ')}`}`,
    password !== undefined &&
      sh`export TS_PLAY_USER=${user} TS_PLAY_PASSWORD=${password}
git() { command git -c credential.helper= -c ${`credential.${new URL(repo).origin}.helper=${helper}`} "$@"; }`,
  );
}

/** Runs in each submodule. One that is behind after an interrupted update has the commit that the superproject named before. */
const SUBMODULE_WORK = sh`git status --porcelain --untracked-files=no --ignore-submodules=all | cut -c4- |
  while IFS= read -r name; do printf 'submodule-modified %s\n' "$displaypath/$name"; done
named=$(git -C "$toplevel" rev-parse -q --verify "HEAD@{1}:$sm_path" 2>/dev/null) || named=
[ -z "$(git rev-list -1 --ignore-missing HEAD --not "$sha1" $named FETCH_HEAD --remotes --tags --)" ] ||
  printf 'submodule-unpushed %s\n' "$displaypath"`;

/** Succeeds if the host has gpg, or git is configured for another program or kind of signature. */
export function hasVerifier(path: string): Script {
  return sh`command -v gpg || command -v gpgsm || (cd ${path} || cd /; git config --get-regexp '^gpg[.]')`;
}

export function checkoutFact(source: GitSource & { readonly verify?: unknown }): Fact<Checkout> {
  const { repo, path, ref = 'HEAD', update = true } = source;
  const isCommit = /^[0-9a-f]{40}$/i.test(ref);
  const tag = tagName(source);
  return {
    name: `clone in ${path}`,
    script: lines(
      requireProgram('git'),
      gitEnvironment(source, true),
      source.verify === true && sh`{ ${hasVerifier(path)}; } >/dev/null 2>&1 || echo no-verifier`,
      sh`p=${path} head=
if [ -e "$p/.git" ]; then
  cd "$p" || exit
  if top=$(git rev-parse --show-toplevel -q --verify HEAD); then head=\${top##*[!0-9a-f]}; top=\${top%?"$head"}; fi
  if [ ! "$top" -ef . ]; then
    [ -O . ] || echo "$p belongs to another user: give the task as: '$(stat -c %U .)'" >&2
    ${abort(`git can't use the clone in ${path}`)}
  fi
  printf 'origin %s\n' "$(git config remote.origin.url)"
elif [ -e "$p" ] && [ -n "$(ls -A "$p/" 2>&1 | grep -vxF lost+found)" ]; then
  ${abort(`${path} is neither empty nor a clone: move it away, or use another path`)}
fi
unpushed() { [ -z "$(git rev-list -1 --ignore-missing "$1" --not FETCH_HEAD \${2-} --remotes --glob=${DEPLOYED} --)" ] || echo "unpushed $1"; }
read_refs() {
  refs=$(git for-each-ref --format='%(if)%(HEAD)%(then):%(end)%(refname)' refs/heads ${tag}) || exit
  current=; for each in $refs; do case $each in :*) current=\${each#:} ;; esac; done
}
branches() { for each in $refs; do case \${each#:} in refs/heads/*) unpushed "\${each#:}" ;; esac; done; }
tag() {
  case $refs in *${tag}*) ;; *) return 0 ;; esac
  commit=$(git rev-parse -q --verify ${`${tag}^{commit}`}) || return 0
  printf 'tag-object '; git rev-parse -q --verify ${tag}
  echo "tag $commit $(unpushed "$commit" "$(cat "$(git rev-parse --git-path shallow)" 2>/dev/null)")"
}
if [ -z "$head" ]; then
  [ ! -e "$p/.git" ] || { read_refs; branches; tag; }
else
  echo "head $head"
  ${update ? sh`:` : sh`exit 0`}
  read_refs
  echo "branch $current"
  status=$(git status --porcelain --untracked-files=no --ignore-submodules=all) || exit
  [ -z "$status" ] || printf '%s\n' "$status" | sed -n 's/^.../modified /p'
  [ -n "$current" ] || unpushed HEAD '--branches --tags'
  branches
  tag
  if [ -f .gitmodules ]; then
    git submodule status --recursive | sed -n 's/^[-+U]/submodule /p'
    git submodule -q foreach --recursive ${SUBMODULE_WORK.quoted()} || exit
  fi
fi`,
      !isCommit && sh`git ls-remote --symref -- ${repo} ${ref} ${`${ref}^{}`}`,
    ),
    parse: (reply) => parse(reply, source),
  };
}

/** The pattern of the fact's output for a clone at its target that has no local work, while the remote is unchanged. */
export function expectedCheckout(source: GitSource, { target, remote }: Checkout): Script | undefined {
  if (!target || target.commit.length < 40) return undefined;
  const { commit, name = '' } = target;
  const cloned = [`origin ${source.repo}`, `head ${commit}`];
  if (source.update === false) return sh`${cloned.join('\n')}`;
  const object = remote.find((row) => row.endsWith(`\t${name}`))?.split('\t')[0];
  const tag = name === tagName(source) ? [`tag-object ${object}`, `tag ${commit} `] : [];
  const branch = `branch ${name.startsWith('refs/heads/') ? name : ''}`;
  return sh`${[...cloned, branch, ...tag, ...remote].join('\n')}`;
}

function tagName({ ref = 'HEAD' }: GitSource): string {
  return `refs/tags/${ref.replace(/^refs\/tags\//, '')}`;
}

function parse(reply: Reply, source: GitSource): Checkout {
  const rows = printedLines(reply);
  const all = (word: string) =>
    rows.flatMap((row) => (row.startsWith(`${word} `) && row.slice(word.length + 1)) || []);
  const [head] = all('head');
  const [tagged, unpushed] = all('tag')[0]?.split(' ') ?? [];
  const [tagObject] = all('tag-object');
  return {
    origin: all('origin')[0],
    head,
    branch: all('branch')[0] ?? 'HEAD',
    modified: all('modified'),
    unpushed: all('unpushed'),
    unpushedSubmodules: all('submodule-unpushed'),
    modifiedInSubmodules: all('submodule-modified'),
    hasOldSubmodules: all('submodule').length > 0,
    ...(tagged && { tag: { commit: tagged, isUnpushed: Boolean(unpushed) } }),
    isTagOutdated: tagObject !== undefined && !rows.includes(`${tagObject}\t${tagName(source)}`),
    lacksVerifier: rows.includes('no-verifier'),
    target: head && source.update === false ? undefined : targetOf(reply.stdout, source),
    remote: rows.filter((row) => /^(?:[0-9a-f]+|ref: \S+)\t/.test(row)),
  };
}

function targetOf(printed: string, { repo, ref = 'HEAD' }: GitSource): Target {
  const commits = new Map(
    [...printed.matchAll(/^([0-9a-f]+)\t(.+)$/gm)].map(([, commit, name]) => [name, commit]),
  );
  for (const name of [ref, `refs/heads/${ref}`, `refs/tags/${ref}`]) {
    // An annotated tag is an object of its own.
    const commit = commits.get(`${name}^{}`) ?? commits.get(name);
    if (commit)
      return { commit, name: (name === 'HEAD' && /^ref: (\S+)\tHEAD$/m.exec(printed)?.[1]) || name };
  }
  if (/^[0-9a-f]{7,40}$/i.test(ref)) return { commit: ref.toLowerCase() };
  throw new Error(
    ref === 'HEAD' ? `${repo} has no default branch: give ref` : `${repo} has no branch or tag ${ref}`,
  );
}
