// The boundary for secrets. A test runs and is judged on its real data. Everything that passes through this module is redacted,
// so the store, the reports and the terminal need no redaction of their own.

import { dirname, isAbsolute, resolve } from 'node:path';
import { inspect } from 'node:util';
import { fingerprint } from '../../../histories/fingerprint.ts';
import type { ThrownInside } from '../../core/function-test/run/failure.ts';
import type { TestResult } from '../../core/function-test/run/task.ts';
import { projectRootOf } from '../../core/runtime/project-root.ts';
import { temporaryDirectory } from '../../core/runtime/temporary-directory.ts';
import { envFilesUnder, recordedEnvFiles, secretsInFile } from '../../core/secrets/env-files.ts';
import { isSecret } from '../../core/secrets/is-secret.ts';
import { isDistinctive } from '../../core/secrets/patterns.ts';
import { Redactor, type Secrets, withSecrets } from '../../core/secrets/redactor.ts';
import type { Outcome } from '../../core/spec/outcome.ts';
import { secretParameters } from '../../core/spec/secret-parameters.ts';
import { NOT_STORED } from '../../core/spec/secrets.ts';
import { isFunctionTest, type TestSpec } from '../../core/spec/test-spec.ts';
import { joiningOutput } from '../../core/world/joined-output.ts';
import { isSimulated } from '../../core/world/world.ts';
import type { WorkerListeners } from '../../worlds/hosts/worker-process/run-in-worker.ts';
import { modulesOf } from '../user-files/user-module.ts';
import { moveLogs, redactLogs } from './redact-logs.ts';

/** The depth to which the values of a failed assertion and the causes of an error are searched for secrets. */
const MAX_DEPTH = 10;

/** The result of a function test or of a system test. */
type Performed = Pick<TestResult, 'history' | 'thrown' | 'variables' | 'redaction'>;

/**
 * Performs a run, and redacts its events, its result, its error and the logs in `folder`. `perform` gets the spec with its secrets
 * restored. A system test without secrets is left as it is.
 */
export async function performRedacted<
  Listeners extends WorkerListeners & { readonly folder?: string | null | undefined },
  Result extends Performed,
>(
  spec: TestSpec,
  listeners: Listeners,
  perform: (spec: TestSpec, listeners: Listeners) => Promise<Result>,
): Promise<Result> {
  const { onEvent, onHappening, folder } = listeners;
  const known = secretsOf(spec);
  let reported: Secrets = {};
  let isNeeded = isFunctionTest(spec) || !isEmpty(known);
  const live = new Redactor(known);
  // A trace has more headers than the history, so its numbers would contradict the history's.
  const trace = onHappening && new Redactor(known, { numbersCredentials: false });
  const onSecrets = (secrets: Secrets): void => {
    reported = withSecrets(reported, Object.entries(secrets));
    isNeeded ||= !isEmpty(secrets);
    live.add(secrets);
    trace?.add(secrets);
  };
  // A line is redacted as a whole, since a program may print a secret in pieces.
  const joined =
    trace && joiningOutput((happening) => onHappening(isNeeded ? trace.redact(happening) : happening));
  const redacting: WorkerListeners = {
    onSecrets,
    onEvent: onEvent && ((event) => onEvent(isNeeded ? live.redact(event) : event)),
    onHappening: joined?.onHappening,
  };
  // Servers write their logs themselves. If Momus is killed before it has redacted them, they must not be in the store.
  const mayHaveSecrets = isNeeded || modulesOf(spec).length > 0;
  const temporary = mayHaveSecrets && folder ? temporaryDirectory('momus-logs-') : undefined;
  const unredacted = temporary?.path ?? folder;
  try {
    const restored = isNeeded ? live.restore(spec) : spec;
    const result = await perform(restored, { ...listeners, ...redacting, folder: unredacted });
    const used = result.variables === undefined ? known : secretsOf(spec, result.variables);
    const redactor = new Redactor(used);
    redactor.add(reported);
    onSecrets(used);
    return isNeeded ? redactResult(result, redactor) : result;
  } catch (error) {
    throw isNeeded ? redactError(error, live) : error;
  } finally {
    joined?.flush();
    if (isNeeded && unredacted) redactLogs(unredacted, live, withSecrets(known, Object.entries(reported)));
    if (folder && temporary) moveLogs(temporary, folder);
  }
}

