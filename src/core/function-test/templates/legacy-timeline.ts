import type { RandomStream } from '../../world/random.ts';
import type { Semantics } from '../../world/semantics.ts';
import type { TestCommand } from '../../world/test-commands.ts';
import { DRIVERS, Timeline } from './timeline.ts';

/** Returns the class that plays a test template under these semantics. */
export function timelineFor({ overlappingCommands }: Semantics): typeof Timeline {
  return overlappingCommands ? OverlappingTimeline : Timeline;
}

/** `anytime_` commands may overlap the last command, and a `finally_` command runs even after a command was killed. */
class OverlappingTimeline extends Timeline {
  protected override async prepareEnding(random: RandomStream): Promise<TestCommand | undefined> {
    const ending = this.pick(this.ofKind('eventually', 'finally'), random);
    if (ending?.kind === 'eventually') await this.kill([...DRIVERS]);
    return (await this.finish(...DRIVERS)) ? ending : undefined;
  }
}
