import type { Campaign } from '../../../core/spec/campaign/campaign.ts';
import type { TestSpec } from '../../../core/spec/test-spec.ts';
import type { LearnedFile } from '../../../store/learned-file.ts';
import type { SeriesFacts } from '../campaign-state.ts';
import type { Gap } from '../general/gaps.ts';
import type { Tally } from '../tally.ts';
import type { EarlierFailures } from './earlier-failures.ts';
import { type Learned, learnedFile, testKeyOf } from './learned.ts';

/** Connects a general campaign with its predecessors and its successor. */
export class Series {
  /** Undefined for the first campaign. */
  readonly earlier: Learned | undefined;
  private readonly file: LearnedFile<Learned>;

  /** Throws a `UsageError` if the file of the series is damaged or from a newer release. */
  constructor(store: string, { series }: Pick<Campaign, 'series'>) {
    this.file = learnedFile(store, series!);
    this.earlier = this.file.read();
  }

  /** Passes on the knowledge of a campaign that has ended. An interrupted campaign does so after it is resumed, so no run counts twice. */
  save(tally: Tally, costs: Learned['costs'], failures: EarlierFailures): void {
    // Another campaign of the series may have ended meanwhile. Its failures and seeds must not get lost.
    const latest = this.file.read();
    const [struck] = tally.coverage.struck.values();
    this.file.write({
      campaigns: (this.earlier?.campaigns ?? 0) + 1,
      nextSeed: Math.max(tally.draws.nextSeed, latest?.nextSeed ?? 1),
      costs,
      runCosts: tally.costs.learned,
      draws: tally.draws.learnedIn(tally.plan!, struck),
      novelty: tally.novelty.learned,
      recentRuns: tally.avoidance.learned,
      failures: failures.learned(latest?.failures ?? []),
    });
  }

  /** Undefined for the first campaign. */
  factsOf(
    { novelty, draws, plan, coverage, specs, findings }: Tally,
    { gone, searches }: EarlierFailures,
  ): SeriesFacts | undefined {
    const { earlier } = this;
    if (earlier === undefined) return undefined;
    const hasRun = (spec: TestSpec) =>
      Object.values(earlier.costs[testKeyOf(spec)] ?? {}).some((cost) => cost > 0);
    const isClosed = ({ name, fault, isSize }: Gap) =>
      fault
        ? draws.surveyedEarlier.has(fault.name)
        : !isSize && specs.values().every((spec) => !name.endsWith(`/${spec.workload}`) || hasRun(spec));
    const rarest = draws.rarestIn(plan!);
    return {
      campaigns: earlier.campaigns + 1,
      runs: novelty.runs,
      growth: novelty.growth,
      rarest: rarest && { fault: rarest.fault.name, runs: rarest.runs },
      passed: gone.filter((id) => !findings.of(id)),
      searches: Object.fromEntries(Object.entries(searches).filter(([id]) => !findings.of(id))),
      closedGaps: coverage
        .gaps()
        .filter(isClosed)
        .map(({ name }) => name),
    };
  }
}
