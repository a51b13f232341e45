import { SERIAL_CHECKER } from '../../../checkers/serial/serial.ts';
import type { SearchTask } from '../look-ahead.ts';
import type { Scenario } from './choose-scenarios.ts';
import type { Finding, ScenarioSearch, Turn } from './scenario.ts';

/** Beyond the plan, at least this many scenarios take turns, so that the workers have something to do. */
const MIN_QUEUED = 8;

/** The next turn of a scenario. */
interface Task extends SearchTask<Turn> {
  readonly scenario: Scenario;
}

/** A finding to confirm, or a turn with the turns that may run ahead of it. */
type Work = { readonly finding: Finding } | { readonly task: Task; readonly following: readonly Task[] };

/**
 * The order of a search: one race of each kind of writing operation, the suspects of that round, the rest of the plan, and then
 * all other trials. A finding without wrong data is confirmed only after the plan.
 */
export class Agenda {
  private readonly searches: readonly ScenarioSearch[];
  private readonly firstRound: Set<Task>;
  private readonly suspects = new Map<Task, Finding>();
  private readonly plan: Task[];
  private readonly unplanned: Task[];
  private readonly others: Task[] = [];
  private readonly unconfirmed: Finding[] = [];
  private readonly keys = new Set<string>();

  constructor(searches: readonly ScenarioSearch[]) {
    const tasks = searches.map((search, i) => {
      const { scenario } = search;
      return { id: String(i), snapshot: scenario.operation, scenario, perform: () => search.takeTurn() };
    });
    this.searches = searches;
    this.plan = tasks.filter(({ scenario }) => scenario.isPlanned);
    this.unplanned = tasks.filter(({ scenario }) => !scenario.isPlanned);
    this.firstRound = new Set(this.plan.filter(({ scenario }) => scenario.isInFirstRound));
  }

  /** The number of scenarios with work left in the plan. */
  get planned(): number {
    return this.plan.length;
  }

  get hasPlan(): boolean {
    return this.plan.length > 0;
  }

  get hasFound(): boolean {
    return this.keys.size > 0;
  }

  /** With `isLate`, suspects and findings come before any new trial. With `isAtLimit`, there is no new trial. */
  next(isLate: boolean, isAtLimit: boolean): Work | undefined {
    const { firstRound, plan, others, unconfirmed } = this;
    const firstOf = ([task, ...following]: Iterable<Task>) => task && { task, following };
    const isUrgent = isLate || isAtLimit;
    if (firstRound.size > 0 && !isUrgent) return firstOf(firstRound);
    const suspects = [...this.suspects].sort(([, a], [, b]) => byUrgency(a, b)).map(([task]) => task);
    const [finding] = unconfirmed.sort(byUrgency);
    if (finding && (!isMinor(finding) || (suspects.length === 0 && (isUrgent || plan.length === 0))))
      return { finding: unconfirmed.shift()! };
    if (suspects.length > 0 || isAtLimit) return firstOf(suspects);
    // Beyond the plan, further trials of its scenarios alternate with new scenarios.
    if (plan.length === 0) others.push(...this.unplanned.splice(0, Math.max(1, MIN_QUEUED - others.length)));
    return firstOf(firstRound) ?? firstOf([...plan, ...others]);
  }

  /** Collects the findings of a turn, and queues the scenario's next turn. */
  add(task: Task, turn: Turn): void {
    const { plan, others } = this;
    const wasEarly = this.firstRound.delete(task) || this.suspects.delete(task);
    this.collect(turn.findings);
    if (turn.suspect !== undefined) this.suspects.set(task, turn.suspect);
    // A turn ahead of the plan does not cost a scenario its place.
    if (turn.suspect !== undefined || (wasEarly && turn.isPromising)) return;
    const queue = plan.includes(task) ? plan : others;
    queue.splice(queue.indexOf(task), 1);
    // Every kind of operation has a turn before any has its second.
    const firstPair = plan.findIndex(({ scenario }) => isPair(scenario));
    const precedesPairs = turn.isPromising && !isPair(task.scenario) && firstPair >= 0;
    if (turn.planned > 0) plan.splice(turn.isClose ? 0 : precedesPairs ? firstPair : plan.length, 0, task);
    else if (turn.others > 0) others.push(task);
  }

  /** The findings that `next` has not returned. After a stop, they include the suspects, and the findings of unfinished turns. */
  remainingFindings(isStopped: boolean): Finding[] {
    if (isStopped) {
      const turns = this.searches.flatMap(({ turn }) => turn ?? []);
      this.collect(turns.flatMap(({ findings }) => findings));
      this.collect([...this.suspects.values(), ...turns.flatMap(({ suspect }) => suspect ?? [])]);
    }
    return this.unconfirmed.sort(byUrgency);
  }

  private collect(findings: readonly Finding[]): void {
    for (const finding of findings) {
      if (!finding.keys.some((key) => this.keys.has(key))) this.unconfirmed.push(finding);
      for (const key of finding.keys) this.keys.add(key);
    }
  }
}

/** Whether a finding shows neither wrong data nor a crash, but only another response or no verdict. */
export function isMinor({ outcome: { valid, verdicts } }: Finding): boolean {
  const serial = verdicts.find((one) => one.checker === SERIAL_CHECKER && one.valid === false);
  if (serial === undefined) return valid !== false;
  return serial.anomalies[0]!.kind === 'unhandled-conflict' || serial.details?.isInState !== true;
}

function byUrgency(a: Finding, b: Finding): number {
  return Number(isMinor(a)) - Number(isMinor(b));
}

function isPair({ operation, with: other = operation }: Scenario): boolean {
  return other !== operation;
}
