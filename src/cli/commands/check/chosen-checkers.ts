import { crashes } from '../../../../checkers/any-run/crashes.ts';
import { serverErrorsIfAny } from '../../../../checkers/any-run/server-errors.ts';
import { successes } from '../../../../checkers/any-run/successes.ts';
import { CATALOGUE } from '../../../../checkers/catalogue.ts';
import type { Checker } from '../../../../checkers/checker.ts';
import { list } from '../../../../checkers/history/describe.ts';
import { MODEL_NAMES, type ModelName } from '../../../../checkers/linearizable/models/named.ts';
import { sequential } from '../../../../checkers/sequential/sequential.ts';
import { sqlTransactions } from '../../../../checkers/sql/sql.ts';
import { SQL_MICROS } from '../../../../checkers/sql/steps.ts';
import { linearizableFrom, supportsInitial, WITH_INITIAL } from '../../../../checkers/suited/initial.ts';
import {
  objectCheckerOf,
  TRANSACTION_MODEL_NAMES,
  transactionModelsOf,
} from '../../../../checkers/suited/transaction-models.ts';
import { only } from '../../../../checkers/suited/vocabulary.ts';
import { inWords, suitedModel, suitedTo, vocabularyOf } from '../../../../checkers/suited.ts';
import type { InitialValues } from '../../../../checkers/transactions/input/initial-values.ts';
import { listAppend } from '../../../../checkers/transactions/list-append.ts';
import { type ConsistencyModel, MODEL_ALIASES } from '../../../../checkers/transactions/models.ts';
import { rwRegister } from '../../../../checkers/transactions/rw-register.ts';
import { serializable } from '../../../../checkers/transactions/serializable.ts';
import type { History } from '../../../../histories/history.ts';
import { INVOKE, NEMESIS, OK } from '../../../../histories/op.ts';
import { printable } from '../../../../histories/text/printable.ts';
import { UsageError } from '../../../core/errors/usage-error.ts';
import { inQuotes } from '../../../core/text/in-quotes.ts';
import { own } from '../../../core/world/own.ts';
import { choose } from '../../flags/choose.ts';
import type { CheckFlags } from '../../flags/flags.ts';

/** The checkers for a history. If they were inferred, `takenFor` describes the detected kind of object, such as a register. */
export interface Chosen {
  readonly checkers: readonly Checker[];
  readonly takenFor?: string;
}

/** Selects the checkers once the history has been read. */
export type CheckerChooser = (history: History, file: string) => Chosen;

const LINEARIZABLE = 'linearizable';
const SEQUENTIAL = 'sequential';

/** The transaction checkers that take a consistency model. */
const TRANSACTION_CHECKERS: Readonly<
  Record<string, (options: InitialValues & { readonly model?: ConsistencyModel }) => Checker>
> = { 'list-append': listAppend, 'rw-register': rwRegister, sql: sqlTransactions };

/** Parses the flags that select checkers. Throws a `UsageError` for invalid values and conflicting flags. */
export function checkerChooser({ checker, model, initial, initialKeys }: CheckFlags): CheckerChooser {
  const initialValues: InitialValues = {
    ...(initial === undefined ? {} : { initial: readJson('--initial', initial) }),
    ...(initialKeys === undefined ? {} : { initialKeys: readKeys(initialKeys) }),
  };
  if (checker === undefined) {
    if (model !== undefined) return chooserForModel(model, initialValues);
    const hasInitial = Object.keys(initialValues).length > 0;
    return (history, file) => inferCheckers(history, file, hasInitial ? initialValues : undefined);
  }
  if (
    model === undefined &&
    TRANSACTION_MODEL_NAMES.includes(checker) &&
    !own(CATALOGUE, checker.toLowerCase())
  )
    return chooserForModel(checker, initialValues);
  const name = choose(checker.toLowerCase(), Object.keys(CATALOGUE), '--checker');
  if (model === undefined) return chooserForChecker(name, initialValues);
  const requested = checkerForModel(name, model, initialValues);
  return () => ({ checkers: [requested] });
}

