import type { History } from '../../histories/history.ts';
import type { Anomaly, Verdict } from '../checker.ts';
import { counterexample, withoutGuarantee } from '../glossary/guarantees.ts';
import { Phrase, phrase } from '../history/phrase.ts';
import { type Ambiguity, type Assumptions, listOf } from './member-lists.ts';

/** The search's budget, in events checked. It may always check at least `MIN_CHECKS` histories. */
const MAX_EVENTS = 200_000;
const MIN_CHECKS = 8;

/** The result of the search: a verdict that is not invalid, a counterexample, or `undecided` if the budget ran out. */
export type Resolution = { readonly verdict: Verdict } | { readonly anomaly: Anomaly } | 'undecided';

/**
 * Searches for assumptions about the ambiguous rows of selects under which a history satisfies its model. It branches only on rows that
 * the anomalies of the likeliest assumptions involve. `check` must find no violation without any assumptions.
 */
export function resolveAmbiguities(
  history: History,
  ambiguities: readonly Ambiguity[],
  check: (assumptions: Assumptions) => Verdict,
): Resolution {
  let checksLeft = Math.max(MIN_CHECKS, MAX_EVENTS / (history.length + ambiguities.length));

  function search(assumed: Assumptions): Resolution {
    if ((checksLeft -= 2) < 0) return 'undecided';
    const verdict = check(
      new Map(
        ambiguities.map((ambiguity) => [ambiguity, assumed.get(ambiguity) ?? ambiguity.likelySawChange]),
      ),
    );
    if (verdict.valid !== false) return { verdict };
    const open = ambiguities.filter((ambiguity) => !assumed.has(ambiguity));
    if (assumed.size > 0) {
      const certain = open.length === 0 ? verdict : check(assumed);
      if (certain.valid === false) return { anomaly: certain.anomalies[0]! };
    }
    const { ops, key, keys = [key] } = verdict.anomalies[0]!;
    const involved = open.filter(({ event }) => ops.includes(history.origin(event)));
    const pivot = involved.find(({ member }) => keys.includes(listOf(member.key))) ?? involved[0] ?? open[0]!;
    const cases = new Map<boolean, Anomaly>();
    for (const sawChange of [!pivot.likelySawChange, pivot.likelySawChange]) {
      const result = search(new Map([...assumed, [pivot, sawChange]]));
      if (result === 'undecided' || 'verdict' in result) return result;
      cases.set(sawChange, result.anomaly);
    }
    return { anomaly: eitherWay(history, pivot, cases.get(false)!, cases.get(true)!) };
  }

  return search(new Map());
}

/** Joins the counterexamples of the two explanations for a missing row. */
function eitherWay(history: History, { event, member }: Ambiguity, early: Anomaly, late: Anomaly): Anomaly {
  const wordsOf = ({ parts, message }: Anomaly): Phrase => new Phrase(parts ?? [message]);
  const { key, writes } = member;
  const change = writes[1]!;
  const name = new Phrase([{ event: history.origin(event), text: `T${history.number(event)}` }]);
  const words = phrase`A select in ${name} did not return row ${key}, so ${name} either missed the row's insert or saw its ${change.f}.
    Each case leads to a contradiction. Suppose that ${name} missed the insert of row ${key}. ${wordsOf(withoutGuarantee(early))}
    Now suppose instead that ${name} saw the ${change.f} of row ${key}. ${wordsOf(withoutGuarantee(late))}`;
  return {
    kind: 'phantom',
    ...counterexample('phantom', words),
    ops: [...new Set([history.origin(event), ...early.ops, ...late.ops])].sort((a, b) => a - b),
    keys: [listOf(key)],
  };
}
