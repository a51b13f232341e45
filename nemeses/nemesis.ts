import type { FaultKind, NodeId } from '../src/core/faults/fault.ts';
import type { LinkPolicy } from '../src/core/faults/link.ts';
import type { Generator } from '../src/core/generator/generator.ts';
import type { Load } from '../src/core/generator/load-control.ts';
import type { MaintenanceRules } from '../src/core/world/maintenance-rules.ts';
import type { MemberRules } from '../src/core/world/member-rules.ts';
import type { Nanos } from '../src/core/world/nanos.ts';
import type { AnyParameterValues, Parameters } from '../src/core/world/parameters.ts';
import type { RandomStream } from '../src/core/world/random.ts';
import type { NemesisSites } from '../src/core/world/sites.ts';
import type { SystemModel } from '../src/core/world/system-model.ts';
import type { NodeGroup, Topology } from '../src/core/world/topology.ts';
import type { Calls } from './shared/calls.ts';

/** The argument of `Nemesis.generator`. */
export interface NemesisOptions {
  readonly nodes: readonly NodeId[];
  /**
   * The nodes that may crash, pause, lie, or suffer disk and clock faults. All nodes, except in a Byzantine
   * model, where only as many may be faulty as the system tolerates.
   */
  readonly mayFail: readonly NodeId[];
  /** The subset of `mayFail` that may lie. Empty unless the model is Byzantine. */
  readonly mayLie: readonly NodeId[];
  /** The target nodes: only they fail, are partitioned or get bad links. Default: all nodes. */
  readonly aim?: readonly NodeId[] | undefined;
  /** The groups of the nodes. Absent in a function test. */
  readonly topology?: Topology | undefined;
  /** In a system with roles: the group that an episode targets. */
  readonly group?: NodeGroup | undefined;
  /** If set, a network fault hits only the links between `aim` and these nodes. */
  readonly peers?: readonly NodeId[] | undefined;
  /** Whether there are separate clients, whose connections a fault can target under the name `clients`. */
  readonly clients?: boolean | undefined;
  /** The names of the maintenance operations that the system declares. */
  readonly operations?: readonly string[] | undefined;
  /** The further maintenance that the test permits. */
  readonly maintenanceRules?: MaintenanceRules | undefined;
  /** The membership changes that the servers permit. */
  readonly memberRules?: MemberRules | undefined;
  /** Whether faults can be aimed at events, as in virtual time. */
  readonly hasEvents?: boolean | undefined;
  /** Watches the fault sites that programs reach. `tried` has the sites that earlier runs tested. Only in virtual time. */
  readonly sites?: NemesisSites | undefined;
  /** Present if faults should also aim at calls between hosts, as in a function test in virtual time. */
  readonly calls?: Calls | undefined;
  /** Returns the current leaders. */
  readonly primaries: () => readonly NodeId[];
  /** Returns the leaders of all groups, if `primaries` is limited to `group`. */
  readonly allPrimaries?: (() => readonly NodeId[]) | undefined;
  /** Returns the number of changes that the system has acknowledged to the workload's clients. */
  readonly acknowledged?: (() => number) | undefined;
  /** Controls when the workload's clients send operations. Absent in a function test. */
  readonly load?: Load | undefined;
  /** How long the system takes to replace its leader, if the test says so. */
  readonly failover?: Nanos | undefined;
  /** How long a client waits for a response. Absent in a function test. */
  readonly timeout?: Nanos | undefined;
  /** This nemesis's own random stream. */
  readonly random: RandomStream;
  /** The model that faults must keep within. */
  readonly model: SystemModel;
  readonly parameters: AnyParameterValues;
}

/**
 * Chooses faults; the world injects them. Its operations run on the `nemesis` thread, with the fault's kind
 * as `f` and its parameters as `value`.
 */
export interface Nemesis {
  readonly name: string;
  readonly about: string;
  readonly parameters: Parameters;
  /** The most benign model that permits what it does with these parameters. */
  permits(parameters: AnyParameterValues): SystemModel;
  /** Every kind of fault that it may use with these parameters, within the model if one is given. */
  uses(parameters: AnyParameterValues, model?: SystemModel): ReadonlySet<FaultKind>;
  /** The effects that its faults may have on packets. Default: none. */
  shapes?(parameters: AnyParameterValues): Partial<LinkPolicy>;
  /** How many nodes it makes Byzantine, given that the system tolerates `bears`. Default: none. */
  liars?(parameters: AnyParameterValues, bears: number): number;
  /** Whether its faults need exact relative timing. Otherwise, most faults are delayed until the next burst of operations. */
  ignoresBursts?(parameters: AnyParameterValues): boolean;
  /** An endless generator of faults and repairs. The caller stops it and heals everything. */
  generator(options: NemesisOptions): Generator;
}
