import type { History } from '../../histories/history.ts';
import type { SessionGuarantee } from '../causal/guarantee-violations.ts';
import type { Budget, Checker, Verdict } from '../checker.ts';
import { Findings } from '../findings.ts';
import { requireKnownOptions } from '../known-options.ts';
import { PeriodicChecker } from '../online.ts';
import { analyse } from './analysis.ts';
import { readsProveCommits } from './anomalies.ts';
import type { Chains } from './graph/chains.ts';
import type { Steps } from './graph/steps.ts';
import { READ, readTransactions, type Vocabulary } from './input/micro-operations.ts';
import { listReadsFrom } from './input/reads-from.ts';
import { WriteIndex } from './input/write-index.ts';
import { listDependencies } from './lists/dependencies.ts';
import { withLostAppends } from './lists/lost-appends.ts';
import { checkListReads } from './lists/reads.ts';
import { listReasons } from './lists/reasons.ts';
import { knownListOrder, listVersions } from './lists/versions.ts';
import type { ConsistencyModel } from './models.ts';
import { listGuarantee } from './weak/list-guarantees.ts';
import { listViews } from './weak/list-views.ts';

/** Options of `listAppend`. */
export interface ListAppendOptions {
  /** The consistency model to check. Default `strict-serializable`. */
  readonly model?: ConsistencyModel | undefined;
}

/**
 * Checks transactions that append unique elements to lists and read whole lists (Kingsbury and Alvaro, Elle, VLDB
 * 2020). The longest read of a list gives the order of its versions.
 */
export function listAppend(options: ListAppendOptions = {}): Checker {
  requireKnownOptions('listAppend', options, { model: 0 });
  const model = options.model ?? 'strict-serializable';
  return {
    name: 'list-append',
    about: `transactions that append to lists and read them, against ${model}`,
    looksAt: ['txn'],
    check: (history, { budget }) => checkLists(history, model, budget),
    online() {
      return new PeriodicChecker(this, 'history');
    },
  };
}

/** The check of `listAppend`, also for histories that another checker has translated to lists. */
export function checkLists(
  history: History,
  model: ConsistencyModel,
  budget: Budget,
  vocabulary?: Vocabulary,
): Verdict {
  const txns = { ...readTransactions(history, 'list-append', {}, vocabulary !== undefined), vocabulary };
  const writes = new WriteIndex(txns);
  const versions = listVersions(txns, writes, readsProveCommits(model));
  const findings = new Findings(history);
  checkListReads(txns, writes, versions, findings);
  const sawSomething = txns.opKind.some((kind, o) => kind === READ && txns.opValue[o]! > 0);
  const readsFrom = listReadsFrom(txns, writes, versions);
  const resolved = {
    checker: 'list-append',
    txns,
    readsFrom,
    graph: listDependencies(txns, writes, versions, findings),
    complete: !versions.ordered.includes(0),
    isKnown: knownListOrder(txns, versions),
    reasons: listReasons(txns, writes, versions),
    guarantee: (guarantee: SessionGuarantee, sessions: Chains, steps: Steps) =>
      listGuarantee(guarantee, txns, writes, sessions, steps),
    views: (steps: Steps) => listViews(txns, readsFrom, writes, steps),
    findings,
    vacuous: sawSomething || txns.size === 0 ? [] : ['no read saw an element'],
  };
  return withLostAppends(analyse(resolved, model, budget), txns);
}