/** For `--model` alone. The history decides between the checkers of SQL, of other transactions, and of single operations. */
function chooserForModel(model: string, initialValues: InitialValues): CheckerChooser {
  const requested = checkerForModel(undefined, model, initialValues);
  if (isObjectModel(model)) return () => ({ checkers: [requested] });
  const counterpart = objectCheckerOf(consistencyModel(model));
  return (history, file) => {
    const { functions, micros } = vocabularyOf(history);
    if (counterpart !== undefined && functions.size > 0 && !functions.has('txn'))
      return chooserForChecker(counterpart, initialValues)(history, file);
    const isSql = SQL_MICROS.some((f) => micros.has(f));
    return { checkers: [isSql ? checkerForModel('sql', model, initialValues) : requested] };
  };
}

/** For `--checker` alone. If the checker needs a model for this history, the history selects it. */
function chooserForChecker(name: string, initialValues: InitialValues): CheckerChooser {
  const hasInitial = name !== LINEARIZABLE && Object.keys(initialValues).length > 0;
  const requested = hasInitial ? own(WITH_INITIAL, name)?.(initialValues) : CATALOGUE[name]!.create();
  if (requested === undefined) throw unsupportedInitialValues(`--checker ${name}`, initialValues);
  const models = transactionModelsOf(name);
  if (models.length === 0) return () => ({ checkers: [requested] });
  return (history, file) => {
    const vocabulary = vocabularyOf(history);
    const object = suitedModel(vocabulary);
    if (only('txn')(vocabulary) && (name !== LINEARIZABLE || object === undefined))
      return {
        checkers: models.flatMap((model) => chooserForModel(model, initialValues)(history, file).checkers),
        takenFor: `transactions, with --model ${list(models)}`,
      };
    if (name === LINEARIZABLE) return inferLinearizable(history, file, initialValues);
    const needsModel = object === 'counter' || !only(...(requested.looksAt ?? []))(vocabulary);
    return name === SEQUENTIAL && object !== undefined && needsModel
      ? { checkers: [sequentialWith(object, initialValues)], takenFor: inWords(object) }
      : { checkers: [requested] };
  };
}

/** Creates the error for initial values that a checker would ignore. */
function unsupportedInitialValues(subject: string, { initial, initialKeys }: InitialValues): UsageError {
  if (initialKeys !== undefined)
    return new UsageError(
      `--initial-keys: ${subject} does not take these values; --initial gives one value for all registers or counters`,
    );
  return new UsageError(
    `--initial: ${subject} cannot start with ${printable(JSON.stringify(initial))}; give any value for a register, a number for a counter or a semaphore, an array for a set or a list, and the balances for a bank`,
  );
}

function linearizableWith(model: ModelName, initialValues: InitialValues): Checker {
  const checker = linearizableFrom(model, initialValues);
  if (checker === undefined) throw unsupportedInitialValues(inWords(model), initialValues);
  return checker;
}

function sequentialWith(model: ModelName, initialValues: InitialValues): Checker {
  if (!supportsInitial(model, initialValues)) throw unsupportedInitialValues(inWords(model), initialValues);
  return sequential({ ...initialValues, model });
}

/** Creates the checker for `--model`: linearizability for a data type (`queue`), or a transaction checker (`snapshot-isolation`). */
function checkerForModel(checker: string | undefined, model: string, initialValues: InitialValues): Checker {
  const transactions = checker === undefined ? undefined : TRANSACTION_CHECKERS[checker];
  if (transactions !== undefined) {
    const create = Object.keys(initialValues).length > 0 ? own(WITH_INITIAL, checker!) : transactions;
    const created = create?.({
      ...initialValues,
      model: consistencyModel(choose(model, TRANSACTION_MODEL_NAMES, '--model')),
    });
    if (created === undefined) throw unsupportedInitialValues(`--checker ${checker}`, initialValues);
    return created;
  }
  if (checker === SEQUENTIAL) return sequentialWith(choose(model, MODEL_NAMES, '--model'), initialValues);
  if (checker !== undefined && checker !== LINEARIZABLE)
    throw new UsageError(
      `--checker ${checker} takes no --model; only these checkers do: ${list([LINEARIZABLE, SEQUENTIAL, ...Object.keys(TRANSACTION_CHECKERS)])}`,
    );
  if (isObjectModel(model)) return linearizableWith(model, initialValues);
  const modelNames = checker === LINEARIZABLE ? MODEL_NAMES : [...MODEL_NAMES, ...TRANSACTION_MODEL_NAMES];
  return serializable({ ...initialValues, model: consistencyModel(choose(model, modelNames, '--model')) });
}