/** Returns a redactor for the secrets of a spec, or undefined if it has none. */
export function redactorFor(spec: TestSpec): Redactor | undefined {
  const secrets = secretsOf(spec);
  return isEmpty(secrets) ? undefined : new Redactor(secrets);
}

function isEmpty(secrets: Secrets): boolean {
  return Object.keys(secrets).length === 0;
}

/** The secrets that a run of this spec may have seen. `used` are the variables that it has read. */
export function secretsOf(spec: TestSpec, used: TestSpec['variables'] = {}): Secrets {
  const { system, world, variables = {} } = spec;
  // In real time the user's code sees the whole shell, and its reads are not observed.
  const seesShell = !isSimulated(world) && (isFunctionTest(spec) || modulesOf(spec).length > 0);
  if (!seesShell && Object.keys({ ...variables, ...used }).length === 0) return {};
  const given = Object.entries(variables).filter(([, value]) => value !== NOT_STORED);
  const secrets: Record<string, string> = {};
  for (const [name, value] of [...Object.entries(process.env), ...given]) {
    if (typeof value !== 'string') continue;
    const isVisible = seesShell && isSecret(name, value) && isDistinctive(value) && !isAbsolute(value);
    const isGiven = variables[name] === value && isSecret(name, value);
    if (isVisible || isGiven || variables[name] === NOT_STORED || used[name] === NOT_STORED)
      secrets[name] = value;
  }
  const files = seesShell
    ? envFilesUnder(projectRootOf(dirname(resolve(system))))
    : recordedEnvFiles({ ...variables, ...used }, system);
  return withSecrets({ ...secrets, ...secretParameters(spec) }, files.flatMap(secretsInFile));
}

export function redactResult<Result extends Performed>(original: Result, redactor: Redactor): Result {
  const history = redactor.redactHistory(original.history);
  const redactJudged = (outcome: Outcome): Outcome => ({
    ...redactOutcome(outcome, redactor),
    ...(history !== original.history && { redactedFingerprint: fingerprint(history) }),
  });
  return {
    ...redactFields(original, redactor),
    history,
    ...(original.thrown && { thrown: redactThrown(original.thrown, redactor) }),
    redaction: { original: original as Performed as TestResult, redactOutcome: redactJudged },
  };
}

export function redactOutcome(outcome: Outcome, redactor: Redactor): Outcome {
  const { trial, crash, script } = outcome.spec;
  const positions = { ...(trial && { trial }), ...(crash && { crash }), ...(script && { script }) };
  return {
    ...redactFields(outcome, redactor),
    spec: { ...outcome.spec, ...redactor.redactReversibly(positions) },
  };
}

/** The values that an assertion compared may be cyclic or have any class, so a value with a secret becomes text. */
function redactThrown({ actual, expected, ...texts }: ThrownInside, redactor: Redactor): ThrownInside {
  const redactValue = (value: unknown): unknown => {
    if (typeof value !== 'object') return redactor.redact(value);
    const text = inspect(value, { depth: MAX_DEPTH, maxArrayLength: null, maxStringLength: null });
    const redacted = redactor.redact(text);
    return redacted === text ? value : redacted;
  };
  return { ...redactor.redact(texts), actual: redactValue(actual), expected: redactValue(expected) };
}

/** Redacts an error in place, so that it keeps its class. */
export function redactError(error: unknown, redactor: Redactor, depth = MAX_DEPTH): unknown {
  if (!(error instanceof Error) || depth === 0) return error;
  redactError(error.cause, redactor, depth - 1);
  for (const [field, value] of Object.entries({ message: error.message, stack: error.stack }))
    Reflect.set(error, field, redactor.redact(value));
  return error;
}

/** Fields that are redacted separately, or that identify the inputs of a run. */
const SKIPPED = [
  'history',
  'spec',
  'thrown',
  'fingerprint',
  'variables',
  'images',
  'traced',
  'programs',
  'files',
  'platform',
];

/** Fields from which the specs of later runs are built. */
const REVERSIBLE = ['faults', 'crash', 'sites', 'moments'];

function redactFields<T extends Performed | Outcome>(record: T, redactor: Redactor): T {
  const redacted = Object.entries(record)
    .filter(([field]) => !SKIPPED.includes(field))
    .map(([field, value]) =>
      REVERSIBLE.includes(field)
        ? redactor.redactReversibly({ [field]: value })
        : redactor.redact({ [field]: value }),
    );
  return Object.assign({ ...record }, ...redacted);
}
