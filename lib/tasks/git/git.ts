import { defineTask } from '../../model/define-task.ts';
import { lacking } from '../../model/programs.ts';
import type { Change, TaskType } from '../../model/task.ts';
import { lines, type Script, sh } from '../../util/sh.ts';
import type { PositiveInteger } from '../../util/shapes/scalars.ts';
import { newPathWithParents } from '../files/support/home-parents.ts';
import { SHAPES } from '../support/argument-shapes.ts';
import { losses } from '../support/losses.ts';
import { validateName } from '../support/names.ts';
import { withSelinux } from '../support/new-path.ts';
import { fetchedResource, pathResource } from '../support/path-resource.ts';
import { hostPath } from '../support/paths.ts';
import { abort, forChanges } from '../support/programs.ts';
import {
  type Checkout,
  checkoutFact,
  DEPLOYED,
  expectedCheckout,
  type GitSource,
  gitEnvironment,
  hasVerifier,
  type Target,
} from './checkout.ts';
import { localFilesFact, untrackedPaths } from './local-files.ts';

/**
 * The files belong to the task's user, which the option `as` sets. Each run queries the remote unless `ref` is a full
 * commit hash. The task fails if tracked files have local changes, or if local commits would be lost. Untracked and
 * ignored files are kept, and the task fails if the checkout would overwrite one.
 */
export interface GitWant extends GitSource {
  /** Discard local changes and local commits. Also delete untracked files that the checkout would overwrite. */
  readonly force?: boolean | undefined;
  /** Fetch only this many commits. An abbreviated commit hash needs the full history. */
  readonly depth?: PositiveInteger | undefined;
  /** Also check out the submodules. Default `true`. */
  readonly submodules?: boolean | undefined;
  /**
   * Require a valid signature on the annotated tag or commit, from a key in the user's keyring. A list names the
   * accepted fingerprints. Only a change of the checkout verifies it. Default `false`.
   */
  readonly verify?: boolean | readonly string[] | undefined;
}

const GPG = { name: 'gpg', from: 'gnupg' };

