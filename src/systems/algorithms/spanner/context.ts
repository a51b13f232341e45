import type { GroupMessage } from './messages.ts';
import type { Settings } from './settings.ts';
import type { TrueTime } from './truetime.ts';

/** The settings and services that a node provides to each of its groups. */
export interface GroupContext {
  readonly settings: Settings;
  readonly bugs: ReadonlySet<string>;
  readonly time: TrueTime;
  /** The initial values of keys. */
  readonly initialValues: ReadonlyMap<string, unknown>;
  /** Delivers a message to another group on this node, or to the node itself. */
  deliver(message: GroupMessage): void;
  /** Called after an entry is applied. */
  applied(): void;
}
