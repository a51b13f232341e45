import type { Validity, Verdict } from '../../../checkers/checker.ts';
import { isUntimed } from '../../../checkers/history/describe.ts';
import { groupsOf } from '../../../histories/group-events.ts';
import type { History } from '../../../histories/history.ts';
import { blindSpotsOf, evidenceOf } from '../../core/spec/blind-spots.ts';
import { isCauseHint } from '../../core/spec/hints.ts';
import type { Inevitability } from '../../core/spec/inevitability.ts';
import type { DataTrail } from '../../core/world/data-trail.ts';
import type { Happening } from '../../core/world/happening.ts';
import { blindSpotText, guaranteeLines, remarkLines } from '../blind-spots.ts';
import type { Check, Command, Fact, Turn } from '../browser/format/header.ts';
import { sentencesOf } from '../inevitable.ts';
import { sanitizeName } from '../layout.ts';
import { comparedNothing } from '../record/judged.ts';
import { trailTitle } from '../trail/trail-text.ts';
import { downtimeFromFaults, pageFaults } from './faults.ts';
import { findingsOf } from './findings.ts';
import { LogGrowth } from './logged.ts';
import { Names } from './names.ts';
import { keepNearest } from './nearest.ts';
import { operationsOf } from './operations.ts';
import { pack } from './pack.ts';
import { Texts } from './texts.ts';
import { TraceTables } from './trace-tables.ts';

/** The data about a run that a page shows. */
export interface PageData {
  readonly title: string;
  readonly facts: readonly Fact[];
  readonly commands: readonly Command[];
  readonly valid: Validity;
  readonly verdicts: readonly Verdict[];
  readonly history: History;
  /** The statistics in the run's record. A history file has none. */
  readonly counts?: Readonly<Record<string, number>> | undefined;
  /** Whether clients are programs on their own machines, as in function tests. */
  readonly atHome: boolean;
  /** When its failure became inevitable, if known. */
  readonly why?: Inevitability | undefined;
  /** The trail of its lost value, if known. */
  readonly trail?: DataTrail | undefined;
}

/** Collects the data for a run's page. Create it before the run, so that `trace` can receive the trace events. */
export class PageMaker {
  private readonly texts = new Texts();
  private readonly nodes: Names;
  readonly trace: TraceTables;
  private hasStoredLogs = false;

  /** `nodes` are the nodes that are known in advance. Further nodes are added when the trace first names them. */
  constructor(nodes: readonly string[]) {
    this.nodes = new Names(nodes);
    this.trace = new TraceTables(this.nodes, this.texts);
  }

  /** Adds the recorded trace of a run that can't be replayed. */
  addAll(happenings: readonly Happening[]): void {
    this.hasStoredLogs ||= happenings.some(({ what }) => what === 'console');
    for (const happening of happenings.toSorted((a, b) => a.time - b.time)) this.trace.onHappening(happening);
  }

  /** Packs the run into one compressed buffer, which `html` embeds in a page. */
  pack(shown: PageData): Buffer {
    const { trace, nodes, texts } = this;
    const { history, verdicts, atHome, title, facts, commands, valid, counts, why, trail } = shown;
    const end = history.length === 0 ? 1 : Math.max(1, history.time[history.length - 1]!);
    const operations = operationsOf(history, nodes, texts, atHome);
    const findings = findingsOf(verdicts, history, operations, nodes, atHome, new LogGrowth(trace), trail);
    const faults = pageFaults(history, nodes, end);
    const near = keepNearest(trace, findings, operations.table);
    const log = { ...near.logs, text: near.logs.text.map((i) => texts.number(trace.logTexts[i]!)) };
    const groups = groupsOf(history).map((group) => group.nodes.map((node) => nodes.number(node)));
    const names = nodes.all;
    const hints = verdicts.flatMap(({ notes = [] }) => notes.filter(isCauseHint));
    const endpointIndex = (endpoint: number) =>
      endpoint >= 0
        ? endpoint
        : names.length + processIndex(operations.processOf(-1 - endpoint), operations.processes.length);
    const messages = {
      ...near.messages,
      from: near.messages.from.map(endpointIndex),
      to: near.messages.to.map(endpointIndex),
    };
    return pack(
      {
        title: sanitizeName(title),
        facts,
        commands,
        ...(why && { turn: turnOf(why) }),
        ...(trail && {
          trail: { title: trailTitle(trail), steps: trail.steps, conclusion: trail.conclusion },
        }),
        valid,
        findings,
        ...(hints.length > 0 && { hints }),
        checks: verdicts.map(checkOf),
        doubts: blindSpotsOf(verdicts).map(blindSpotText),
        remarks: [...guaranteeLines(evidenceOf(verdicts).guarantees), ...remarkLines(evidenceOf(verdicts))],
        end,
        timed: !isUntimed(history),
        counts: { operations: counts?.operations, faults: counts?.faults, messages: counts?.messages },
        near: near.near,
        omittedLogLines: near.omittedLogLines || undefined,
        hasStoredLogs: this.hasStoredLogs || undefined,
        nodes: names,
        ...(groups.length > 0 && { groups }),
        processes: operations.processes,
        functions: operations.functions,
        keys: operations.keys,
        messageKinds: trace.messageKinds.all,
        fields: trace.fields.all,
        faults,
        downs: [...trace.downsUntil(end), ...downtimeFromFaults(faults, trace.knowsStarts)],
        hasTracedDisks: trace.hasTracedDisks || undefined,
      },
      { op: operations.table, message: messages, step: near.steps, change: near.changes, log },
      texts.all,
    );
  }
}

function turnOf(why: Inevitability): Turn {
  const time = why.answer === 'moment' && why.event ? why.event.time : null;
  return { time, text: sentencesOf(why), shares: why.shares };
}

/** A process's index among the endpoints that follow the nodes. All processes without operations share one extra index at the end. */
function processIndex(process: number, processes: number): number {
  return process < 0 ? processes : process;
}

function checkOf({ checker, valid, anomalies, compared, reason, notes = [] }: Verdict): Check {
  if (comparedNothing({ valid, compared }))
    return { name: checker, valid: 'vacuous', text: ['compared nothing', ...notes].join('; ') };
  const kinds = new Map<string, number>();
  for (const { kind } of anomalies) kinds.set(kind, (kinds.get(kind) ?? 0) + 1);
  const found = [...kinds].map(([kind, times]) => `${times} ${sanitizeName(kind)}`).join(', ');
  return { name: checker, valid, text: valid === true ? notes.join('; ') : (reason ?? found) };
}
