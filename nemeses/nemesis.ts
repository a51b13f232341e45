import type { FaultKind, NodeId } from '../src/core/faults/fault.ts';
import type { LinkPolicy } from '../src/core/faults/link.ts';
import type { Generator } from '../src/core/generator/generator.ts';
import type { AnyParameterValues, Parameters } from '../src/core/world/parameters.ts';
import type { RandomStream } from '../src/core/world/random.ts';
import type { SystemModel } from '../src/core/world/system-model.ts';

export interface NemesisOptions {
  readonly nodes: readonly NodeId[];
  /**
   * The nodes that may go wrong by themselves: die, stop, lie, lose their disk or the time. All, but where the model is
   * byzantine and the system bears so many faulty nodes and no more: then these, whatever goes wrong with them.
   */
  readonly mayFail: readonly NodeId[];
  /** Nodes of `mayFail` that may lie; none but in a byzantine model. */
  readonly mayLie: readonly NodeId[];
  /**
   * The nodes that faults are aimed at, as when a phone loses its network and the server stands fast: only these fail, are
   * cut off from the others, and have bad links. Absent: all.
   */
  readonly aim?: readonly NodeId[] | undefined;
  /** Whether there are clients besides the nodes, whose connections may be cut and broken by the name `clients`. */
  readonly clients?: boolean | undefined;
  /** The nodes that now lead, asked at the moment of a fault. */
  readonly primaries: () => readonly NodeId[];
  /** A stream of this nemesis alone. */
  readonly random: RandomStream;
  /** The model that faults must keep within. */
  readonly model: SystemModel;
  readonly parameters: AnyParameterValues;
}

/**
 * Decides faults and never performs them. Its operations run on the thread `nemesis`; the function is the kind of the
 * fault, the value the rest of it.
 */
export interface Nemesis {
  readonly name: string;
  readonly about: string;
  readonly parameters: Parameters;
  /** The most benign model that permits what it does with these parameters. */
  permits(parameters: AnyParameterValues): SystemModel;
  /** Every kind of fault that it may use with these parameters, within the model if one is given. */
  uses(parameters: AnyParameterValues, model?: SystemModel): ReadonlySet<FaultKind>;
  /** Everything that its faults may do to packets on links; absent: nothing. */
  shapes?(parameters: AnyParameterValues): Partial<LinkPolicy>;
  /** How many nodes it makes lie; absent: none. `bears`: how many the system bears. */
  liars?(parameters: AnyParameterValues, bears: number): number;
  /** Faults and their repair, on and on; the caller ends it and heals everything. */
  generator(options: NemesisOptions): Generator;
}
