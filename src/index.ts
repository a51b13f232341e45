import { guardThread } from './worlds/sim/guard/guard-thread.ts';

export { runTest, type TestPlan } from './core/controller/run-test.ts';
export { CONNECTION_ERRORS, failedBy, type KnownError } from './core/errors/error-table.ts';
export { UsageError } from './core/errors/usage-error.ts';
export type { Fault, FaultKind, NodeId } from './core/faults/fault.ts';
export { any, flipFlop, mix, swarm } from './core/generator/choice.ts';
export { concurrentKeys } from './core/generator/concurrent-keys.ts';
export type { Generator, GeneratorContext, Planned, Step } from './core/generator/generator.ts';
export { limit, timeLimit } from './core/generator/limits.ts';
export { log } from './core/generator/log.ts';
export { once, operations, repeat } from './core/generator/operations.ts';
export { delay, sleep, stagger } from './core/generator/pace.ts';
export type { Rebinding } from './core/generator/rebound.ts';
export { andThen, cycle, phases, sequence, synchronize } from './core/generator/sequence.ts';
export { simulateGenerator } from './core/generator/simulate.ts';
export { eachThread, onClients, onNemesis, onThreads, reserve } from './core/generator/threads.ts';
export { filter, map } from './core/generator/transform.ts';
export { untilOk } from './core/generator/until-ok.ts';
export { readSpecFile } from './core/spec/file/read-spec.ts';
export type { Outcome } from './core/spec/outcome.ts';
export type { Registry } from './core/spec/registry.ts';
export { type ResolvedSpec, resolveSpec } from './core/spec/resolve.ts';
export type { SpecInput } from './core/spec/schema.ts';
export type { TestSpec } from './core/spec/test-spec.ts';
export type { Client, Completion, Invocation } from './core/world/client.ts';
export type { LivenessGuarantee, LivenessProperty } from './core/world/liveness.ts';
export type { Disk, NodeContext, NodeProgram, RequestId } from './core/world/node-program.ts';
export type { Parameter, Parameters, ParameterValues } from './core/world/parameters.ts';
export type {
  Cluster,
  IntegrityCheck,
  MaintenanceOperation,
  MaintenanceStep,
  MemberOperator,
  NodeLocation,
  PermittedEnd,
  Procedure,
  ProcedureSteps,
  ProcessDeployment,
  ServerBinary,
  ServerClientContext,
  ServerProcess,
  StartOptions,
} from './core/world/process-deployment.ts';
export { RandomStream, randomOf, type Seed } from './core/world/random.ts';
export type { Role, Roles } from './core/world/roles.ts';
export type {
  Bug,
  ClientContext,
  DeployOptions,
  FailurePattern,
  Guarantee,
  SimDeployment,
  System,
  UpstreamBug,
  Weakness,
} from './core/world/system.ts';
export type { SystemModel } from './core/world/system-model.ts';
export type { Artifacts, World } from './core/world/world.ts';
export type { Commands } from './report/record/commands.ts';
export type { Check, Crash, Finding, Judged } from './report/record/judged.ts';
export type { RunRecord } from './report/record/record.ts';
export { type RunListeners, runSpec } from './run/perform/run-spec.ts';
export { registry } from './run/registry.ts';
export type { UserSystem } from './run/user-files/system-file.ts';
export type { UserWorkload } from './run/user-files/user-parts.ts';
export { type Query, requestClient } from './systems/algorithms/shared/request-client.ts';
export { type SimOptions, simWorld } from './worlds/sim/world.ts';

// Patch the globals on import, since programs may capture them when they load: `const now = Date.now`.
guardThread();
