import type { Nanos } from '../../core/world/nanos.ts';
import type { PerformListeners } from '../perform/perform-test.ts';
import type { Inspection, InspectionNews } from './messages.ts';

/** Listeners with which a run in virtual time halts at a moment and waits there for a debugger. Without them it is the same run. */
export function inspecting(
  at: Nanos,
  inspection: Inspection,
  onNews: (news: InspectionNews) => void,
): Pick<PerformListeners, 'halt' | 'onMessage' | 'nodeFlags'> {
  return {
    halt: { at, module: new URL('./at-halt.js', import.meta.url).href, task: inspection },
    onMessage: (news) => onNews(news as InspectionNews),
    // V8 can't pass over functions that come from Node's snapshot.
    nodeFlags: ['--no-node-snapshot'],
  };
}
