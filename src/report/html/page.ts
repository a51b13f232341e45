import type { Validity, Verdict } from '../../../checkers/checker.ts';
import { isUntimed } from '../../../checkers/history/describe.ts';
import type { History } from '../../../histories/history.ts';
import { blindSpotsOf, evidenceOf } from '../../core/spec/blind-spots.ts';
import type { Inevitability } from '../../core/spec/inevitability.ts';
import type { DataTrail } from '../../core/world/data-trail.ts';
import type { Happening } from '../../core/world/happening.ts';
import { blindSpotText, remarkLines } from '../blind-spots.ts';
import type { Check, Command, Fact, Turn } from '../browser/format/header.ts';
import { sentencesOf } from '../inevitable.ts';
import { nameText } from '../layout.ts';
import { trailTitle } from '../trail/trail-text.ts';
import { downsByFaults, pageFaults } from './faults.ts';
import { findingsOf } from './findings.ts';
import { LogGrowth } from './logged.ts';
import { Names } from './names.ts';
import { keepNearest } from './nearest.ts';
import { operationsOf } from './operations.ts';
import { pack } from './pack.ts';
import { Texts } from './texts.ts';
import { TraceTables } from './trace-tables.ts';

/** Messages that a page holds; of more, those nearest to a proof. */
const MAX_MESSAGES = 40_000;

/** A run as a page shows it. */
export interface Shown {
  readonly title: string;
  readonly facts: readonly Fact[];
  readonly commands: readonly Command[];
  readonly valid: Validity;
  readonly verdicts: readonly Verdict[];
  readonly history: History;
  /** Whether clients are programs on machines of their own, as in tests that are functions. */
  readonly atHome: boolean;
  /** When its failure became inevitable, where that is known. */
  readonly why?: Inevitability | undefined;
  /** The trail of its lost value, where that is known. */
  readonly trail?: DataTrail | undefined;
}

/** Collects all that a page shows of a run. Made before the run, so that its `trace` can take the run's trace events. */
export class PageMaker {
  private readonly texts = new Texts();
  private readonly nodes: Names;
  readonly trace: TraceTables;

  /** `nodes`: as far as they are known; others are added when the trace first names them. */
  constructor(nodes: readonly string[]) {
    this.nodes = new Names(nodes);
    this.trace = new TraceTables(this.nodes, this.texts);
  }

  /** Takes the recorded trace of a run that can't be repeated. */
  addAll(happenings: readonly Happening[]): void {
    for (const happening of happenings.toSorted((a, b) => a.time - b.time)) this.trace.onHappening(happening);
  }

  /** The run as one compressed piece of data; `html` puts it into a page. */
  pack(shown: Shown): Buffer {
    const { trace, nodes, texts } = this;
    const { history, verdicts, atHome, title, facts, commands, valid, why, trail } = shown;
    const end = history.length === 0 ? 1 : Math.max(1, history.time[history.length - 1]!);
    const operations = operationsOf(history, nodes, texts, atHome);
    const findings = findingsOf(verdicts, history, operations, nodes, atHome, new LogGrowth(trace));
    const faults = pageFaults(history, nodes, end);
    const near = keepNearest(
      { messages: trace.messages, steps: trace.steps, changes: trace.changes },
      findings,
      operations.table,
      MAX_MESSAGES,
    );
    const names = nodes.all;
    const ofEnd = (place: number) =>
      place >= 0
        ? place
        : names.length + placeOf(operations.processOf(-1 - place), operations.processes.length);
    const messages = {
      ...near.messages,
      from: near.messages.from.map(ofEnd),
      to: near.messages.to.map(ofEnd),
    };
    return pack(
      {
        title: nameText(title),
        facts,
        commands,
        ...(why && { turn: turnOf(why) }),
        ...(trail && {
          trail: { title: trailTitle(trail), steps: trail.steps, conclusion: trail.conclusion },
        }),
        valid,
        findings,
        checks: verdicts.map(checkOf),
        doubts: blindSpotsOf(verdicts).map(blindSpotText),
        remarks: remarkLines(evidenceOf(verdicts)),
        end,
        timed: !isUntimed(history),
        near: near.near,
        nodes: names,
        processes: operations.processes,
        functions: operations.functions,
        keys: operations.keys,
        messageKinds: trace.messageKinds.all,
        fields: trace.fields.all,
        faults,
        downs: [...trace.downsUntil(end), ...downsByFaults(faults, trace.knowsStarts)],
      },
      { op: operations.table, message: messages, step: near.steps, change: near.changes, log: trace.logs },
      texts.all,
    );
  }
}

function turnOf(why: Inevitability): Turn {
  const time = why.answer === 'moment' && why.event ? why.event.time : null;
  return { time, text: sentencesOf(why), shares: why.shares };
}

/** The place of a process after the nodes. Those without a recorded operation share one behind the last. */
function placeOf(process: number, processes: number): number {
  return process < 0 ? processes : process;
}

function checkOf({ checker, valid, anomalies, reason, notes = [] }: Verdict): Check {
  const kinds = new Map<string, number>();
  for (const { kind } of anomalies) kinds.set(kind, (kinds.get(kind) ?? 0) + 1);
  const found = [...kinds].map(([kind, times]) => `${times} ${nameText(kind)}`).join(', ');
  return { name: checker, valid, text: valid === true ? notes.join('; ') : (reason ?? found) };
}