const gitType: TaskType<GitWant, Checkout> = {
  name: 'git',
  argumentShape: SHAPES.GitWant,
  title: ({ path, ref }) => `git ${path}${ref ? ` at ${ref}` : ''}`,
  resources: ({ path, repo, ref = 'HEAD' }) => [
    pathResource(path, { exists: true, type: 'directory', content: `git ${repo} at ${ref}` }),
  ],
  validate(want) {
    const { repo, path, ref = 'HEAD', keyFile, user, password } = want;
    hostPath(path);
    if (keyFile !== undefined) hostPath(keyFile);
    if (/^\w+:\/\/[^/]*:[^/]*@/.test(repo))
      throw new Error(
        `git ${path} needs repo as a string without a password: use user and password for a login`,
      );
    if (!/^(?:\/|\w[^\s/]*:).+$/.test(repo))
      throw new Error(`repo '${repo}' is neither a URL nor an absolute path`);
    if ((user ?? password) !== undefined && (password === undefined || !/^https?:/.test(repo)))
      throw new Error(
        `git ${path}: user and password are HTTPS credentials; to set the owner of the files, use the task option "as"`,
      );
    if ('version' in want) throw new Error(`git ${path} has no argument version: use ref`);
    validateName('branch, tag or commit', ref, /^(?![-+])[^\s~^:?*[\\]+$/);
    const { verify = false } = want;
    if (typeof verify !== 'boolean' && !/^(?:[\dA-F]{40},)+$/i.test(`${verify},`))
      throw new Error(`git ${path}: verify must be true, or a list of fingerprints with 40 hex digits`);
  },
  undo: ({ path, force = false }) => ({
    files: [fetchedResource(path, 'directory')],
    unmanaged: untrackedPaths(path, force),
  }),
  programs: ({ path, verify }) =>
    Array.isArray(verify) ? [{ ...GPG, test: hasVerifier(path), isFor: forChanges() }] : [],
  fact: checkoutFact,
  // Without fingerprints, it may be an SSH signature, whose configuration an earlier task may still write.
  warnings: ({ lacksVerifier, head, target }) =>
    lacksVerifier && target && !head?.startsWith(target.commit)
      ? [`verify fails unless git is set up for SSH signatures, because ${lacking(GPG)}`]
      : [],
  diff,
  consequences: (want, changes, { target }) =>
    target && changes.some(({ what, from }) => what === 'commit' && from !== 'absent')
      ? localFilesFact(want, target)
      : undefined,
  apply,
  expects: (want) => (now) => expectedCheckout(want, now),
};

/**
 * Clones a git repository and checks out a branch, tag or commit.
 * @example
 * git({ repo: 'https://git.example.org/shop.git', path: '/srv/shop', ref: 'v1.4' }, { as: 'shop' })
 */
export const git = defineTask(gitType);

function branchOf(name = ''): string | undefined {
  return /^refs\/heads\/(.+)/.exec(name)?.[1];
}

function diff(now: Checkout, { repo, path, force, submodules = true }: GitWant): readonly Change[] {
  const { head, target, origin, modified } = now;
  if (!target) return [];
  const commit = { what: 'commit', from: head?.slice(0, 12) ?? 'absent', to: target.commit.slice(0, 12) };
  const isTag = target.name?.startsWith('refs/tags/') === true;
  const needsTag = isTag && (now.tag === undefined || now.isTagOutdated);
  const tag = isTag && now.tag?.commit !== target.commit ? now.tag : undefined;
  if (!head && !tag && !now.unpushed.some((name) => name === target.name)) return [commit];
  const [from, to] = [branchOf(now.branch), branchOf(target.name)];
  const moves = !head?.startsWith(target.commit);
  const switches = to !== undefined && to !== from;
  const lost = now.unpushed.filter((name) =>
    name === 'HEAD' ? moves : name === target.name && (moves || switches),
  );
  // Ansible writes a path as a URL.
  const hasOrigin = origin === repo || origin === `file://${repo}`;
  const inSubmodules = submodules ? now.unpushedSubmodules : [];
  // Without force, git itself keeps the changes in a submodule, or refuses.
  const isReset =
    submodules && force && (moves || switches || needsTag || now.hasOldSubmodules || modified.length > 0);
  const oldTags = tag ? [`${target.name} at ${tag.commit.slice(0, 12)}`] : [];
  const discarded = Object.entries({
    'local changes': [...modified, ...(isReset ? now.modifiedInSubmodules : [])],
    'local commits': [...lost, ...inSubmodules, ...(tag?.isUnpushed ? oldTags : [])],
  })
    .filter(([, names]) => names.length > 0)
    .map(([what, names]) => ({ what, from: names.join(', '), to: 'discarded' }));
  const [first] = discarded;
  if (first && !force)
    throw new Error(
      `${path} has ${first.what} in ${first.from}: save them, or set force: true to discard them`,
    );
  const changes = [
    ...(hasOrigin ? [] : [{ what: 'origin', from: origin?.replace(/\/\/[^/]*@/, '//***@'), to: repo }]),
    ...(moves ? [commit] : []),
    ...(switches ? [{ what: 'branch', from: from ?? 'detached', to }] : []),
    ...(submodules && now.hasOldSubmodules ? [{ what: 'submodules', to: 'updated' }] : []),
    ...discarded,
  ];
  // Every other change fetches the tag, too.
  if (needsTag && changes.length === 0)
    changes.push({ what: 'tag', from: now.tag ? 'outdated' : 'absent', to: 'fetched' });
  return [...changes, ...losses('local tag', tag?.isUnpushed ? [] : oldTags)];
}

/** A new clone begins as an empty repository, which a later run can continue. */
function apply(want: GitWant, _changes: readonly Change[], { target }: Checkout): Script {
  if (!target) return sh`:`;
  const { repo, path, ref = 'HEAD', submodules = true } = want;
  const force = want.force ? ['--force'] : [];
  const branch = branchOf(target.name);
  return lines(
    gitEnvironment(want),
    sh`p=${path} made= is_new= old=
[ -d "$p" ] || { ${newPathWithParents(hostPath(path), sh`mkdir -p -- ${sh`"$p"`}`)}; made=1; }
cd "$p"
if [ ! -e .git ]; then
  trap 'rm -rf -- "$p/.git"; [ -z "$made" ] || rmdir -- "$p"' EXIT
  git init -q
  is_new=1
fi
git config remote.origin.url ${repo}
[ -z "$is_new" ] && git config remote.origin.fetch >/dev/null || git config remote.origin.fetch ${ALL_BRANCHES}
${fetchTarget(target, want)}
commit=$(git rev-parse -q --verify ${`${target.commit}^{commit}`}) || ${abort(`${repo} has no commit ${target.commit}`)}`,
    want.verify && verifySignature(target, want.verify),
    !want.force && refuseLostSubmodules(submodules),
    sh`trap - EXIT
[ -n "$is_new" ] || old=$(git rev-parse -q --verify HEAD) || old=
git checkout -q ${want.force ? force : KEEP_FILES} ${branch ? ['-B', branch] : '--detach'} "$commit" --
git update-ref ${`${DEPLOYED}/${branch ? `heads/${encodeURIComponent(branch)}` : 'detached'}`} "$commit"`,
    branch !== undefined &&
      sh`git config branch.${branch}.remote origin
git config branch.${branch}.merge refs/heads/${branch}`,
    branch !== undefined && ref === 'HEAD' && sh`git remote set-head origin ${branch}`,
    submodules &&
      sh`if [ -f .gitmodules ]; then
  git submodule -q sync --recursive
  ${want.force ? sh`:` : sh`git submodule -q foreach --recursive ${MOVE_SUBMODULE.quoted()}`}
  git submodule -q update --init --checkout --recursive ${force}
fi`,
    withSelinux(LABEL_WRITTEN),
  );
}

/** Git makes a new file for each one that it changes. Local files keep their labels. */
const LABEL_WRITTEN = sh`restorecon -R .git
  [ -n "$old" ] || old=$(git hash-object -t tree /dev/null)
  changed() { git diff-tree -r -z --name-only "$@" "$old" "$commit"; }
  { changed -t --diff-filter=A; changed --diff-filter=MT; } | restorecon -R -i -0 -f -`;

/** With `submodule.recurse`, git would check out the submodules without the first. */
const KEEP_FILES = ['--no-overwrite-ignore', '--no-recurse-submodules'];

/** `git submodule update` would overwrite ignored files. `$sha1` is the commit that the superproject names. */
const MOVE_SUBMODULE = sh`[ "$(git rev-parse HEAD)" != "$sha1" ] || exit 0
has() { git cat-file -e "$sha1" 2>/dev/null; }
has || git fetch -q --no-recurse-submodules || exit
has || git fetch -q --no-recurse-submodules origin "$sha1" || exit
git checkout -q ${KEEP_FILES} --detach "$sha1" --`;

/** Git deletes a submodule where `$commit` has a file, and overwrites the files in the folder of one that is not checked out. */
function refuseLostSubmodules(areUpdated: boolean): Script {
  return sh`[ -n "$is_new" ] || git -c core.quotePath=false ls-files -s | sed -n 's/^160000 [^[:space:]]* .[[:space:]]//p' | while IFS= read -r sub; do
  case $(git ls-tree "$commit" -- "$sub") in
    160000*) ${areUpdated ? sh`[ ! -e "$sub/.git" ] || continue` : sh`continue`} ;;
    '' | 040000*) continue ;;
  esac
  if [ -e "$sub/.git" ]; then work=$(git -C "$sub" status --porcelain --ignored); else work=$(ls -A -- "$sub" 2>/dev/null || :); fi
  [ -z "$work" ] || { echo "the submodule $sub has local files: save them, or set force: true to discard them" >&2; exit 1; }
done`;
}

/** gpg's line `VALIDSIG` has the fingerprints of the signing key and of its primary key. */
function verifySignature({ name, commit }: Target, keys: true | readonly string[]): Script {
  const what = name ?? commit;
  return lines(
    sh`kind=commit signed=$commit`,
    name?.startsWith('refs/tags/') &&
      sh`if [ "$(git cat-file -t ${name})" = tag ] && [ "$(git rev-parse ${`${name}^{commit}`})" = "$commit" ]; then kind=tag signed=${name}; fi`,
    sh`status=$(git "verify-$kind" --raw "$signed" 2>&1) || { printf '%s\n' "$status" >&2; ${abort(`${what} has no good signature`)}; }`,
    keys !== true &&
      sh`printf '%s\n' "$status" | grep -qiE ${`^\\[GNUPG:\\] VALIDSIG (.* )?(${keys.join('|')})( |$)`} ||
  ${abort(`${what} is signed by none of the keys in verify`)}`,
  );
}

const ALL_BRANCHES = '+refs/heads/*:refs/remotes/origin/*';

/** Only the target may replace a tag. Git fails if another one differs, so the second attempt takes no others. */
function fetchTarget({ commit, name }: Target, { depth }: GitWant): Script {
  const fetch = sh`git -c fetch.pruneTags=false -c remote.origin.pruneTags=false fetch -q --no-recurse-submodules`;
  const branch = branchOf(name);
  const local = branch ? `refs/remotes/origin/${branch}` : name?.startsWith('refs/tags/') && name;
  const only = local ? `+${name}:${local}` : (name ?? commit);
  if (depth !== undefined && commit.length >= 40) return sh`${fetch} --depth ${depth} origin ${only}`;
  return sh`fetch_all() {
  [ -n "$is_new" ] || [ "$(git rev-parse --is-shallow-repository)" != true ] || set -- "$@" --unshallow
  ${fetch} --prune "$@" origin ${ALL_BRANCHES} ${local && !branch ? only : []}
}
fetch_all --tags || fetch_all --no-tags
git cat-file -e ${commit} 2>/dev/null || ${fetch} origin ${only} || :`;
}
