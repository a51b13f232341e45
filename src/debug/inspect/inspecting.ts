import type { Nanos } from '../../core/world/nanos.ts';
import type { PerformListeners } from '../../run/perform/perform-test.ts';
import type { Inspection, InspectionStatus } from './messages.ts';

/** Listeners that halt a virtual-time run at time `at` to wait for a debugger. They do not otherwise change the run. */
export function inspecting(
  at: Nanos,
  inspection: Inspection,
  onNews: (news: InspectionStatus) => void,
): Pick<PerformListeners, 'halt' | 'onMessage' | 'nodeFlags'> {
  return {
    halt: { at, module: new URL('./at-halt.js', import.meta.url).href, task: inspection, isInspected: true },
    onMessage: (news) => onNews(news as InspectionStatus),
    // V8 cannot blackbox functions that come from Node's startup snapshot.
    nodeFlags: ['--no-node-snapshot'],
  };
}
