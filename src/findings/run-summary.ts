import type { Validity } from '../../checkers/checker.ts';
import type { CommandUse } from '../../checkers/compared-requests/compared-requests.ts';
import type { RunBlindSpots } from '../core/spec/blind-spots.ts';
import type { RunParts } from '../core/spec/campaign/campaign.ts';
import type { Seed } from '../core/world/random.ts';
import type { RunCoverage } from '../run/judging/run-coverage.ts';
import type { FaultCounts } from '../run/perform/fault-counts.ts';
import type { Cause } from './cause.ts';
import type { NativeSummary } from './native-summary.ts';

/** A run as a line of the campaign's index. */
export interface RunSummary extends RunBlindSpots {
  /** The test's ID. Together with the trial number (or else the seed), it identifies the run. */
  readonly testId: string;
  readonly seed: Seed;
  readonly trial?: number | undefined;
  readonly valid: Validity | 'crashed';
  /** Absent if the run crashed. */
  readonly fingerprint?: string | undefined;
  readonly operations: number;
  readonly faults: number;
  /** The faults and changes by kind, for a run of servers. */
  readonly struck?: FaultCounts | undefined;
  /** The number of simulator events, which indicates the cost of a replay. */
  readonly events: number;
  /** Set if the run used a snapshot, and was not repeated from time zero. */
  readonly isFromSnapshot?: true | undefined;
  /** The run's duration in virtual time. */
  readonly nanos: number;
  /** The failover time, if the run has measured it. */
  readonly failover?: number | undefined;
  /** For the workload `compare`: which commands of the server have succeeded. */
  readonly commands?: CommandUse | undefined;
  /** Set for a batch of native runs. If one has failed, the other fields describe its repetition in virtual time. */
  readonly native?: NativeSummary | undefined;
  /** The anomaly kinds, the reasons for an unknown verdict, or the error of a crash. Absent if the run is valid. */
  readonly kinds?: readonly string[] | undefined;
  /** The symptoms of an invalid run, by which it is grouped into findings. The campaign adds them; a worker does not. */
  readonly causes?: readonly Cause[] | undefined;
  /** A general campaign adds the run's draw, the ms that it took on its thread, and whether it failed without showing anything new. */
  readonly parts?: RunParts | undefined;
  readonly took?: number | undefined;
  readonly isRepeat?: true | undefined;
  /** In a general campaign, the hashes of the behaviours that this run was the first to show. */
  readonly newBehaviours?: readonly number[] | undefined;
  /** Its behaviours that few earlier runs have shown. */
  readonly rareBehaviours?: readonly number[] | undefined;
  /** Whether its new behaviours include a site, or a crash at a site. */
  readonly hasNewSites?: boolean | undefined;
  /** Set if the run ended its workload early, to stay within `Chunk.maxTime`. */
  readonly isShortened?: true | undefined;
  /** Set if a failure ended the run before its final reads. */
  readonly lacksFinalReads?: true | undefined;
  /**
   * Set if the run does not count as a run of the campaign. It is an `extra` run of a reduction or a search, a `probe` of the failover
   * time, or a run that looks for a failure of an earlier campaign of the `series`.
   */
  readonly origin?: 'extra' | 'probe' | 'series' | undefined;
  /** The number of trials, if the run stands for a search. */
  readonly trials?: number | undefined;
  /** Set if a search was stopped before it had confirmed this finding. */
  readonly isUnconfirmed?: true | undefined;
  /** Set if the run crashed because it computed without progress. */
  readonly isHang?: true | undefined;
  /** Set if the run crashed because of a user error. */
  readonly mistake?: true | undefined;
  /** The run's ID in the store, if it was stored. */
  readonly run?: string | undefined;
  /** The rare coverage features of a trial, from which later trials can branch. */
  readonly seen?: RunCoverage | undefined;
}

/** Whether `a` is cheaper to replay than `b`. Ties are broken by name, so that the result does not depend on completion order. */
export function isSmaller(a: RunSummary, b: RunSummary): boolean {
  if (a.isUnconfirmed !== b.isUnconfirmed) return !a.isUnconfirmed;
  if (a.events !== b.events) return a.events < b.events;
  return `${a.testId} ${a.seed} ${a.trial}` < `${b.testId} ${b.seed} ${b.trial}`;
}

/** Whether a failing run adds to the number of a finding's runs. */
export function isCounted({ origin }: RunSummary): boolean {
  return origin !== 'probe' && origin !== 'series';
}
