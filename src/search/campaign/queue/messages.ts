import { isDeepStrictEqual } from 'node:util';
import * as z from 'zod';
import { newerVersionError, versionOf } from '../../../../histories/stored-version.ts';
import { UNMEASURED_REASONS } from '../../../core/code-coverage/report.ts';
import { UsageError } from '../../../core/errors/usage-error.ts';
import { plainSpec } from '../../../core/spec/file/format.ts';
import { specSchema } from '../../../core/spec/schema.ts';
import { withoutSecrets, withSecretParameters } from '../../../core/spec/secret-parameters.ts';
import { NOT_STORED } from '../../../core/spec/secrets.ts';
import type { TestSpec } from '../../../core/spec/test-spec.ts';
import type { Seed } from '../../../core/world/random.ts';
import type { RunSummary } from '../../../findings/run-summary.ts';
import { MAX_BEHAVIOURS, MAX_ERRORS } from '../../../run/judging/behaviours.ts';
import { CPU_PHASES } from '../../../run/perform/cpu/cpu-profile.ts';
import type { StoppedRun } from '../../../run/pool/run-task.ts';
import type { Chunk, RunReport, WholeRun } from '../../executor/chunk.ts';

// Any Redis client can write to the queue, so both ends validate messages against a schema and ignore other fields.
// Messages have placeholders instead of secrets, as stored runs do.

/** A chunk as it is sent to a worker, with its spec in spec-file format. */
export type SentChunk = Omit<ReceivedChunk, 'spec'> & { readonly spec: unknown };

export interface ReceivedChunk extends Chunk {
  /** Identifies the campaign process that has sent it. */
  readonly sender?: string | undefined;
  /** The `codeOf` the chunk's test on the campaign's machine. */
  readonly code?: string | undefined;
  /** The IDs of the workers that must leave this chunk to others. */
  readonly excluded?: readonly string[] | undefined;
}

/** A worker's response to a chunk. Histories are transferred separately; see `whole-runs.ts`. */
export type ChunkAnswer =
  | {
      readonly reports: readonly ReportLine[];
      /** The runs that had begun when their campaign reached its time limit. */
      readonly stopped?: readonly Omit<StoppedRun, 'state' | 'run'>[] | undefined;
      readonly worker: string;
    }
  /** The worker rejected the chunk. The reason is shown to the campaign's user. */
  | { readonly refused: string; readonly worker: string };

export type ReportLine = Omit<RunReport, 'whole' | 'further'> & { readonly hasWhole: boolean };

/** Size limits that no legitimate message reaches. */
const MAX_SEEDS = 1_000;
const MAX_TEXT_LENGTH = 10_000;

const text = z.string().max(MAX_TEXT_LENGTH);
const seed = z.union([z.number(), text]);
const amount = z.number().min(0);
const validity = z.union([z.boolean(), z.literal('unknown')]);

/** The schema of a spec with its defaults written out. */
const wholeSpec = specSchema.required({
  system: true,
  bugs: true,
  systemParameters: true,
  workload: true,
  workloadParameters: true,
  nemeses: true,
  nodes: true,
  concurrency: true,
  rate: true,
  timeLimit: true,
  recovery: true,
  settle: true,
  timeout: true,
  seed: true,
  model: true,
  beyondModel: true,
  failFast: true,
  world: true,
});

/** A function test's spec omits the settings that its code determines. */
const functionSpec = specSchema.required({
  system: true,
  workload: true,
  seed: true,
  timeLimit: true,
  world: true,
});

const seenFailure = z.object({
  key: text,
  commands: z.array(text).readonly(),
  isPartial: z.boolean().optional(),
});

const chunkSchema = z.object({
  testId: text,
  spec: wholeSpec.or(functionSpec),
  seeds: z.array(seed).min(1).max(MAX_SEEDS).readonly(),
  untilInvalid: z.boolean(),
  skipsSnapshots: z.boolean().optional(),
  skipsConfirmation: z.boolean().optional(),
  measuresCoverage: z.boolean().optional(),
  native: z
    .object({
      parameters: wholeSpec.shape.systemParameters,
      keepsConfig: z.literal(true).optional(),
      seen: z.array(seenFailure).readonly(),
    })
    .optional(),
  crashLimit: z.int().min(1).optional(),
  maxTime: amount.optional(),
  costLimit: z.object({ total: amount, perSecond: amount }).optional(),
  trial: z.int().min(1).optional(),
  sender: text.optional(),
  code: text.optional(),
  excluded: z.array(text).readonly().optional(),
});

