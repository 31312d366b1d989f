export { type AuthorizedKeyWant, authorizedKey } from './accounts/authorized-key.ts';
export { type GroupWant, group } from './accounts/group.ts';
export { type UserWant, user } from './accounts/user.ts';
export { type ActionWant, action } from './commands/action.ts';
export { type CheckWant, check } from './commands/check.ts';
export { type CommandWant, command } from './commands/command.ts';
export { flushHandlers } from './commands/flush-handlers.ts';
export { debug, fail } from './commands/messages.ts';
export { type UntilWant, until } from './commands/until.ts';
export { type ComposeWant, compose, type RegistryLogin } from './compose/compose.ts';
export { type CronWant, cron } from './cron/cron.ts';
export { type IniSettingWant, iniSetting } from './edits/ini-setting.ts';
export { type LineWant, line } from './edits/line.ts';
export { type ReplaceWant, replace } from './edits/replace.ts';
export { type TextBlockWant, textBlock } from './edits/text-block.ts';
export { type DirectoryWant, directory } from './files/directory.ts';
export { type Attributes, type Backup, type FileWant, file, type Validate } from './files/file.ts';
export { type LinkWant, link } from './files/link.ts';
export { type PermissionsWant, permissions } from './files/permissions.ts';
export { type TemplateWant, template } from './files/template.ts';
export { type TouchWant, touch } from './files/touch.ts';
export { type GitWant, git } from './git/git.ts';
export { type MountWant, mount } from './mounts/mount.ts';
export { type HttpWant, http } from './network/http.ts';
export { type HttpRequest, type HttpResponse, httpFact } from './network/http-request.ts';
export { type WaitForPortWant, waitForPort } from './network/wait-for-port.ts';
export { type PackageWant, packages } from './packages/package.ts';
export { type PackageAutoremoveWant, packageAutoremove } from './packages/package-autoremove.ts';
export {
  type PackageFilesWant,
  type PackageFileWant,
  packageFiles,
  packageOf,
} from './packages/package-files.ts';
export { type PackageListsWant, packageLists } from './packages/package-lists.ts';
export { packagePlan } from './packages/package-plan.ts';
export { type PackageRepositoryWant, packageRepository } from './packages/package-repository.ts';
export { type PackageUpgradeWant, packageUpgrade } from './packages/package-upgrade.ts';
export { type PipWant, pip } from './packages/pip.ts';
export { daemonReload, reload, restart } from './services/handlers.ts';
export { type ServiceWant, service, type UnitState, unitFact } from './services/service.ts';
export { type AlternativeWant, alternative } from './system/alternative.ts';
export { closedPorts, type FirewallWant, firewall } from './system/firewall.ts';
export { type HostnameWant, hostname } from './system/hostname.ts';
export { type RebootWant, reboot, requireReboot } from './system/reboot.ts';
export { type SysctlWant, sysctl } from './system/sysctl.ts';
export { type TimezoneWant, timezone } from './system/timezone.ts';
export { type ArchiveWant, archive } from './transfers/archive.ts';
export { type DownloadWant, download } from './transfers/download.ts';
export { type FetchFileWant, fetchFile } from './transfers/fetch-file.ts';
export { type TreeWant, tree } from './transfers/tree.ts';
