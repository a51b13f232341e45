import * as z from 'zod';
import { UsageError } from '../../errors/usage-error.ts';
import { parseNemesis } from '../nemesis-text.ts';
import { type SpecInput, specSchema } from '../schema.ts';
import { ALL_SETTINGS, SETTINGS, type Settings } from '../settings/settings.ts';
import { count, duration, nemeses, parameters, settings, withSchemaIssue } from '../settings/values.ts';
import { endless, readSeeds, type SeedPlan } from './seed-plan.ts';

/** Content of a campaign file. */
export type CampaignInput = z.output<typeof campaignSchema>;

const UNLIMITED = Number.MAX_SAFE_INTEGER;

/** Extends a schema with a string form, which `read` parses. A `UsageError` from `read` becomes a schema issue. */
function textOr<S extends z.ZodType>(read: (text: string) => unknown, schema: S) {
  return z.preprocess((input, context) => {
    if (typeof input !== 'string') return input;
    try {
      return read(input);
    } catch (error) {
      return withSchemaIssue(error, context);
    }
  }, schema);
}

/** Schema of a system: a name such as `raft`, or an object with bugs and parameters. */
const system = textOr(
  (name) => ({ system: name }),
  settings({
    system: z.string(),
    bugs: z.array(z.string()).readonly().optional(),
    /** Tests each bug of the system separately, by default with the workload and nemeses that expose it. */
    eachBug: z.boolean().optional(),
    parameters: parameters.optional(),
  }),
);

/** Schema of a workload: `register:keys=5`, or an object with the workload and its parameters. */
const workload = textOr(
  (text) => {
    const { name, parameters: input } = parseNemesis(text);
    return { workload: name, parameters: input };
  },
  settings({ workload: z.string(), parameters: parameters.optional() }),
);

/** Schema of the seeds: `1..100`, `nightly`, a list of both kinds, `forever`, or `{ from: 1, until: 10m }`. */
const seeds = z
  .preprocess(
    (input, context) => {
      if (input === undefined)
        return withSchemaIssue(new UsageError('specify the seeds, as in 1..100'), context);
      if (input === 'forever') return { from: 1, until: 'forever' };
      if (typeof input !== 'string' && typeof input !== 'number' && !Array.isArray(input)) return input;
      try {
        return { plan: readSeeds(input) };
      } catch (error) {
        return withSchemaIssue(error, context);
      }
    },
    settings({
      plan: z.custom<SeedPlan>().optional(),
      from: z.int('expected a whole number').min(0, 'expected a non-negative integer').default(1),
      until: z
        .union([z.literal('forever'), duration], 'expected a time with its unit, 10m, or forever')
        .optional(),
    }),
  )
  .transform(({ plan, from, until }) => plan ?? endless(from, until === 'forever' ? undefined : until))
  .meta({
    description: '1..100, a list of ranges and strings, forever, or { from: 1, until: 10m }',
    anyOf: [
      { type: ['string', 'number'] },
      { type: 'array', items: { type: ['string', 'number'] }, minItems: 1 },
      {
        type: 'object',
        properties: { from: { type: 'integer', minimum: 0 }, until: { type: 'string' } },
        additionalProperties: false,
      },
    ],
  });

/** Conditions that end a campaign early. */
const stop = z.preprocess(
  (input) => (input === 'first-failure' ? { failures: 1 } : input),
  settings({
    failures: count('failing runs', UNLIMITED).optional(),
    distinct: count('findings', UNLIMITED).optional(),
    cellFailures: count('failing runs of a test', UNLIMITED).optional(),
    runs: count('runs', UNLIMITED).optional(),
    time: duration.optional(),
  }),
);

const model = specSchema.shape.model.unwrap();

/** An `exclude` pattern. A test is excluded if it matches every field that is given. */
const pattern = settings({
  system: z.string().optional(),
  bug: z.string().optional(),
  workload: z.string().optional(),
  nemesis: z.string().optional(),
  model: model.optional(),
}).refine((input) => Object.keys(input).length > 0, 'is empty, so it would exclude everything');

const {
  seed: _seed,
  anomalies: _anomalies,
  ...testFields
} = { ...specSchema.shape, system: z.string('names no system') };

type CampaignWide = {
  [Name in keyof Settings]: Settings[Name] extends { readonly inCampaigns: true } ? Name : never;
}[keyof Settings];

const campaignWideFields = Object.fromEntries(
  ALL_SETTINGS.filter(([, { inCampaigns }]) => inCampaigns).map(([name]) => [
    name,
    specSchema.shape[name as CampaignWide],
  ]),
) as Pick<typeof specSchema.shape, CampaignWide>;

/** Returns the settings that apply to all tests of a campaign file. */
export function sharedSettings(input: CampaignInput): Pick<SpecInput, CampaignWide> {
  return Object.fromEntries(
    Object.keys(campaignWideFields).map((name) => [name, input[name as CampaignWide]]),
  );
}

/**
 * The shared settings that apply to the function tests under `systems`. `timeLimit` does not: it is the duration of a spec test, but
 * a function test fails when it reaches its own limit.
 */
export function functionTestSettings(input: CampaignInput): Pick<SpecInput, CampaignWide> {
  const applies = (name: CampaignWide) => SETTINGS[name].inFunctions === true && name !== 'timeLimit';
  return Object.fromEntries(
    Object.entries(sharedSettings(input)).filter(([name]) => applies(name as CampaignWide)),
  );
}

/** Schema of a campaign file. */
export const campaignSchema = settings({
  name: z
    .string()
    .regex(/^[\w.-]+$/, 'expected letters, digits, dots and dashes')
    .optional(),
  systems: z.array(system).readonly().default([]),
  workloads: z
    .union([z.literal('all'), z.array(workload).readonly()], 'expected a list of workloads, or all')
    .optional(),
  nemeses: z.array(nemeses).readonly().optional(),
  models: z.array(model).readonly().optional(),
  seeds,
  ...campaignWideFields,
  /** Whether a guided search steers the runs in virtual time. Default: only for swarm tests with endless seeds. */
  explore: z.boolean().optional(),
  include: z.array(settings(testFields)).readonly().default([]),
  exclude: z.array(pattern).readonly().default([]),
  stop: stop.default({}),
  expect: z.enum(['valid', 'bugs-found'], 'expected valid or bugs-found').default('valid'),
});
