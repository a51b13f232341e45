// The boundary for secrets. A function test runs and is judged on its real data. Everything that passes through this module is redacted,
// so the store, the reports and the terminal need no redaction of their own.

import { dirname, isAbsolute, resolve } from 'node:path';
import { inspect } from 'node:util';
import { fingerprint } from '../../../histories/fingerprint.ts';
import type { ThrownInside } from '../../core/function-test/run/failure.ts';
import type { TestResult } from '../../core/function-test/run/task.ts';
import { projectRootOf } from '../../core/runtime/project-root.ts';
import { envFilesUnder, recordedEnvFiles, secretsInFile } from '../../core/secrets/env-files.ts';
import { isDistinctive } from '../../core/secrets/patterns.ts';
import { Redactor, type Secrets, withSecrets } from '../../core/secrets/redactor.ts';
import type { Outcome } from '../../core/spec/outcome.ts';
import { isSecret, NOT_STORED } from '../../core/spec/secrets.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import { isSimulated } from '../../core/world/world.ts';
import type { WorkerListeners } from '../../worlds/hosts/worker-process/run-in-worker.ts';

/** The depth to which the values of a failed assertion are searched for secrets. */
const MAX_DEPTH = 10;

/** Performs a run of a function test, and redacts its events, its result and its error. `perform` gets the spec with its secrets restored. */
export async function performRedacted<Listeners extends WorkerListeners>(
  spec: TestSpec,
  listeners: Listeners,
  perform: (spec: TestSpec, listeners: Listeners) => Promise<TestResult>,
): Promise<TestResult> {
  const { onEvent, onHappening } = listeners;
  let reported: Secrets = {};
  const live = new Redactor(secretsOf(spec));
  // A trace has more headers than the history, so its numbers would contradict the history's.
  const trace = onHappening && new Redactor(secretsOf(spec), { numbersCredentials: false });
  const redacting: WorkerListeners = {
    onSecrets(secrets) {
      reported = withSecrets(reported, Object.entries(secrets));
      live.add(secrets);
      trace?.add(secrets);
    },
    onEvent: onEvent && ((event) => onEvent(live.redact(event))),
    onHappening: trace && ((happening) => onHappening(trace.redact(happening))),
  };
  try {
    const result = await perform(live.restore(spec), { ...listeners, ...redacting });
    const redactor = new Redactor(secretsOf(spec, result.variables));
    redactor.add(reported);
    return redactResult(result, redactor);
  } catch (error) {
    throw redactError(error, live);
  }
}

/** The secrets that a run of this spec may have seen. `used` are the variables that it has read. */
export function secretsOf(
  { system, world, variables = {} }: TestSpec,
  used: TestSpec['variables'] = {},
): Secrets {
  const given = Object.entries(variables).filter(([, value]) => value !== NOT_STORED);
  const secrets: Record<string, string> = {};
  for (const [name, value] of [...Object.entries(process.env), ...given]) {
    if (typeof value !== 'string') continue;
    // In real time a test sees the whole shell, and its reads are not observed.
    const isVisible =
      !isSimulated(world) && isSecret(name, value) && isDistinctive(value) && !isAbsolute(value);
    if (isVisible || variables[name] === NOT_STORED || used[name] === NOT_STORED) secrets[name] = value;
  }
  const files = isSimulated(world)
    ? recordedEnvFiles({ ...variables, ...used }, system)
    : envFilesUnder(projectRootOf(dirname(resolve(system))));
  return withSecrets(secrets, files.flatMap(secretsInFile));
}

export function redactResult(original: TestResult, redactor: Redactor): TestResult {
  const history = redactor.redactHistory(original.history);
  const redactJudged = (outcome: Outcome): Outcome => ({
    ...redactOutcome(outcome, redactor),
    ...(history !== original.history && { redactedFingerprint: fingerprint(history) }),
  });
  return {
    ...redactFields(original, redactor),
    history,
    ...(original.thrown && { thrown: redactThrown(original.thrown, redactor) }),
    redaction: { original, redactOutcome: redactJudged },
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
export function redactError(error: unknown, redactor: Redactor): unknown {
  if (!(error instanceof Error)) return error;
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

function redactFields<T extends TestResult | Outcome>(record: T, redactor: Redactor): T {
  const redacted = Object.entries(record)
    .filter(([field]) => !SKIPPED.includes(field))
    .map(([field, value]) =>
      REVERSIBLE.includes(field)
        ? redactor.redactReversibly({ [field]: value })
        : redactor.redact({ [field]: value }),
    );
  return Object.assign({ ...record }, ...redacted);
}
