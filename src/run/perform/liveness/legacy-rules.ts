import { isAnswer, MAX_OUTAGE } from '../../../../checkers/any-run/final-state.ts';
import { LegacyOutageExcuses } from '../../../../checkers/any-run/legacy-outage-excuses.ts';
import { OutageExcuses } from '../../../../checkers/any-run/outage-excuses.ts';
import { isUnmetCondition } from '../../../../checkers/any-run/progress.ts';
import { isReadOnly } from '../../../../checkers/any-run/reads.ts';
import type { Op } from '../../../../histories/op.ts';
import type { Invocation } from '../../../core/world/client.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import type { Semantics } from '../../../core/world/semantics.ts';
import { isSimulated } from '../../../core/world/world.ts';
import { MemberWatch } from './member-watch.ts';
import { OperationKinds } from './operation-kinds.ts';
import type { Prober } from './probes.ts';
import { MAX_PAUSE, RecoveryBound, type Wait } from './recovery-bound.ts';
import { EXHAUSTED, RecoveryCheck } from './recovery-check.ts';
import { type Silence, StuckWatch } from './stuck-watch.ts';

/** The classes that decide whether a system is stuck. */
export interface LivenessRules {
  readonly OutageExcuses: typeof OutageExcuses;
  readonly OperationKinds: typeof OperationKinds;
  readonly RecoveryBound: typeof RecoveryBound;
  readonly StuckWatch: typeof StuckWatch;
  readonly RecoveryCheck: typeof RecoveryCheck;
  readonly MemberWatch?: typeof MemberWatch;
}

/** Selects the current rules, or those of release 0.7.0 (`Semantics.untestedExcuses`). */
export function rulesFor({ untestedExcuses }: Semantics): LivenessRules {
  if (!untestedExcuses)
    return { OutageExcuses, OperationKinds, RecoveryBound, StuckWatch, RecoveryCheck, MemberWatch };
  return {
    OutageExcuses: LegacyOutageExcuses,
    OperationKinds: KindsByName,
    RecoveryBound: FixedBound,
    StuckWatch: UndisturbedWatch,
    RecoveryCheck: CheckWithoutKeys,
  };
}

const REPEATABLE =
  /^(read|write|cas|delete|add|txn|transfer|enqueue|send|generate|echo|acquire|grant|put|broadcast)$/;

class KindsByName extends OperationKinds {
  override kindOf(op: Invocation): string | undefined {
    const needsEarlierOperation = this.functions.includes('acquire')
      ? op.f === 'write'
      : this.functions.includes('poll') && op.f === 'txn';
    if (!REPEATABLE.test(op.f) || needsEarlierOperation) return undefined;
    if (op.f !== 'txn') return op.f;
    return isReadOnly(op) ? 'read-only transaction' : 'writing transaction';
  }

  override isServed(f: string, { type, error }: Pick<Op, 'type' | 'error'>): boolean {
    return f === 'txn' ? type === 'ok' : isAnswer(type, error) || isUnmetCondition(type, error);
  }

  override needsSession(): boolean {
    return false;
  }

  override isReadOnly(kind: string): boolean {
    return kind.startsWith('read');
  }

  override mayConflict(kind: string): boolean {
    return kind === 'transfer' || kind.endsWith('transaction');
  }
}

class FixedBound extends RecoveryBound {
  override limitFor(wait: Wait): Nanos {
    if (wait === 'operations') return super.limitFor(wait);
    return Math.max(MAX_OUTAGE, wait === 'reads' ? 0 : 2 * this.state.world.health!.startsWithin);
  }

  override pauseIn(_outage: unknown, backoff: Nanos): Nanos {
    return Math.min(MAX_PAUSE, backoff);
  }

  protected override get countsLines(): boolean {
    return this.state.phase === 'healed';
  }

  protected override awaitsRestart(): boolean {
    return false;
  }
}

class UndisturbedWatch extends StuckWatch {
  protected override isUnexplained(silence: Silence): boolean {
    return this.isUndisturbed(silence);
  }
}

class CheckWithoutKeys extends RecoveryCheck {
  protected override async check(prober: Prober): Promise<void> {
    const { baseline } = this.state;
    await this.awaitRecovery(prober, async (failures) => {
      const shortfall = await this.probeNodes(prober, failures, (node) =>
        baseline.served.flatMap(([kind, { working }]) => (working.has(node) ? [] : kind)),
      );
      if (shortfall === undefined) this.doubts.isChecked = true;
      if (!shortfall?.kinds.some((kind) => prober.exhausted.has(kind))) return shortfall;
      this.skip(EXHAUSTED);
      return undefined;
    });
  }

  protected override get isDown(): boolean {
    const { world, excuses, test } = this.state;
    const hasFailedReads =
      this.outage !== undefined &&
      (!this.hasServedSinceHealing || world.now() - this.outage.began.time >= MAX_OUTAGE);
    return hasFailedReads && excuses.gone.size === 0 && (isSimulated(world.kind) || !test.spec.fewSuccesses);
  }

  protected override get excusesExits(): boolean {
    return true;
  }

  protected override capacityErrors(): string[] {
    return [];
  }

  protected override isCertain(): boolean {
    return true;
  }
}
