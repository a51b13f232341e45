import { blindSpot, blindSpotsIn, blindSpotVerdictFields } from '../../../checkers/blind-spot.ts';
import type { BlindSpot, Verdict } from '../../../checkers/checker.ts';
import { escapeVerdict } from '../../../checkers/compose.ts';
import { list } from '../../../checkers/history/describe.ts';
import { LENIENCIES, type Leniency } from '../../../checkers/serial/mismatch.ts';
import { isSuccess } from '../../../checkers/serial/outcome.ts';
import { SERIAL_CHECKER } from '../../../checkers/serial/serial.ts';
import type { TestResult } from '../../core/function-test/run/task.ts';
import type { Outcome } from '../../core/spec/outcome.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import { counted } from '../../core/text/counts.ts';
import type { TestSurvey, Trial } from '../../core/world/interleaving.ts';
import type { Scenario } from './choose-scenarios.ts';
import type { Turn } from './scenario.ts';

/** The most names in one sentence. The verdict's details have all of them. */
const MAX_NAMED = 6;

/** The number of trials that a scenario is expected to have, until the search has begun some. */
const USUAL_TRIALS = 4;

const NO_SOCKET =
  "the test has no operation to interleave: its commands send no HTTP request over a socket. Test clients such as Django's, Flask's and " +
  "Fastify's inject call the application directly. Start the service with host(...).start(...), and send the requests to its URL, as with requests or fetch";

/** Returns the reason why a test cannot be interleaved, if there is one. */
export function unsearchable(
  { survey, faultsBegan }: TestResult,
  scenarios: readonly Scenario[],
  trial: Trial | undefined,
): string | undefined {
  if (faultsBegan.length > 0)
    return 'the test calls faults(...), but interleaving needs a sequential test without faults';
  if (survey!.obstacle !== undefined) return survey!.obstacle;
  if (scenarios.length > 0) return undefined;
  if (trial !== undefined) return 'the test no longer has the operations of this trial';
  if (survey!.skipped?.length)
    return `the test has no operation to interleave: Momus cannot send ${survey!.skipped[0]}`;
  if (survey!.operations.length === 0 && survey!.commands !== undefined) return NO_SOCKET;
  if (survey!.operations.length === 0)
    return 'the test has no operation to interleave: it sends no HTTP/1 request without TLS; wrap other calls in record(...)';
  return 'the test has no operation to interleave: all of its operations only read';
}

/** Collects the evidence of a search: what it has tried and compared, and what it has left out. */
export class Coverage {
  /** The number of trials that ran. It counts against the limit. */
  trials = 0;
  /** Whether a budget or the user has ended the search. */
  isStopped = false;
  /** The number of trials that did not reach their operations or their call. */
  private missed = 0;
  private readonly survey: TestSurvey;
  /** The scenarios of the plan that have not had a turn. */
  private readonly unbegun: Set<Scenario>;
  private readonly scenarios: number;
  private readonly spec: TestSpec;
  /** The number of trials that remain, for each scenario that has had a turn. */
  private readonly remaining = new Map<Scenario, Pick<Turn, 'planned' | 'others'>>();
  private readonly tried = new Set<Scenario>();
  private interruptions = 0;
  private readonly compared = new Set<string>();
  private readonly ignored = new Set<string>();
  private readonly accepted = new Set<string>();
  private readonly harmless = new Set<string>();
  private readonly leniencies = new Map<Leniency, Set<string>>();
  private readonly uncompared = new Set<string>();
  private readonly databases = new Set<string>();
  private readonly unread = new Set<string>();
  /** The routes whose effect nothing shows, and those that never succeeded. */
  private readonly unobserved = new Set<string>();
  private readonly failing = new Map<string, boolean>();
  /** The blind spots of trials by name, and the names of those that the undisturbed run already reports. */
  private readonly ofTrials = new Map<string, BlindSpot>();
  private readonly ofUndisturbed: ReadonlySet<string>;

  constructor(
    survey: TestSurvey,
    scenarios: readonly Scenario[],
    { spec, verdicts }: Pick<Outcome, 'spec' | 'verdicts'>,
  ) {
    this.ofUndisturbed = new Set(verdicts.flatMap(blindSpotsIn).map(({ name }) => name));
    this.survey = survey;
    this.unbegun = new Set(scenarios.filter(({ isPlanned }) => isPlanned));
    this.scenarios = scenarios.length;
    this.spec = spec;
  }

  /** An estimate of the number of trials in the whole search. */
  get expectedTrials(): number {
    const known = this.trials + this.left('planned') + this.left('others');
    const perScenario = known === 0 ? USUAL_TRIALS : known / this.remaining.size;
    return Math.min(
      this.spec.interleave!,
      Math.round(known + (this.scenarios - this.remaining.size) * perScenario),
    );
  }