const codeSchema = z.object({
  loaded: z.array(
    z.object({
      key: text,
      name: text,
      path: text,
      isLibrary: z.literal(true).optional(),
      table: z.base64().optional(),
    }),
  ),
  unmeasured: z.array(z.object({ name: text, reason: z.enum(UNMEASURED_REASONS) })),
  hits: z.array(z.object({ key: text, seed: text, counters: z.array(z.int().min(0)) })),
});

const lineSchema = z.object({
  testId: text,
  seed,
  trial: z.int().min(1).optional(),
  valid: z.union([validity, z.literal('crashed')]),
  fingerprint: text.optional(),
  operations: amount,
  faults: amount,
  events: amount,
  nanos: amount,
  failover: amount.optional(),
  kinds: z.array(text).readonly().optional(),
  doubts: z.array(text).readonly().optional(),
  gaps: z.record(text, z.boolean()).optional(),
  reached: z.record(text, z.boolean()).optional(),
  names: z.record(text, text).optional(),
  accepted: z
    .array(z.object({ name: text, text, reason: text }))
    .readonly()
    .optional(),
  limits: z.array(text).readonly().optional(),
  excused: z.array(text).readonly().optional(),
  guarantees: z.record(text, z.boolean()).optional(),
  struck: z.record(text, amount).optional(),
  commands: z.record(text, z.boolean()).optional(),
  trials: amount.optional(),
  lacksFinalReads: z.literal(true).optional(),
  isUnconfirmed: z.literal(true).optional(),
  /** Marks a further finding of the preceding search. */
  origin: z.literal('extra').optional(),
  isHang: z.literal(true).optional(),
  mistake: z.literal(true).optional(),
  isShortened: z.literal(true).optional(),
  isFromSnapshot: z.literal(true).optional(),
  native: z
    .object({
      counts: z.object({
        runs: amount,
        requests: amount,
        checks: amount,
        repeats: amount,
        cpuTime: amount,
        shrinkTime: amount,
      }),
      unavailable: text.optional(),
      failure: seenFailure.optional(),
      notReproduced: text.optional(),
    })
    .optional(),
  seen: z.object({ features: z.base64(), times: z.base64() }).optional(),
});

const siteVisitSchema = z.object({
  site: z.object({
    name: text,
    id: text,
    call: text,
    target: text.optional(),
    callers: z.array(text).readonly().optional(),
    origin: z.object({ line: text, isDependency: z.boolean() }).optional(),
  }),
  trials: z.array(z.int().min(0)).readonly(),
});

const answerSchema = z.union([
  z.object({ refused: text, worker: text }),
  z.object({
    reports: z.array(
      z.object({
        line: lineSchema,
        took: amount,
        cpu: z
          .object({
            runs: amount,
            phases: z.record(z.enum(CPU_PHASES), amount),
            calls: z.record(text, amount),
          })
          .optional(),
        sites: z.array(siteVisitSchema).readonly().optional(),
        behaviours: z.array(z.int()).max(MAX_BEHAVIOURS).readonly().optional(),
        errors: z
          .array(z.object({ hash: z.int(), source: z.enum(['server', 'client']), text }))
          .max(MAX_ERRORS)
          .readonly()
          .optional(),
        timeLimit: amount.optional(),
        logs: z.record(z.string(), z.string()).optional(),
        code: codeSchema.optional(),
        hasWhole: z.boolean(),
      }),
    ),
    stopped: z
      .array(
        z.object({
          seed,
          stall: z.object({ cpuTime: amount, error: z.string() }).optional(),
          logs: z.record(z.string(), z.string()).optional(),
        }),
      )
      .optional(),
    worker: text,
  }),
]);

/** Validates the parts of a failing run that the campaign reads later. Other checker data passes through. */
const wholeSchema = z.object({
  history: z.string(),
  logs: z.record(z.string(), z.string()).optional(),
  outcome: z.looseObject({
    spec: z.unknown(),
    valid: validity,
    verdicts: z.array(
      z.looseObject({
        checker: z.string(),
        valid: validity,
        anomalies: z.array(
          z.looseObject({ kind: z.string(), message: z.string(), ops: z.array(z.int().min(0)) }),
        ),
      }),
    ),
    fingerprint: z.string(),
    counts: z.record(z.string(), z.number()),
  }),
});

/** Converts a chunk for sending. */
export function sentChunk(chunk: ReceivedChunk): SentChunk {
  const { spec, ...fields } = mapParameters(chunk, withoutSecrets);
  return { ...fields, spec: plainSpec(spec), ...versionOf('message') };
}

/** Converts a failing run for sending. Only its spec still has secrets. */
export function sentWhole({ outcome, ...fields }: WholeRun): WholeRun {
  return { outcome: { ...outcome, spec: withoutSecrets(outcome.spec) }, ...fields };
}

