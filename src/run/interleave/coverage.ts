import { blindSpot, blindSpotsIn, blindSpotVerdictFields } from '../../../checkers/blind-spot.ts';
import type { BlindSpot, Verdict } from '../../../checkers/checker.ts';
import { escapeVerdict } from '../../../checkers/compose.ts';
import { list } from '../../../checkers/history/describe.ts';
import { isSuccess } from '../../../checkers/serial/outcome.ts';
import { SERIAL_CHECKER } from '../../../checkers/serial/serial.ts';
import type { TestResult } from '../../core/function-test/run/task.ts';
import type { Outcome } from '../../core/spec/outcome.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import { counted } from '../../core/text/counts.ts';
import type { TestOperation } from '../../core/world/interleaving.ts';
import type { Scenario } from './plan.ts';
import type { Turn } from './scenario.ts';

/** The most names in one sentence. The verdict's details have all of them. */
const MAX_NAMED = 6;

/** The files that SQLite writes beside a database. */
const SQLITE_JOURNAL = /-(wal|journal)$/;

/** Returns the reason why a test cannot be interleaved, if there is one. `chosen` are the scenarios that the spec selects. */
export function unsearchable(
  { survey, faultsBegan }: TestResult,
  all: readonly Scenario[],
  chosen: readonly Scenario[],
): string | undefined {
  if (faultsBegan.length > 0)
    return 'the test calls faults(...), but interleaving needs a sequential test without faults';
  if (survey!.operations.length === 0)
    return 'the test has no operation to interleave: it sends no HTTP/1 request without TLS; wrap other calls in record(...)';
  if (all.length === 0) return 'the test has no operation to interleave: all of its operations only read';
  return chosen.length === 0 ? 'the test no longer has the operations of this trial' : undefined;
}

/** Collects the evidence of a search: what it has tried and compared, and what it has left out. */
export class Coverage {
  /** The number of trials that ran. It counts against the limit. */
  trials = 0;
  /** The number of trials that did not reach their operations or their call. */
  private missed = 0;
  private readonly operations: readonly TestOperation[];
  private readonly scenarios: number;
  private readonly spec: TestSpec;
  /** The number of trials that remain, for each scenario that has had a turn. */
  private readonly remaining = new Map<Scenario, number>();
  private readonly tried = new Set<Scenario>();
  private interruptions = 0;
  private readonly compared = new Set<string>();
  private readonly ignored = new Set<string>();
  private readonly accepted = new Set<string>();
  private readonly databases = new Set<string>();
  private readonly unread = new Set<string>();
  /** The routes whose effect nothing shows, and those that never succeeded. */
  private readonly unobserved = new Set<string>();
  private readonly failing = new Map<string, boolean>();
  /** The blind spots of trials by name, and the names of those that the undisturbed run already reports. */
  private readonly ofTrials = new Map<string, BlindSpot>();
  private readonly ofUndisturbed: ReadonlySet<string>;

  constructor(
    operations: readonly TestOperation[],
    scenarios: number,
    { spec, verdicts }: Pick<Outcome, 'spec' | 'verdicts'>,
  ) {
    this.ofUndisturbed = new Set(verdicts.flatMap(blindSpotsIn).map(({ name }) => name));
    this.operations = operations;
    this.scenarios = scenarios;
    this.spec = spec;
  }

  add(scenario: Scenario, { performed, missed, remaining, matches, blindSpots, unread, alone }: Turn): void {
    const tried = performed - missed;
    this.trials += performed;
    this.missed += missed;
    this.remaining.set(scenario, remaining);
    if (tried > 0) this.tried.add(scenario);
    if (scenario.with === undefined) this.interruptions += tried;
    for (const spot of blindSpots) if (!this.ofUndisturbed.has(spot.name)) this.ofTrials.set(spot.name, spot);
    for (const match of matches) {
      for (const path of match.compared) this.compared.add(path);
      for (const path of match.volatile) this.ignored.add(path);
      for (const path of match.accepted) this.accepted.add(path);
    }
    const { route, hasSucceeded } = this.operations.find(({ number }) => number === scenario.operation)!;
    const [state] = alone?.observations ?? [];
    if (hasSucceeded)
      this.failing.set(route, (this.failing.get(route) ?? true) && !isSuccess(state?.responses.A));
    if (alone === undefined || tried === 0) return;
    for (const host of alone.databases) this.databases.add(host);
    for (const description of [...alone.unread, ...unread]) this.unread.add(description);
    for (const { from, to, text } of alone.calls)
      if (to === 'disk' && SQLITE_JOURNAL.test(text)) this.unread.add(`the SQLite database on ${from}`);
    const hasReads = Object.values(state!.reads).some(isSuccess);
    if (!hasReads && alone.databases.length === 0) this.unobserved.add(route);
  }