function isObjectModel(model: string | undefined): model is ModelName {
  return MODEL_NAMES.some((name) => name === model);
}

function consistencyModel(name: string): ConsistencyModel {
  return MODEL_ALIASES[name] ?? (name as ConsistencyModel);
}

/** Creates the linearizability checker for the object type that the history's functions suggest. */
function inferLinearizable(history: History, file: string, initialValues: InitialValues): Chosen {
  const model = suitedModel(vocabularyOf(history));
  if (model === undefined)
    throw new UsageError(`${file}: specify the object type with --model; ${describeFunctions(history)}`);
  return { checkers: [linearizableWith(model, initialValues)], takenFor: inWords(model) };
}

/** Infers the checkers from the history's functions. Throws a `UsageError` if that is not possible. */
function inferCheckers(history: History, file: string, initial?: InitialValues): Chosen {
  const suited = suitedTo(history);
  if (suited !== undefined) {
    const checkers = initial === undefined ? suited.checkers : suited.from?.(initial);
    if (checkers === undefined)
      throw unsupportedInitialValues(`the detected type of ${file} (${suited.what})`, initial!);
    return { checkers: [...checkers, crashes(), ...serverErrorsIfAny(history)], takenFor: suited.what };
  }
  if (vocabularyOf(history).functions.size === 0)
    throw new UsageError(`${file}: this history has no client operations`);
  throw new UsageError(
    `${file}: cannot infer a checker; specify --checker or --model; ${describeFunctions(history)}`,
  );
}

/** Returns a checker that answers `unknown` if the other checkers examine operations, and none of those has succeeded. */
export function successesIfNone(checkers: readonly Checker[], { type, process }: History): Checker[] {
  const hasSuccess = type.some((code, i) => code === OK && process[i] !== NEMESIS);
  return hasSuccess || checkers.every(({ covers }) => covers?.length === 0) ? [] : [successes()];
}

/** Checkers that work on a history without invocations. */
const WORKS_WITHOUT_INVOCATIONS = ['crashes', 'list-append', 'rw-register', 'serializable'];

/** Throws a `UsageError` if the history has no invocations and a checker would therefore see no operations. */
export function requireInvocations(
  checkers: readonly Checker[],
  { type, process }: History,
  file: string,
): void {
  const needsInvocations = checkers.find(({ name }) => !WORKS_WITHOUT_INVOCATIONS.includes(name));
  if (needsInvocations === undefined || !type.some((code, i) => code === OK && process[i] !== NEMESIS))
    return;
  if (type.some((code, i) => code === INVOKE && process[i] !== NEMESIS)) return;
  throw new UsageError(
    `${file}: contains only completions, but ${needsInvocations.name} also needs invocations; only transactions can be checked without them`,
  );
}

/** Throws a `UsageError` if a checker would see the history's reads but recognize none of its writes. */
export function requireRecognizedWrites(checkers: readonly Checker[], history: History, file: string): void {
  const called = [...vocabularyOf(history).functions];
  for (const { name, looksAt = [], covers } of checkers) {
    if (covers?.includes('*')) continue;
    const recognized = called.filter((f) => looksAt.includes(f) || covers?.includes(f));
    if (looksAt.length < 2 || recognized.length === called.length || recognized.join() !== 'read') continue;
    const writeFunctions = looksAt.filter((f) => f !== 'read').join(', ');
    throw new UsageError(
      `${file}: ${name} compares reads with ${writeFunctions}, but the history has no such operation; ${describeFunctions(history)}`,
    );
  }
}

function describeFunctions(history: History): string {
  return `its functions are ${printable([...vocabularyOf(history).functions].join(', '))}`;
}

function readJson(flag: string, text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (cause) {
    throw new UsageError(
      `${flag}: ${inQuotes(text)} is not valid JSON; examples of valid values are 0, null and '"text"'`,
      {
        cause,
      },
    );
  }
}

function readKeys(text: string): Readonly<Record<string, unknown>> {
  const keys = readJson('--initial-keys', text);
  if (typeof keys === 'object' && keys !== null && !Array.isArray(keys))
    return keys as Record<string, unknown>;
  throw new UsageError(
    `--initial-keys: ${inQuotes(text)} is not a JSON object; give each key a value, as in {"x":0,"1":4}`,
  );
}
