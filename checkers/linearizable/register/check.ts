import type { History } from '../../../histories/history.ts';
import type { Anomaly } from '../../checker.ts';
import { NEVER } from '../intervals.ts';
import { ChainBuilder, type Chains } from './chains.ts';
import { CAS, type RegisterOperations, WRITE } from './encode.ts';
import { firstStuck, placeFailedCas } from './failed-cas.ts';
import { lostWrite, type Returned } from './lost.ts';
import { proveRegister, type RegisterViolation, returnedValue } from './proof.ts';
import { type Attempt, repairsToValid } from './repair.ts';
import { Zones } from './zones.ts';

/** Maximum number of passes. Each pass looks for a violation that is earlier than the previous pass's violation. */
const MAX_ROUNDS = 20;

/**
 * Checks registers whose values are written once, in linear time plus one sort. Reuses its tables between
 * registers.
 */
export class ChainChecker {
  private readonly builder: ChainBuilder;
  private readonly zones: Zones;

  /** `values` is the number of distinct values, and `operations` the size of the largest register. */
  constructor(values: number, operations: number) {
    this.builder = new ChainBuilder(values, operations);
    this.zones = new Zones(operations);
  }

  /** Checks one register. `ambiguous` means that a search must decide. */
  decide(ops: RegisterOperations): 'valid' | 'invalid' | 'ambiguous' {
    return this.examine(ops, (violations) => (violations.length === 0 ? 'valid' : 'invalid'));
  }

  /**
   * Checks one register, and explains a violation using the shortest invalid prefix found. `values` maps
   * value ids to values.
   */
  check(
    history: History,
    ops: RegisterOperations,
    values: readonly unknown[],
  ): 'valid' | 'ambiguous' | Anomaly {
    let result: 'valid' | Anomaly = 'valid';
    let returned: Returned | undefined;
    let prefix = ops;
    for (let round = 0; round < MAX_ROUNDS; round++) {
      const found = this.examine(prefix, (violations, chains) => {
        if (violations.length === 0) return undefined;
        const violation = earliest(prefix, chains, violations);
        const end = Math.max(...involvedOps(chains, violation).map((op) => endOf(prefix, op)));
        const evidence = { history, ops: prefix, whole: ops, chains, values };
        return {
          end,
          proof: proveRegister(evidence, violation),
          returned: returnedValue(evidence, violation),
        };
      });
      if (found === 'ambiguous' && round === 0) return 'ambiguous';
      if (found === 'ambiguous' || found === undefined) break;
      ({ proof: result, returned } = found);
      prefix = truncate(prefix, found.end, round === 0 ? copyOf(ops) : prefix);
    }
    return (returned === undefined ? undefined : lostWrite(history, ops, values, returned)) ?? result;
  }

  /** Whether an ambiguous register can be shown to be linearizable without a search. False proves nothing. */
  repairs(ops: RegisterOperations): boolean {
    return repairsToValid(ops, (candidate) => this.attempt(candidate));
  }

  private attempt(ops: RegisterOperations): Attempt {
    const chains = this.builder.build(ops);
    if (chains === undefined) return 'invalid';
    const isOrdered = this.builder.violations.length === 0 && this.zones.check(ops, chains).length === 0;
    const stuck = isOrdered ? firstStuck(ops, chains, this.zones) : undefined;
    this.builder.forget(ops);
    if (!isOrdered) return 'invalid';
    return stuck === undefined ? 'valid' : { stuck };
  }

  private examine<T>(
    ops: RegisterOperations,
    conclude: (violations: readonly RegisterViolation[], chains: Chains) => T,
  ): T | 'ambiguous' {
    const chains = this.builder.build(ops);
    if (chains === undefined) return 'ambiguous';
    const violations = this.violations(ops, chains);
    const result = violations === 'unsure' ? 'ambiguous' : conclude(violations, chains);
    this.builder.forget(ops);
    return result;
  }

  private violations(ops: RegisterOperations, chains: Chains): 'unsure' | readonly RegisterViolation[] {
    if (this.builder.violations.length > 0) return this.builder.violations;
    const contradictions = this.zones.check(ops, chains);
    if (contradictions.length > 0) return contradictions;
    const failed = placeFailedCas(ops, chains, this.zones);
    return failed === 'unsure' ? failed : failed === undefined ? [] : [failed];
  }
}

/** Returns the violation whose operations finish first. */
function earliest(
  ops: RegisterOperations,
  chains: Chains,
  violations: readonly RegisterViolation[],
): RegisterViolation {
  const ends = violations.map((violation) =>
    Math.max(...involvedOps(chains, violation).map((op) => endOf(ops, op))),
  );
  return violations[ends.indexOf(ends.reduce((a, b) => Math.min(a, b)))]!;
}

/** An operation's last event: its completion, or its invocation if it is pending. */
function endOf({ call, ret }: RegisterOperations, op: number): number {
  return op < 0 ? -1 : ret[op] === NEVER ? call[op]! : ret[op]!;
}

/** The operations that make up a violation. -1 denotes the initial value. */
function involvedOps({ writer }: Chains, violation: RegisterViolation): number[] {
  switch (violation.kind) {
    case 'thin-air':
    case 'future':
      return [violation.reader];
    case 'double-cas':
      return [violation.first, violation.second];
    case 'cycle':
      return violation.clusters.map((c) => writer[c]!);
    case 'chain-order':
      return [violation.early, violation.late];
    case 'overlap':
      return [violation.a.first, violation.a.last, violation.b.first, violation.b.last];
    case 'covered':
      return [...violation.failed, violation.before, violation.after];
  }
}

/**
 * Truncates the operations before event `cut`, so that operations still open become pending. Overwrites the
 * columns of `into`, which may be `ops`.
 */
function truncate(ops: RegisterOperations, cut: number, into: RegisterOperations): RegisterOperations {
  const { kind, value, next, call, ret } = into;
  let rows = 0;
  for (let i = 0; i < ops.kind.length && ops.call[i]! < cut; i++) {
    const open = ops.ret[i]! >= cut;
    if (open && ops.kind[i] !== WRITE && ops.kind[i] !== CAS) continue;
    kind[rows] = ops.kind[i]!;
    value[rows] = ops.value[i]!;
    next[rows] = ops.next[i]!;
    call[rows] = ops.call[i]!;
    ret[rows] = open ? NEVER : ops.ret[i]!;
    rows++;
  }
  return {
    key: ops.key,
    kind: kind.subarray(0, rows),
    value: value.subarray(0, rows),
    next: next.subarray(0, rows),
    call: call.subarray(0, rows),
    ret: ret.subarray(0, rows),
  };
}

function copyOf({ key, kind, value, next, call, ret }: RegisterOperations): RegisterOperations {
  return {
    key,
    kind: kind.slice(),
    value: value.slice(),
    next: next.slice(),
    call: call.slice(),
    ret: ret.slice(),
  };
}
