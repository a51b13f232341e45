import type { Coverage } from '../../core/coverage/coverage.ts';
import type { FaultKind, NodeId } from '../../core/faults/fault.ts';
import type { SystemTest } from '../../core/spec/resolve.ts';
import type { Deployed, DeploymentKind } from '../../core/world/deploy.ts';
import type { Halt } from '../../core/world/halt.ts';
import type { HappeningListener } from '../../core/world/happening.ts';
import type { RandomStream } from '../../core/world/random.ts';
import type { World } from '../../core/world/world.ts';
import type { TracedRun } from '../../worlds/traced/snapshot/traced-run.ts';

/** Listeners to a world, and the records that it makes on request. */
export interface WorldListeners {
  /** Ends a run in the real world before its time. */
  readonly signal?: AbortSignal | undefined;
  /** Folder for what the real world leaves behind: logs, samples, packets; default: none of it is kept. */
  readonly folder?: string | undefined;
  /** Receives everything that happens in a simulated world: far more than the history has. */
  readonly onHappening?: HappeningListener | undefined;
  /** The moment at which a run in virtual time halts, and what is done there. */
  readonly halt?: Halt | undefined;
  /** Whether it also receives what each node holds after each event; some times as slow. */
  readonly states?: boolean | undefined;
  /** Gives the file to which the real processes of a node write lines for their test. */
  readonly lineFileOf?: ((node: NodeId) => string) | undefined;
  /** Receives small abstractions of what happens in virtual time. */
  readonly coverage?: Coverage | undefined;
  /** Receives the parts of a run of traced servers that snapshots need. */
  readonly onTraced?: ((run: TracedRun) => void) | undefined;
}

/** Everything besides its deployment from which a world is made. */
export interface WorldSetting extends WorldListeners {
  readonly resolved: SystemTest;
  readonly nodes: readonly NodeId[];
  readonly random: RandomStream;
  /** Every kind of fault that its nemeses or its script may use. */
  readonly faults: ReadonlySet<FaultKind>;
  /** Whether nodes are to leave the cluster and join it again. */
  readonly changesMembers: boolean;
}

/** Makes a world in which a deployment runs. */
export type WorldMaker<K extends DeploymentKind> = (
  deployment: Deployed<K>['deployment'],
  setting: WorldSetting,
) => World | Promise<World>;

/** The kinds of deployments that a world can run, each with the function that loads its maker: worlds are large modules, and a run needs only one. */
export type WorldFactory = { readonly [K in DeploymentKind]?: () => Promise<WorldMaker<K>> };
