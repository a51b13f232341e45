import { HistoryBuilder } from '../histories/builder.ts';
import type { Key, Op } from '../histories/op.ts';
import type { Anomaly, Budget, Checker, OnlineChecker } from './checker.ts';
import { runChecker } from './compose.ts';
import { renumbered } from './renumbered.ts';

/** The next check runs after `MIN_NEW` completions, or `GROWTH` times the number of events, whichever is more. */
const MIN_NEW = 16;
const GROWTH = 1 / 32;
const BUDGET: Budget = { steps: 500_000, bytes: 1 << 28 };

/** The events of one key, or of the whole history if keys are not independent. */
interface Part {
  readonly events: HistoryBuilder;
  /** Position of each event in the whole history. */
  readonly positions: number[];
  /** Completions since the last check, and the number of completions that triggers the next check. */
  newCompletions: number;
  threshold: number;
}

/**
 * Turns an offline checker into an online one by rerunning it as the history grows, with open operations
 * treated as pending. The checker's violations must be permanent: no later event may make the history valid
 * again. It reruns after the history has grown by about 1/32, so all runs together cost about 30 times one
 * check.
 */
export class PeriodicChecker implements OnlineChecker {
  private readonly checker: Checker;
  private readonly scope: 'key' | 'history';
  private readonly parts = new Map<Key | undefined, Part>();
  /** The part that holds each process's open operation, because a completion need not repeat its key. */
  private readonly open = new Map<number, Part>();
  private observed = 0;

  /** `scope` is `key` if each key can be checked independently. */
  constructor(checker: Checker, scope: 'key' | 'history') {
    this.checker = checker;
    this.scope = scope;
  }

  observe(op: Op): Anomaly | null {
    const position = this.observed++;
    if (op.process === 'nemesis') return null;
    const part = op.type === 'invoke' ? this.partOf(op.key) : this.open.get(op.process);
    if (part === undefined) return null;
    if (op.type === 'invoke') this.open.set(op.process, part);
    part.events.append(op);
    part.positions.push(position);
    if (op.type === 'invoke' || ++part.newCompletions < part.threshold) return null;
    return this.check(part);
  }

  private partOf(key: Key | undefined): Part {
    const id = this.scope === 'key' ? key : undefined;
    let part = this.parts.get(id);
    if (part === undefined) {
      part = { events: new HistoryBuilder(), positions: [], newCompletions: 0, threshold: MIN_NEW };
      this.parts.set(id, part);
    }
    return part;
  }

  private check(part: Part): Anomaly | null {
    const { valid, anomalies } = runChecker(this.checker, part.events.build(), {
      budget: BUDGET,
      isPreliminary: true,
    });
    const worst = anomalies[0];
    if (valid === false && worst !== undefined) return renumbered(worst, (i) => part.positions[i]!);
    part.newCompletions = 0;
    // Back off if the check ran out of budget.
    part.threshold =
      valid === 'unknown' ? part.threshold * 2 : Math.max(MIN_NEW, part.positions.length * GROWTH);
    return null;
  }
}
