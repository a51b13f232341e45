import type { Validity } from '../../../checkers/checker.ts';
import type { EarlyEnd } from '../../../checkers/fail-fast.ts';
import { publicSpec } from '../../core/spec/file/format.ts';
import type { Inevitability } from '../../core/spec/inevitability.ts';
import type { Outcome } from '../../core/spec/outcome.ts';
import { isFunctionTest } from '../../core/spec/test-spec.ts';
import type { DataTrail } from '../../core/world/data-trail.ts';
import type { Nanos } from '../../core/world/nanos.ts';
import type { Seed } from '../../core/world/random.ts';
import { formatModel } from '../../core/world/system-model.ts';
import { type Commands, commandsFor, type Place } from './commands.ts';
import type { Judged } from './judged.ts';
import { testedOf } from './tested.ts';

/**
 * The record of a run. `momus show RUN --json` prints it, and every other report is derived from it. Plain data; times
 * are in ns since the run began. Fields may be added, but existing fields keep their meaning.
 */
export interface RunRecord extends Judged {
  /** In words: `raft with stale-leader-read: workload register, nemesis partition, 5 nodes, seed 6`. */
  readonly tested: string;
  readonly seed: Seed;
  /** Why there is no verdict, if the run was cut short. */
  readonly reason?: string | undefined;
  /** The system model of the test. Absent for a function test. */
  readonly model?: string | undefined;
  /**
   * Assumptions of the system that the nemeses were allowed to break. Empty if the run stayed within its
   * model.
   */
  readonly beyond: readonly string[];
  /** When its failure became inevitable, once `momus why` has found that. */
  readonly why?: Inevitability | undefined;
  /** The trail of the value that it lost, once its report or `momus why` has followed that value. */
  readonly trail?: DataTrail | undefined;
  /** The violation that stopped the run early. */
  readonly endedBy?: (EarlyEnd & { readonly timeLimit: Nanos }) | undefined;
  /** Statistics: operations, ok, fail, info, faults, nanoseconds of simulated time ... */
  readonly counts: Readonly<Record<string, number>>;
  /** The server that each host of a function test ran: `PostgreSQL 15.18`. */
  readonly servers?: Outcome['servers'];
  /** The programs of this machine that the run started, each with its path, and its version or hash. */
  readonly programs?: Outcome['programs'];
  /** A hash of the history. A faithful replay has the same fingerprint. */
  readonly fingerprint?: string | undefined;
  /** Its id in the store, if it was stored. */
  readonly run?: string | undefined;
  /** The run's directory, with `history.jsonl`, `verdict.json` and `spec.yaml`. */
  readonly folder?: string | undefined;
  /** The path of the HTML report, if one was written. */
  readonly report?: string | undefined;
  readonly commands: Commands;
  /** Versions of Momus, Node and the platform. */
  readonly versions?: Place['versions'];
  /** The complete spec of the run, in the form of a spec file. */
  readonly spec: Readonly<Record<string, unknown>>;
}

/** The facts about a run from which its record is built. A run that was cut short has a `reason` instead of verdicts. */
export type Known = Pick<
  Outcome,
  'spec' | 'beyond' | 'endedBy' | 'output' | 'counts' | 'servers' | 'programs'
> & {
  readonly fingerprint?: string | undefined;
  readonly reason?: string | undefined;
  readonly why?: Inevitability | undefined;
};

/** Builds the record of a run from its outcome, its checkers' results, and its place in the store. */
export function recordOf(facts: Known, judged: Judged, place: Place): RunRecord {
  const { spec, beyond, endedBy, counts, fingerprint, reason, servers } = facts;
  const { run, folder, report, versions } = place;
  const valid: Validity = reason === undefined ? judged.valid : 'unknown';
  return {
    valid,
    tested: testedOf(spec),
    ...(reason === undefined ? {} : { reason }),
    findings: judged.findings,
    blindSpots: judged.blindSpots,
    blindSpotNames: judged.blindSpotNames,
    ...(judged.acceptedBlindSpots && { acceptedBlindSpots: judged.acceptedBlindSpots }),
    ...(judged.limits && { limits: judged.limits }),
    ...(judged.guarantees && { guarantees: judged.guarantees }),
    ...(facts.why && { why: facts.why }),
    ...(place.trail && { trail: place.trail }),
    crashes: judged.crashes,
    output: { ...place.output, ...judged.output, ...facts.output },
    commands: commandsFor(spec, valid, place),
    ...(run === undefined ? {} : { run }),
    ...(folder === undefined ? {} : { folder }),
    ...(report === undefined ? {} : { report }),
    injected: judged.injected,
    checks: judged.checks,
    seed: spec.seed,
    ...(isFunctionTest(spec) ? {} : { model: formatModel(spec.model) }),
    beyond,
    ...(endedBy && { endedBy: { ...endedBy, timeLimit: spec.timeLimit } }),
    counts,
    ...(servers && { servers }),
    ...(facts.programs && { programs: facts.programs }),
    ...(fingerprint === undefined ? {} : { fingerprint }),
    ...(versions && { versions }),
    spec: publicSpec(spec),
  };
}
