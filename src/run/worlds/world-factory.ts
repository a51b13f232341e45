import type { Coverage } from '../../core/coverage/coverage.ts';
import type { FaultKind, NodeId } from '../../core/faults/fault.ts';
import type { SystemTest } from '../../core/spec/resolve.ts';
import type { Deployed, DeploymentKind } from '../../core/world/deploy.ts';
import type { Halt } from '../../core/world/halt.ts';
import type { HappeningListener } from '../../core/world/happening.ts';
import type { ProcessDeployment } from '../../core/world/process-deployment.ts';
import type { RandomStream } from '../../core/world/random.ts';
import type { Version } from '../../core/world/versions.ts';
import type { World } from '../../core/world/world.ts';
import type { TracedRun } from '../../worlds/traced/snapshot/traced-run.ts';

/** Optional listeners and recording settings for a world. */
export interface WorldListeners {
  /** Aborts a real-time run. */
  readonly signal?: AbortSignal | undefined;
  /** The directory for a real-time run's logs, samples and packet captures. By default they are discarded. */
  readonly folder?: string | undefined;
  /** Receives everything that happens in a simulated world: far more than the history has. */
  readonly onHappening?: HappeningListener | undefined;
  /** When a virtual-time run halts, and what runs at that point. */
  readonly halt?: Halt | undefined;
  /** Whether `onHappening` also receives each node's state after every event. This is several times slower. */
  readonly states?: boolean | undefined;
  /** Returns the file to which a node's real processes write their reports for the test (`MOMUS_OUTPUT`). */
  readonly lineFileOf?: ((node: NodeId) => string) | undefined;
  /** Receives the deployment, if it consists of servers. */
  readonly onDeployed?: ((deployment: ProcessDeployment) => void) | undefined;
  /** Receives coverage features of a virtual-time run. */
  readonly coverage?: Coverage | undefined;
  /** Receives the parts of a run of traced servers that snapshots need. */
  readonly onTraced?: ((run: TracedRun) => void) | undefined;
}

/** Everything that is needed to create a world, apart from the deployment. */
export interface WorldSetting extends WorldListeners {
  readonly resolved: SystemTest;
  readonly nodes: readonly NodeId[];
  readonly random: RandomStream;
  /** Every kind of fault that the test's nemeses or script may inject. */
  readonly faults: ReadonlySet<FaultKind>;
  /** The versions that the nodes may run, in a test with upgrades. */
  readonly versions?: readonly Version[] | undefined;
  /** Whether nodes leave and rejoin the cluster during the test. */
  readonly changesMembers: boolean;
}

/** Makes a world in which a deployment runs. */
export type WorldMaker<K extends DeploymentKind> = (
  deployment: Deployed<K>['deployment'],
  setting: WorldSetting,
) => World | Promise<World>;

/** A lazy loader for each deployment kind that a world supports. Worlds are large modules, and a run needs only one. */
export type WorldFactory = { readonly [K in DeploymentKind]?: () => Promise<WorldMaker<K>> };
