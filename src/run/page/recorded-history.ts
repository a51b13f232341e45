import { basename } from 'node:path';
import type { Verdict } from '../../../checkers/checker.ts';
import { together } from '../../../checkers/compose.ts';
import { renumbered } from '../../../checkers/renumbered.ts';
import { separateConcurrentCalls } from '../../../histories/concurrent-calls.ts';
import { groupsOf } from '../../../histories/group-events.ts';
import type { History } from '../../../histories/history.ts';
import { readHistory } from '../../../histories/read.ts';
import { quoted } from '../../core/spec/quoted.ts';
import { PageMaker } from '../../report/html/page.ts';
import { worldEvents } from '../../report/html/recorded.ts';
import type { PackedRun } from './packed-run.ts';
import type { RecordedHistory } from './page-task.ts';

/** Reads a history file and packs it for a page. */
export async function recordedHistory(request: RecordedHistory, momus: string): Promise<PackedRun> {
  const { history: file, name, format, tuples, concurrentProcesses, facts } = request;
  const processes = concurrentProcesses ? 'any' : 'sequential';
  const read = await readHistory(file, { format, processes, tuples, name });
  const history = concurrentProcesses ? separateConcurrentCalls(read.history, name) : read.history;
  const page = new PageMaker(nodesOf(history));
  page.addAll(worldEvents(history));
  const verdicts = withHistoryIndexes(request.verdicts, history);
  const title = basename(name);
  const shown = {
    title,
    facts,
    commands: [['Check it again', `${momus} check ${quoted(name)}`]] as const,
    valid: together(verdicts.map(({ valid }) => valid)),
    verdicts,
    history,
    atHome: false,
  };
  return { title, packed: page.pack(shown) };
}

/** Returns the nodes of a history in natural order: `n2` before `n10`. */
function nodesOf(history: History): string[] {
  const grouped = groupsOf(history).flatMap(({ nodes }) => nodes);
  if (grouped.length > 0) return grouped;
  return [...history.columns.nodeNames].sort((a, b) => a.localeCompare(b, 'en', { numeric: true }));
}

/** Converts the event references in verdicts from the file's numbers to indexes in the history. */
function withHistoryIndexes(verdicts: readonly Verdict[], history: History): Verdict[] {
  const positions = new Map<number, number>();
  for (let i = 0; i < history.length; i++) positions.set(history.number(i), i);
  return verdicts.map((verdict) => ({
    ...verdict,
    anomalies: verdict.anomalies.map((anomaly) => renumbered(anomaly, (number) => positions.get(number)!)),
  }));
}
