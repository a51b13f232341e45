import type { GroupMessage } from './messages.ts';
import type { Settings } from './settings.ts';
import type { TrueTime } from './truetime.ts';

/** The parts of its node that a group uses. */
export interface Surroundings {
  readonly settings: Settings;
  readonly bugs: ReadonlySet<string>;
  readonly time: TrueTime;
  /** The value of keys that were never written. */
  readonly first: ReadonlyMap<string, unknown>;
  /** For another group on this node, or for the node itself. */
  deliver(message: GroupMessage): void;
  /** An entry has taken effect. */
  applied(): void;
}