  add(scenario: Scenario, turn: Turn): void {
    const { performed, missed, planned, others, matches, blindSpots, unread, serial } = turn;
    const tried = performed - missed;
    this.trials += performed;
    this.missed += missed;
    this.unbegun.delete(scenario);
    this.remaining.set(scenario, { planned, others });
    if (tried > 0) this.tried.add(scenario);
    if (scenario.with === undefined) this.interruptions += tried;
    for (const spot of blindSpots) if (!this.ofUndisturbed.has(spot.name)) this.ofTrials.set(spot.name, spot);
    for (const match of matches) {
      for (const path of match.compared) this.compared.add(path);
      for (const path of match.volatile) this.ignored.add(path);
      for (const path of match.accepted) this.accepted.add(path);
      for (const table of match.harmless) this.harmless.add(table);
      for (const [name, subject] of match.leniencies ?? [])
        this.leniencies.set(name, (this.leniencies.get(name) ?? new Set<string>()).add(subject));
      for (const effect of match.uncompared ?? []) this.uncompared.add(effect);
      for (const table of match.ambiguous ?? [])
        this.unread.add(`${table}, whose names look like those of temporary files`);
    }
    const { route, hasSucceeded } = this.survey.operations.find(
      ({ number }) => number === scenario.operation,
    )!;
    const [state] = serial?.observations ?? [];
    if (hasSucceeded)
      this.failing.set(route, (this.failing.get(route) ?? true) && !isSuccess(state?.responses.A));
    if (serial === undefined || tried === 0) return;
    for (const host of serial.databases) this.databases.add(host);
    for (const description of [...serial.unread, ...unread]) this.unread.add(description);
    const hasReads = Object.values(state!.reads).some(isSuccess);
    const hasEffects = Object.keys({ ...state!.tables, ...state!.requests }).length > 0;
    const isRead = serial.participants[0]!.isRead;
    if (!hasReads && !hasEffects && !isRead && serial.databases.length === 0) this.unobserved.add(route);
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
      'files',
      ...[...databases].map((host) => `the database on ${host}`),
    ];
    const notes = [
      `tried ${operations} of ${counted(this.survey.operations.length, 'operation')}: ${counted(counts.interleavings, 'interleaving')} of ${counted(pairs, 'pair')}, and ${counted(interruptions, 'interruption')}`,
      ...(this.isPlanComplete ? [this.describePlan()] : []),
      ...(this.survey.excluded ?? []).map((requests) => `did not try ${requests}`),
      ...(missed === 0
        ? []
        : [
            `did not count ${counted(missed, 'trial')} whose call was not made, or whose serial runs did not finish`,
          ]),
      `compared ${counted(compared.size, 'field')} in ${list(sources)}, up to generated IDs, tokens and times`,
      ...(ignored.size === 0
        ? []
        : [
            `ignored ${counted(ignored.size, 'field')} whose values differ between serial runs: ${some(ignored)}`,
          ]),
      ...(this.harmless.size === 0
        ? []
        : [
            `ignored differences in bookkeeping, such as expiring data and temporary files: ${some(this.harmless)}`,
          ]),
      ...[...this.leniencies].map(([name, subjects]) => `${LENIENCIES[name]}: ${some(subjects)}`),
      ...[...this.accepted].map(
        (path) => `accepted differences in ${path}: ${spec.accept![`difference:${path}`]}`,
      ),
    ];
    const reason =
      trials === 0
        ? this.isStopped
          ? 'the search was stopped before its first trial'
          : 'no operation could be interleaved or interrupted'
        : spec.trial !== undefined && !this.isPlanComplete
          ? 'the bug of this trial may have moved, and the search for it did not finish; search again with momus test --interleave'
          : undefined;
    return escapeVerdict({
      checker: SERIAL_CHECKER,
      ...(reason === undefined ? { valid: true } : { valid: 'unknown', reason }),
      anomalies: [],
      counts,
      notes,
      ...blindSpotVerdictFields(this.blindSpots()),
      details: { compared: [...compared], ignored: [...ignored], isPlanComplete: this.isPlanComplete },
    });
  }

  private left(kind: 'planned' | 'others'): number {
    return [...this.remaining.values()].reduce((sum, counts) => sum + counts[kind], 0);
  }

  private get isPlanComplete(): boolean {
    return this.unbegun.size === 0 && this.left('planned') === 0;
  }

  private describePlan(): string {
    const hasMore = this.remaining.size < this.scenarios || this.left('others') > 0;
    return `completed the plan${hasMore ? '; a higher limit also tries repeated operations and calls without a conflict' : ''}`;
  }

  private blindSpots(): BlindSpot[] {
    const [left, unbegun] = [this.left('planned'), this.unbegun.size];
    const untried = [
      ...(left > 0 ? [counted(left, 'trial')] : []),
      ...(unbegun > 0 ? [`all trials of ${counted(unbegun, 'scenario')}`] : []),
    ];
    const failing = [...this.failing].flatMap(([route, hasFailed]) => (hasFailed ? [route] : []));
    const limit = this.spec.interleave!;
    return [
      untried.length > 0 &&
        blindSpot(
          'untried-interleavings',
          this.isStopped
            ? `the search was stopped before ${untried.join(' and ')} of the plan; raise its budget`
            : `the limit of ${counted(limit, 'trial')} left out ${untried.join(' and ')} of the plan; raise it with --interleave=${4 * limit} or the test option`,
        ),
      failing.length > 0 &&
        blindSpot(
          'unrepeatable-operations',
          `${some(failing)} succeeded in the test, but not when Momus performed it, so it was not tried`,
        ),
      ...(this.survey.skipped ?? []).map((request) =>
        blindSpot('unrepeatable-operations', `Momus cannot send ${request}`),
      ),
      this.unobserved.size > 0 &&
        blindSpot(
          'uncompared-state',
          `no read of the test and no database shows the effect of ${some(this.unobserved)}; add a read to the test`,
        ),
      ...[...this.unread].map((description) =>
        blindSpot('uncompared-state', `only the test's reads show ${description}`),
      ),
      ...[...this.uncompared].map((effect) => blindSpot('uncompared-state', `did not compare ${effect}`)),
      ...this.ofTrials.values(),
    ].filter((spot) => spot !== false);
  }
}

function some(names: Iterable<string>): string {
  const all = [...names];
  return list(all.length > MAX_NAMED ? [...all.slice(0, MAX_NAMED), `${all.length - MAX_NAMED} more`] : all);
}
