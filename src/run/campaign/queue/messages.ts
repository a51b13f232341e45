import { isDeepStrictEqual } from 'node:util';
import * as z from 'zod';
import { versionOf, whyTooNew } from '../../../../histories/stored-version.ts';
import { UsageError } from '../../../core/errors/usage-error.ts';
import { plainSpec } from '../../../core/spec/file/format.ts';
import { specSchema } from '../../../core/spec/schema.ts';
import type { TestSpec } from '../../../core/spec/test-spec.ts';
import type { Seed } from '../../../core/world/random.ts';
import { withStoredSemantics } from '../../../core/world/semantics.ts';
import type { Chunk, RunLine, RunReport, WholeRun } from '../chunk.ts';

// Anybody who can write to the server can send anything, so both ends read messages by a schema and use nothing else of them.

/** A chunk on its way to a worker: its spec as a spec file has it. */
export type SentChunk = Omit<Chunk, 'spec'> & { readonly spec: unknown };

/** The answer to a chunk, as it comes through the queue; whole runs take another way, see `whole-runs.ts`. */
export type ChunkAnswer =
  | { readonly reports: readonly ReportLine[] }
  /** The reason why the worker does not perform this chunk, for the campaign's user. */
  | { readonly refused: string };

export type ReportLine = Omit<RunReport, 'whole'> & { readonly hasWhole: boolean };

/** Bounds that no message of a campaign reaches. */
const MAX_SEEDS = 1_000;
const LONGEST_TEXT = 10_000;

const text = z.string().max(LONGEST_TEXT);
const seed = z.union([z.number(), text]);
const amount = z.number().min(0);
const validity = z.union([z.boolean(), z.literal('unknown')]);

/** The schema of a spec with its defaults written out. */
const wholeSpec = specSchema.required({
  ...{ system: true, bugs: true, systemParameters: true, workload: true, workloadParameters: true },
  ...{ nemeses: true, nodes: true, concurrency: true, rate: true, timeLimit: true, recovery: true },
  ...{ settle: true, timeout: true, seed: true, model: true, beyondModel: true, failFast: true, world: true },
});

/** The spec of a function test leaves out the settings that its code decides. */
const functionSpec = specSchema.required({
  system: true,
  workload: true,
  seed: true,
  timeLimit: true,
  world: true,
});

const chunkSchema = z.object({
  cell: text,
  spec: wholeSpec.or(functionSpec),
  seeds: z.array(seed).min(1).max(MAX_SEEDS).readonly(),
  untilInvalid: z.boolean(),
  skipsSnapshots: z.boolean().optional(),
  trial: z.int().min(1).optional(),
});

const lineSchema = z.object({
  cell: text,
  seed,
  trial: z.int().min(1).optional(),
  valid: z.union([validity, z.literal('crashed')]),
  fingerprint: text.optional(),
  operations: amount,
  faults: amount,
  events: amount,
  nanos: amount,
  kinds: z.array(text).readonly().optional(),
  doubts: z.array(text).readonly().optional(),
  reached: z.record(text, z.boolean()).optional(),
  names: z.record(text, text).optional(),
  accepted: z
    .array(z.object({ name: text, text, reason: text }))
    .readonly()
    .optional(),
  limits: z.array(text).readonly().optional(),
  seen: z.object({ features: z.base64(), times: z.base64() }).optional(),
});

const answerSchema = z.union([
  z.object({ refused: text }),
  z.object({
    reports: z
      .array(
        z.object({
          line: lineSchema,
          took: amount,
          sites: z.record(text, z.array(z.int().min(0)).readonly()).optional(),
          hasWhole: z.boolean(),
        }),
      )
      .min(1),
  }),
]);

/** The parts of a whole run that are read again later. Other data of checkers passes through. */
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

/** A chunk as it travels. */
export function sentChunk(chunk: Chunk): SentChunk {
  return { ...chunk, spec: plainSpec(chunk.spec), ...versionOf('message') };
}

/** The chunk in a job of the queue. Throws a `UsageError` for what no campaign of this build sends. */
export function readChunk(data: unknown): Chunk {
  const tooNew = whyTooNew('message', data);
  if (tooNew !== undefined) throw new UsageError(`invalid job: ${tooNew}`);
  const parsed = chunkSchema.safeParse(data);
  if (!parsed.success) throw new UsageError(`invalid job: ${firstIssue(parsed.error)}`);
  // The schema has the shape of a spec; the thread that runs it resolves it again, and so finds what its names stand for.
  return { ...parsed.data, spec: withStoredSemantics(parsed.data.spec) as unknown as TestSpec };
}

/** The answer of a worker. Throws a `UsageError` for anything that no worker answers to this chunk. */
export function readAnswer(data: unknown, chunk: Chunk): ChunkAnswer {
  const tooNew = whyTooNew('message', data);
  if (tooNew !== undefined) throw foreign(tooNew);
  const parsed = answerSchema.safeParse(data);
  if (!parsed.success) throw foreign(firstIssue(parsed.error));
  const answer = parsed.data;
  if ('refused' in answer) return answer;
  const wanted = new Set<Seed>(chunk.seeds);
  for (const { line } of answer.reports) {
    const isPart = line.cell === chunk.cell && line.trial === chunk.trial && wanted.delete(line.seed);
    if (!isPart) throw foreign(`a run that was not asked for, seed ${line.seed}`);
  }
  return answer;
}

/** A whole run that was left at the server. Throws a `UsageError` unless it is one of this chunk, and the one of this line. */
export function readWhole(data: unknown, line: RunLine, chunk: Chunk): WholeRun {
  const parsed = wholeSchema.safeParse(data);
  if (!parsed.success) throw foreign(firstIssue(parsed.error));
  // As it came, not as the schema gives it: keys keep their order, so that files are the same byte for byte.
  const { outcome, history, logs } = data as WholeRun;
  const asked = JSON.parse(JSON.stringify({ ...chunk.spec, seed: line.seed }));
  // A run adds to its spec what it found on its machine, and drops the schedule if it traced nothing.
  const found = { traced: undefined, schedule: undefined, images: undefined, variables: undefined };
  if (!isDeepStrictEqual({ ...outcome.spec, ...found }, { ...asked, ...found }))
    throw foreign('a run of another test');
  return { outcome, history, logs };
}

function firstIssue(error: z.ZodError): string {
  const [issue] = error.issues;
  return issue === undefined ? error.message : `${issue.path.map(String).join('.')}: ${issue.message}`;
}

function foreign(what: string): UsageError {
  return new UsageError(
    `--queue: invalid response from a worker (${what}); does somebody else write to this Redis? Run the same command to resume`,
  );
}
