import * as z from 'zod';
import { FAULT_KINDS } from '../../faults/kinds.ts';
import { withTimes } from '../../faults/times.ts';
import { TRIAL_KINDS } from '../../world/interleaving.ts';
import { parseDuration } from '../../world/nanos.ts';
import { NO_STEERING } from '../../world/steering.ts';
import { duration, nemeses, oneOf, parameters, rate, seed, settings, withSchemaIssue } from './values.ts';

const count = z.int().min(1);

/** Schema of a `Moment`. */
const moment = settings({
  call: count,
  host: z.string().optional(),
  begun: count.optional(),
  ended: count.optional(),
  by: duration,
});

/** Schema of scripted faults. Times have units, as in `fsync: 500ms`. Plain numbers, which older files have, are nanoseconds. */
export const faults = z
  .array(
    z
      .looseObject({ at: duration, after: moment.optional(), kind: oneOf(FAULT_KINDS) })
      .transform((fault, context) =>
        withTimes(fault.kind, fault, (time, path) => {
          if (typeof time !== 'string') return time;
          // A negative `by` sets the clock back.
          const isBack = path[0] === 'by' && time.startsWith('-');
          try {
            return isBack ? -parseDuration(time.slice(1), '') : parseDuration(time, '');
          } catch (error) {
            return withSchemaIssue(error, context, path);
          }
        }),
      ),
  )
  .readonly();

/** Schema of a script. `validateScript` checks its threads and nodes later, once they are known. */
export const script = settings({
  operations: z
    .array(
      settings({
        at: duration,
        thread: z.int().min(0),
        f: z.string(),
        value: z.unknown(),
        key: z.union([z.string(), z.number()]).optional(),
        node: z.string().optional(),
      }),
    )
    .readonly()
    .optional(),
  faults: faults.default([]),
  until: duration.optional(),
  floating: z.boolean().optional(),
  steady: z.boolean().optional(),
});

/** Schema of a branch point: the moment from which a run uses another seed. */
export const branch = settings({ at: duration, seed });

/** Schema of a run's role in a crash-point search. */
export const crash = settings({
  survey: z.boolean().optional(),
  powerLoss: count.optional(),
  host: z.string().optional(),
  step: count.optional(),
  skips: z.boolean().optional(),
  state: z.int().min(0).optional(),
});

/** Schema of one run of a search of interleavings. */
export const trial = settings({
  operation: count,
  with: count.optional(),
  names: z.array(z.string()).min(1).max(2).readonly().optional(),
  kind: oneOf(TRIAL_KINDS),
  order: z.string().regex(/^(A?B?|BA)$/, 'expected the labels of the operations, as in AB'),
  at: z.string().optional(),
  call: count.optional(),
  delay: duration.optional(),
  start: duration.optional(),
  variant: z.int().min(0).max(1_000).optional(),
  restarts: z.string().optional(),
  settle: duration,
  recovery: duration.optional(),
  isProbe: z.literal(true).optional(),
}).refine(
  ({ with: other, kind, order }) =>
    kind === 'serial'
      ? other !== undefined || !order.includes('B')
      : other === undefined
        ? kind !== 'random' && order === 'A'
        : /^(hold(-response|-commit)?|random)$/.test(kind) && order.length === 2,
  'two operations need a delay or the kind random, and both labels in "order"; any other trial has only the operation A',
);

const factor = z.number().min(1).max(1_000);

/** Schema of the settings with which a guided search steered a run. */
export const steering = settings({
  haste: factor.default(NO_STEERING.haste),
  stretch: factor.default(NO_STEERING.stretch),
  strong: z.boolean().default(NO_STEERING.strong),
  cues: z.number().min(0).max(1).default(NO_STEERING.cues),
  branches: z.array(branch).readonly().default([]),
});

/** Schema of a `Recipe`. */
export const recipe = settings({
  systemParameters: parameters.optional(),
  nemeses: nemeses.optional(),
  nodes: count.max(1_000).optional(),
  concurrency: count.max(10_000).optional(),
  rate: rate.optional(),
  timeLimit: duration.optional(),
  recovery: duration.optional(),
  settle: duration.optional(),
  steering: steering.optional(),
  upgradeFrom: z.string().optional(),
  keepsScript: z.boolean().optional(),
});
