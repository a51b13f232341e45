// Everything that the built-in servers use from the rest of Momus. `momus/servers` exports all of it.

export type { ApiCaveat, ApiRequest, Contents } from '../../../histories/compared-operations.ts';
export type {
  BatchRequest,
  BatchResult,
  PollRequest,
  ScanRequest,
  ScanResult,
  WatchEvent,
  WatchMessage,
  WatchRequest,
} from '../../../histories/watch-operations.ts';
export {
  CONNECTION_ERRORS,
  failedBy,
  internalErrorIn,
  type KnownError,
} from '../../core/errors/error-table.ts';
export { thrownBy } from '../../core/errors/thrown.ts';
export { UsageError } from '../../core/errors/usage-error.ts';
export type { NodeId } from '../../core/faults/fault.ts';
export { consumerGroupsIn, REDIS_READS, readFullStream } from '../../core/protocols/redis/data-types.ts';
export { onAbort } from '../../core/runtime/on-abort.ts';
export { ALL_MONEY, FIRST_ACCOUNT } from '../../core/world/bank-accounts.ts';
export type { Client, Completion, Invocation } from '../../core/world/client.ts';
export {
  type ClientCommand,
  type ProgramClientOptions,
  programClient,
} from '../../core/world/client-program.ts';
export type { LogAssertion } from '../../core/world/log-assertion.ts';
export { logScale } from '../../core/world/log-scale.ts';
export type { MemberRules } from '../../core/world/member-rules.ts';
export { MILLISECOND, type Nanos, SECOND } from '../../core/world/nanos.ts';
export type { Parameters, ParameterValues } from '../../core/world/parameters.ts';
export type {
  Cluster,
  IntegrityCheck,
  MaintenanceOperation,
  MemberChanges,
  MemberStep,
  NodeLocation,
  NpmPackage,
  PermittedEnd,
  Procedure,
  ProcedureSteps,
  ProcessDeployment,
  ServerBinary,
  ServerClientContext,
  ServerProcess,
  StartOptions,
  UpgradeRules,
} from '../../core/world/process-deployment.ts';
export type { RandomStream } from '../../core/world/random.ts';
export { declaresRoles } from '../../core/world/roles.ts';
export type { ApiCheck, RequestContext, ServerApi } from '../../core/world/server-api.ts';
export { ownSettings, SERVER_PARAMETERS } from '../../core/world/server-parameters.ts';
export { startRoles } from '../../core/world/start-roles.ts';
export type { StopRules } from '../../core/world/stop-rules.ts';
export type { DeployOptions, Guarantee, System, UpstreamBug, Weakness } from '../../core/world/system.ts';
export { backgroundTraffic, type TrafficSource } from '../../worlds/servers/background-traffic.ts';
export { initdbFlags, OPEN_TO_ALL, POSTGRES, postgresFlags } from '../../worlds/servers/postgres.ts';