/** Applies a function to a chunk's spec, and to the parameters of its native runs. */
function mapParameters(chunk: ReceivedChunk, map: (spec: TestSpec) => TestSpec): ReceivedChunk {
  const { spec, native } = chunk;
  const parameters = native && map({ ...spec, systemParameters: native.parameters }).systemParameters;
  return { ...chunk, spec: map(spec), ...(parameters && { native: { ...native, parameters } }) };
}

/** Parses a queue job as a chunk, with the secrets of this process's environment. Throws a `UsageError` if it is invalid or from a newer release. */
export function readChunk(data: unknown): ReceivedChunk {
  const tooNew = newerVersionError('message', data);
  if (tooNew !== undefined) throw new UsageError(`invalid job: ${tooNew}`);
  const parsed = chunkSchema.safeParse(data);
  if (!parsed.success) throw new UsageError(`invalid job: ${firstIssue(parsed.error)}`);
  // Only the spec's shape is checked here. The thread that runs the spec resolves its names.
  return mapParameters(
    { ...parsed.data, spec: parsed.data.spec as unknown as TestSpec },
    withSecretParameters,
  );
}

/** Parses a worker's response. Throws a `UsageError` if it is invalid or does not match `chunk`. */
export function readAnswer(data: unknown, chunk: Chunk): ChunkAnswer {
  const tooNew = newerVersionError('message', data);
  if (tooNew !== undefined) throw invalidResponse(tooNew);
  const parsed = answerSchema.safeParse(data);
  if (!parsed.success) throw invalidResponse(firstIssue(parsed.error));
  const answer = parsed.data;
  if ('refused' in answer) return answer;
  const pendingSeeds = new Set<Seed>(chunk.seeds);
  for (const [i, { line }] of answer.reports.entries()) {
    const wasRequested =
      line.testId === chunk.testId &&
      line.trial === chunk.trial &&
      (line.origin ? answer.reports[i - 1]?.line.seed === line.seed : pendingSeeds.delete(line.seed));
    if (!wasRequested) throw invalidResponse(`a run that was not requested, seed ${line.seed}`);
  }
  for (const { seed } of answer.stopped ?? [])
    if (!pendingSeeds.delete(seed)) throw invalidResponse(`a run that was not requested, seed ${seed}`);
  if (answer.reports.length === 0 && answer.stopped === undefined) throw invalidResponse('no runs');
  return answer;
}

/** Parses a failing run that a worker stored in Redis. Throws a `UsageError` unless it has the chunk's spec and the line's seed. */
export function readWhole(data: unknown, line: RunSummary, chunk: Chunk): WholeRun {
  const parsed = wholeSchema.safeParse(data);
  if (!parsed.success) throw invalidResponse(firstIssue(parsed.error));
  // Use the raw data, because the schema reorders keys and stored files must be byte-identical to those of a local run.
  const { outcome, history, logs } = data as WholeRun;
  const requestedSpec = JSON.parse(JSON.stringify({ ...withoutSecrets(chunk.spec), seed: line.seed }));
  // Ignore the fields that a run changes: it records what it found on its machine, and drops `schedule` if it traced nothing.
  const machineFields = { traced: undefined, schedule: undefined, images: undefined, variables: undefined };
  // The finding of a native run or a search has its own settings, and a run that was cut short has a lower time limit or `failFast`.
  const identityOf = (spec: TestSpec) =>
    (chunk.native ?? chunk.crashLimit ?? chunk.spec.interleave) === undefined
      ? { ...spec, ...machineFields, timeLimit: undefined, failFast: undefined }
      : [spec.system, spec.workload, spec.world, spec.systemParameters?.version];
  if (!isDeepStrictEqual(identityOf(outcome.spec ?? {}), identityOf(requestedSpec)))
    throw invalidResponse('a run of another test');
  return { outcome: { ...outcome, spec: withSecretsOf(chunk.spec, outcome.spec) }, history, logs };
}

/** Gives the spec of a worker's run the secrets of the spec that was requested. */
function withSecretsOf(requested: TestSpec, spec: TestSpec): TestSpec {
  if (spec.variables === undefined) return spec;
  const variables = Object.entries(spec.variables).map(([name, value]) => [
    name,
    value === NOT_STORED ? (requested.variables?.[name] ?? value) : value,
  ]);
  return withSecretParameters({ ...spec, variables: Object.fromEntries(variables) });
}

function firstIssue(error: z.ZodError): string {
  const [issue] = error.issues;
  return issue === undefined ? error.message : `${issue.path.map(String).join('.')}: ${issue.message}`;
}

function invalidResponse(detail: string): UsageError {
  return new UsageError(
    `--queue: invalid response from a worker (${detail}); is another program writing to this Redis? Run the same command to resume`,
  );
}
