import type { History } from '../histories/history.ts';
import { undecided } from './compose.ts';
import { withoutRequests } from './history/without-requests.ts';
import type { ModelName } from './linearizable/models/named.ts';
import { linearizableFrom } from './suited/initial.ts';
import { unrelatedKinds } from './suited/reads.ts';
import { type Suited, suitedFrom } from './suited/rule.ts';
import { describesAccounts, RULES } from './suited/rules.ts';
import { only, type Vocabulary, vocabularyOf } from './suited/vocabulary.ts';

export { type Suited, vocabularyOf };

/** Picks suitable checkers based on the operation names in a history. Returns undefined if it does not recognize them. */
export function suitedTo(whole: History): Suited | undefined {
  const history = withoutRequests(whole);
  const vocabulary = vocabularyOf(history);
  const rule = RULES.find(({ when }) => when(vocabulary, history));
  if (rule !== undefined) return unknownIfUnrelated(rule.judges(history), history);
  const model = suitedModel(vocabulary);
  return model && suitedFrom(inWords(model), (initial) => linearizableFrom(model, initial))(history);
}

/** Names of the checkers that compare the values read with the values written. */
const VALUE_CHECKERS = ['linearizable', 'set-full', 'total-queue'];

/** Makes the checkers return `unknown` if the values read and the values written have different types. */
function unknownIfUnrelated(suited: Suited, history: History): Suited {
  const unrelated =
    suited.checkers.some(({ name }) => VALUE_CHECKERS.includes(name)) && unrelatedKinds(history);
  if (!unrelated) return suited;
  const { written, read } = unrelated;
  const reason = `${written} were written and ${read} read, so it can't be said which write a read saw; record what was read as it was written`;
  const checkers = suited.checkers.map((checker) => ({
    ...checker,
    check: () => undecided(checker, reason),
  }));
  return { ...suited, checkers };
}

/** Infers the linearizability model from the functions in a history. */
export function suitedModel(vocabulary: Vocabulary): ModelName | undefined {
  const fits = (...names: string[]) => only(...names)(vocabulary);
  if (describesAccounts(vocabulary)) return 'bank';
  if (fits('read', 'write', 'cas', 'delete')) return 'register';
  if (fits('get', 'put', 'append')) return 'key-value';
  if (fits('enqueue', 'dequeue')) return 'queue';
  if (fits('push', 'pop')) return 'stack';
  if (fits('acquire', 'release')) return 'mutex';
  if (fits('txn') && [...vocabulary.micros].every((f) => /^(r|w|read|write)$/.test(f)))
    return 'multi-register';
  if (fits('add', 'read') && typeof vocabulary.answers.get('read') === 'number') return 'counter';
  return fits('add', 'remove', 'contains', 'read') ? 'set' : undefined;
}

/** Describes a model's kind of object, such as `a register`. */
export function inWords(model: ModelName): string {
  return model === 'key-value' ? 'a key-value store' : `a ${model}`;
}