  verdict(): Verdict {
    const { missed, interruptions, compared, ignored, databases, spec } = this;
    const trials = this.trials - missed;
    const tried = [...this.tried];
    const operations = new Set(tried.flatMap((one) => [one.operation, one.with ?? one.operation])).size;
    const pairs = tried.filter((one) => one.with !== undefined).length;
    const counts = { operations, pairs, interleavings: trials - interruptions, interruptions };
    const sources = [
      'responses',
      'reads',
      'requests to other hosts',
      ...[...databases].map((host) => `the database on ${host}`),
    ];
    const notes = [
      `tried ${operations} of ${counted(this.operations.length, 'operation')}: ${counted(counts.interleavings, 'interleaving')} of ${counted(pairs, 'pair')}, and ${counted(interruptions, 'interruption')}`,
      ...(missed === 0
        ? []
        : [`did not count ${counted(missed, 'trial')} whose call was not made, or was synchronous`]),
      `compared ${counted(compared.size, 'field')} in ${list(sources)}, up to generated IDs, tokens and times`,
      ...(ignored.size === 0
        ? []
        : [
            `ignored ${counted(ignored.size, 'field')} whose values differ between serial runs: ${some(ignored)}`,
          ]),
      ...[...this.accepted].map(
        (path) => `accepted differences in ${path}: ${spec.accept![`difference:${path}`]}`,
      ),
    ];
    return escapeVerdict({
      checker: SERIAL_CHECKER,
      ...(trials === 0
        ? { valid: 'unknown', reason: 'no operation could be interleaved or interrupted' }
        : { valid: true }),
      anomalies: [],
      counts,
      notes,
      ...blindSpotVerdictFields(this.blindSpots()),
      details: { compared: [...compared], ignored: [...ignored] },
    });
  }

  private blindSpots(): BlindSpot[] {
    const left = [...this.remaining.values()].reduce((sum, count) => sum + count, 0);
    const unbegun = this.scenarios - this.remaining.size;
    const untried = [
      ...(left > 0 ? [counted(left, 'trial')] : []),
      ...(unbegun > 0 ? [`all trials of ${unbegun} of the ${this.scenarios} pairs and operations`] : []),
    ];
    const failing = [...this.failing].flatMap(([route, hasFailed]) => (hasFailed ? [route] : []));
    const limit = this.spec.interleave!;
    return [
      untried.length > 0 &&
        blindSpot(
          'untried-interleavings',
          `the limit of ${counted(limit, 'trial')} left out ${untried.join(' and ')}; raise it with --interleave=${4 * limit} or the test option`,
        ),
      failing.length > 0 &&
        blindSpot(
          'unrepeatable-operations',
          `${some(failing)} succeeded in the test, but not when Momus performed it, so it was not tried`,
        ),
      this.unobserved.size > 0 &&
        blindSpot(
          'uncompared-state',
          `no read of the test and no database shows the effect of ${some(this.unobserved)}; add a read to the test`,
        ),
      ...[...this.unread].map((description) =>
        blindSpot('uncompared-state', `only the test's reads show ${description}`),
      ),
      ...this.ofTrials.values(),
    ].filter((spot) => spot !== false);
  }
}

function some(names: Iterable<string>): string {
  const all = [...names];
  return list(all.length > MAX_NAMED ? [...all.slice(0, MAX_NAMED), `${all.length - MAX_NAMED} more`] : all);
}
