import type { Coverage } from '../../core/coverage/coverage.ts';
import type { ClockCorrection } from '../../core/faults/clock.ts';
import type { FileSystemKind } from '../../core/faults/durability.ts';
import type { NodeId } from '../../core/faults/fault.ts';
import type { HappeningListener } from '../../core/world/happening.ts';
import type { RandomStream } from '../../core/world/random.ts';
import type { Semantics } from '../../core/world/semantics.ts';
import type { SimDeployment } from '../../core/world/system.ts';

export interface SimulationOptions {
  /** Makes the programs of `nodes`. Without both, the simulation has only machines that join it. */
  readonly deployment?: SimDeployment;
  readonly nodes?: readonly NodeId[];
  readonly random: RandomStream;
  /** How every wall clock is corrected, as by an NTP client. */
  readonly ntp?: ClockCorrection;
  /** Whether delay and loss of a message depend on its link and time alone, and not on earlier messages (`SteadyChance`). */
  readonly steady?: boolean;
  /** Default: the newest. */
  readonly semantics?: Semantics | undefined;
  /** The file system of all disks. Default: ext4 for actors, while other machines draw their own. */
  readonly fileSystem?: FileSystemKind | undefined;
  /** Receives the features of `nodes` and of system calls, by which a search finds new behaviour. */
  readonly coverage?: Coverage | undefined;
  /** Called with everything that happens, at that moment. */
  readonly onHappening?: HappeningListener;
  /** Whether it also gets the state of each node after each of its events: the run then takes several times as long. */
  readonly states?: boolean;
}
