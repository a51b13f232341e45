import type { SessionGuarantee } from '../causal/guarantee-violations.ts';
import type { Checker, Verdict } from '../checker.ts';
import { Findings } from '../findings.ts';
import { formatValue } from '../history/describe.ts';
import { requireKnownOptions } from '../known-options.ts';
import { PeriodicChecker } from '../online.ts';
import { analyse } from './analysis.ts';
import { readsProveCommits } from './anomalies.ts';
import type { Chains } from './graph/chains.ts';
import type { Steps } from './graph/steps.ts';
import type { InitialValues } from './input/initial-values.ts';
import { READ, readTransactions } from './input/micro-operations.ts';
import { NIL } from './input/value-ids.ts';
import { WriteIndex } from './input/write-index.ts';
import type { ConsistencyModel } from './models.ts';
import { registerDependencies } from './registers/dependencies.ts';
import { registerLostUpdates, registerReads } from './registers/reads.ts';
import { registerReasons } from './registers/reasons.ts';
import { keyReadAsSet } from './registers/set-reads.ts';
import { type KeyAssumptions, registerOrder } from './registers/versions.ts';
import { registerGuarantee, registerWriteOrder } from './weak/register-guarantees.ts';
import { registerViews } from './weak/register-views.ts';

/** Options of `rwRegister`. */
export interface RwRegisterOptions extends KeyAssumptions, InitialValues {
  /** The consistency model to check. Default `strict-serializable`. */
  readonly model?: ConsistencyModel | undefined;
}

/**
 * Checks transactions that read and write registers. Each value may be written to a key only once, so each read
 * identifies the write that it saw. The order of a key's versions is unknown, and is inferred from what each model
 * forbids.
 */
export function rwRegister(options: RwRegisterOptions = {}): Checker {
  requireKnownOptions('rwRegister', options, {
    linearizableKeys: 0,
    sequentialKeys: 0,
    initial: 0,
    initialKeys: 0,
    model: 0,
  });
  const model = options.model ?? 'strict-serializable';
  return {
    name: 'rw-register',
    about: `transactions that read and write registers, against ${model}`,
    looksAt: ['txn'],
    check(history, { budget }) {
      const txns = readTransactions(history, 'rw-register', options);
      const writes = new WriteIndex(txns);
      const findings = new Findings(history);
      const readsFrom = registerReads(txns, writes, findings, readsProveCommits(model));
      const set = findings.counts()['garbage-read'] ? keyReadAsSet(txns) : undefined;
      if (set !== undefined) return setsVerdict(set);
      registerLostUpdates(txns, readsFrom, findings);
      const order = registerOrder(txns, readsFrom, options, findings);
      const graph = registerDependencies(txns, readsFrom, order);
      const sawSomething = txns.opKind.some((kind, o) => kind === READ && txns.opValue[o] !== NIL);
      const resolved = {
        checker: 'rw-register',
        txns,
        readsFrom,
        graph,
        complete: false,
        isKnown: order.isKnown,
        reasons: registerReasons(txns),
        guarantee: (guarantee: SessionGuarantee, sessions: Chains) =>
          registerGuarantee(guarantee, txns, readsFrom, writes, sessions),
        writeOrder: (guarantee: SessionGuarantee, sessions: Chains) =>
          registerWriteOrder(guarantee, txns, readsFrom, writes, sessions, budget.bytes),
        views: (steps: Steps) => registerViews(txns, readsFrom, graph, steps),
        findings,
        vacuous: sawSomething || txns.size === 0 ? [] : ['no read saw a written value'],
      };
      return analyse(resolved, model, budget);
    },
    online() {
      return new PeriodicChecker(this, 'history');
    },
  };
}

function setsVerdict(key: unknown): Verdict {
  const reason = `the writes of key ${formatValue(key)} are single values, but all its reads return collections, so it is a set and no register; rw-register cannot check transactions on sets`;
  return {
    checker: 'rw-register',
    valid: 'unknown',
    anomalies: [],
    counts: {},
    vacuous: [],
    reason,
    code: 'sets',
  };
}
