/// <reference types="node" preserve="true" />
/** The public API for playbooks, roles and programs. */

export { inventoryPlay } from './adhoc/inventory-play.ts';
export type { CommandOptions, Connection, Exit } from './connection/connection.ts';
export {
  type AskSecret,
  type ConnectionDefaults,
  type ConnectionType,
  defineConnection,
  type LoginWait,
  type Route,
} from './connection/definition.ts';
export { openConnectionVars } from './connection/known-vars.ts';
export { connectLocal } from './connection/local.ts';
export type { HostKeyChecking } from './connection/ssh/target.ts';
export { VarReader } from './connection/var-reader.ts';
export {
  type FileInfo,
  type FileStat,
  type FindOptions,
  find,
  type StatOptions,
  stat,
} from './facts/files.ts';
export { hostFacts } from './facts/host-facts.ts';
export type { ListedPlay } from './features/listing.ts';
export { type Pruned, pruned, unpruned } from './features/pruning/pruned.ts';
export { type Prepared, prepare } from './features/run.ts';
export {
  defineInventory,
  type GivenValue,
  type InventoryData,
  type InventoryFunction,
  type InventoryGroup,
  type InventoryVars,
} from './inventory/define-inventory.ts';
export { type HostMove, type InventoryEdit, moveHost } from './inventory/edit/move-host.ts';
export type {
  HashBehaviour,
  Inventory,
  InventoryHost,
  Value,
  VarDefinition,
  Vars,
} from './inventory/inventory.ts';
export { type InventorySource, type LoadOptions, loadInventory, parseInventory } from './inventory/load.ts';
export { selectHosts, type Warn } from './inventory/patterns/patterns.ts';
export type { LoadModule } from './inventory/sources/module.ts';
export { type ExtraVars, parseExtraVars } from './inventory/vars/extra-vars.ts';
export { readableVars } from './inventory/vars/templates.ts';
export { type RunInput, run } from './job/run.ts';
export { type LintOptions, lintPlaybook } from './lint/lint-playbook.ts';
export { defineConfig, type ProjectConfig } from './model/config.ts';
export { defineTask, type FactTaskType } from './model/custom-task.ts';
export type { Environment } from './model/environment.ts';
export {
  defineFact,
  type Fact,
  type Joint,
  type JointItem,
  type JointProbe,
  type Probe,
} from './model/fact.ts';
export type {
  DiskFacts,
  HostFacts,
  InterfaceFacts,
  NetworkFacts,
  OsFacts,
} from './model/fact-types.ts';
export { type Block, block } from './model/flow/block.ts';
export type { BranchPart } from './model/flow/branch.ts';
export type { Login } from './model/flow/confirmation.ts';
export type { Gate, GateContext, GateMoment } from './model/flow/gate.ts';
export { defineHandoff, type Handoff, type HandoffContext } from './model/flow/handoff.ts';
export { type Branch, parallel, sequence } from './model/flow/parallel.ts';
export type { Retry } from './model/flow/retry.ts';
export { reverted } from './model/flow/reverted.ts';
export type { HostQuery, TaskFunction, TaskList } from './model/flow/task-list.ts';
export { withResult } from './model/flow/with-result.ts';
export type { HostView, RoleHost, RoleSettings } from './model/host-view.ts';
export {
  defineOperation,
  type NoVars,
  type Operation,
  type OperationDefinition,
  playSteps,
} from './model/operation.ts';
export {
  defineParametricPlaybook,
  definePlay,
  definePlaybook,
  type HostOrder,
  type Lock,
  type ParametricPlaybook,
  type Play,
  type Playbook,
  type PlaybookInput,
  type PlaybookMade,
  type PlayHost,
  type TaskHost,
  type WrittenPlay,
} from './model/play.ts';
export type { Program } from './model/programs.ts';
export { predicted } from './model/resources/predicted.ts';
export type {
  Properties,
  PropertiesOf,
  Resource,
  ResourceKinds,
  SideEffects,
} from './model/resources/resource.ts';
export type { ServerList, ServerListState } from './model/resources/server-list.ts';
export type { JointRead, RecordPlace, Restorable, Undo } from './model/resources/undo.ts';
export type {
  EventError,
  HostOutcome,
  HostRecap,
  HostResult,
  Listener,
  RunError,
  RunEvent,
  Status,
  TaskRef,
  Transfer,
} from './model/results/events.ts';
export type { Finding, Severity, Spot } from './model/results/finding.ts';
export type { RunRequest } from './model/results/run-request.ts';
export {
  defineRole,
  type LintContext,
  type LintUse,
  type Role,
  type RoleDefinition,
  type RoleInput,
  type RoleOptions,
  type RoleTaskHost,
  type RoleUse,
  type ValidateContext,
} from './model/role.ts';
export type { VarsFiles } from './model/role-source.ts';
export type { SchemaOf } from './model/role-types.ts';
export {
  type Layout,
  nameOfStep,
  type Report,
  type Step,
  type StepBody,
  type StepContext,
  step,
} from './model/step.ts';
export type { Consequences, Expectation } from './model/task.ts';
export {
  type Apply,
  type Assessment,
  type BlockPart,
  type Change,
  type Download,
  type GivenTaskOptions,
  type Handler,
  type JointApply,
  type Judge,
  type Pending,
  type ScriptResult,
  type SecretTask,
  type Task,
  type TaskHandler,
  type TaskOptions,
  type TaskType,
  type Upload,
  uploadedPath,
  type Wait,
  type WrittenTaskOptions,
} from './model/task.ts';
export type { Connect, RunOptions, Selection } from './run/options.ts';
export type { TaskResult } from './run/result.ts';
export type { RunResult } from './run/run.ts';
export type { ResultSummary } from './run/summary.ts';
export { type Confirmed, confirmed } from './tasks/commands/confirmed.ts';
export { resetConnection } from './tasks/commands/reset-connection.ts';
export { type FileOrigin, fileOrigins } from './tasks/files/support/origins.ts';
export { atomicWrite } from './tasks/files/support/replace.ts';
export * from './tasks/index.ts';
export { packageTransaction } from './tasks/packages/package-transaction.ts';
export type { UnitScope } from './tasks/services/user-manager.ts';
export { type DownloadOptions, downloadTo } from './tasks/support/download.ts';
export { newPath } from './tasks/support/new-path.ts';
export {
  type ErrorCode,
  formatError,
  type Impact,
  inputError,
  type Kind,
  messageOf,
  type Place,
  PlayError,
  type Trouble,
} from './util/errors.ts';
export { validateAll } from './util/mistakes.ts';
export { DeferredSecret, type SecretSource } from './util/secrets/deferred-secret.ts';
export { secretEnv, secretJoin, secretJson, secretYaml } from './util/secrets/formats.ts';
export { Secret, secret } from './util/secrets/secret.ts';
export { type Interpolated, lines, type Script, sh } from './util/sh.ts';
export type { Reply } from './util/shell/reply.ts';
export { type ChangedText, unifiedDiff } from './util/text/diff.ts';
export { didYouMean, nearest } from './util/text/nearest.ts';
export { formatSize } from './util/text/size.ts';
export type { WithUndefined } from './util/with-undefined.ts';
export { workingDirectory } from './util/working-directory.ts';
export { type Keys, keysOf } from './validation/arguments/keys.ts';
export type { AllowedCode } from './validation/rules/warning-codes.ts';
export type {
  CheckedVars,
  GivenParams,
  GivenVars,
  Schema,
  SettingOf,
  VarsOf,
  VarsSchema,
} from './validation/schema/schema.ts';
export { type ControllerFile, readControllerFile } from './vault/controller-file.ts';
export { useVaultPasswords } from './vault/current.ts';
export { commandSecret, environmentSecret, fileSecret } from './vault/homes.ts';
export type { VaultOptions } from './vault/identities.ts';
export { decryptVault, encryptVault } from './vault/texts.ts';
