import { stats } from '../checkers/any-run/stats.ts';
import { comparedRequests } from '../checkers/compared-requests/compared-requests.ts';
import {
  API_CAVEATS,
  type ApiRequest,
  type ComparedContents,
  type Described,
  isRejection,
  isSame,
  type Responded,
} from '../histories/compared-operations.ts';
import type { Op } from '../histories/op.ts';
import { UsageError } from '../src/core/errors/usage-error.ts';
import { threadOf } from '../src/core/generator/context.ts';
import type { Generator, GeneratorContext, Step, Thread } from '../src/core/generator/generator.ts';
import { type Draft, once } from '../src/core/generator/operations.ts';
import { WAIT } from '../src/core/generator/step.ts';
import type { AnyParameterValues, Parameters, ParameterValues } from '../src/core/world/parameters.ts';
import type { RandomStream } from '../src/core/world/random.ts';
import { API_CHECKS, COMPARE, type ServerApi } from '../src/core/world/server-api.ts';
import { compareFinale } from './compare-finale.ts';
import type { Workload } from './shared/workload.ts';

const PARAMETERS = {
  interval: {
    type: 'integer',
    default: 50,
    min: 1,
    about: 'requests between two comparisons with the contents of the reference node',
  },
  commands: {
    type: 'text',
    default: '',
    about: 'a regular expression for the commands to enable; by default, each seed enables a random half',
  },
} as const satisfies Parameters;

type Values = ParameterValues<typeof PARAMETERS>;

/** Sends generated requests from a server's whole API, and checks them by comparison instead of with a model. */
export const compare: Workload = {
  name: COMPARE,
  about: 'sends requests from the whole API, and compares replicas, restarts and a node without faults',
  parameters: PARAMETERS,
  // It covers all of the API that the other workloads leave out.
  weight: 4,
  generator({ api, parameters }) {
    if (typeof api?.requests !== 'function' || typeof api.dump !== 'function' || api.commands === undefined)
      throw new UsageError('workload compare: deploy must return api: { commands, requests, dump }');
    rejectUnknown('check', api.checks, API_CHECKS);
    rejectUnknown('caveat', api.caveats, API_CAVEATS);
    if (!Array.isArray(api.uncompared ?? []))
      throw new UsageError('api.uncompared must be an array of descriptions');
    return new Requests(api, parameters as Values);
  },
  finale: compareFinale,
  checkers: ({ api }) => [
    comparedRequests({
      replicas: api?.checks?.includes('replicas'),
      caveats: api?.caveats,
      uncompared: api?.uncompared,
    }),
    stats(),
  ],
};

function rejectUnknown(noun: string, names: readonly string[] | undefined, known: readonly string[]): void {
  const unknown = names?.find((name) => !known.includes(name));
  if (unknown !== undefined)
    throw new UsageError(`api.${noun}s: unknown ${noun} "${unknown}"; choose from ${known.join(', ')}`);
}

/** Asks for the server's commands, and then generates requests. With a reference node, it also asks for comparisons. */
class Requests implements Generator {
  private readonly api: ServerApi;
  private readonly parameters: Values;
  private described: Described | undefined;
  private requests: Iterator<ApiRequest> | undefined;
  private readonly responses = new Map<string, unknown>();
  private readonly invoked = new Map<Thread, ApiRequest>();
  /** The requests that remain until the next comparison. */
  private remaining: number;
  /** Whether the last operation failed. */
  private hasFailed = false;
  /** The node of the only client. */
  private node: string | undefined;

  constructor(api: ServerApi, parameters: Values) {
    this.api = api;
    this.parameters = parameters;
    this.remaining = parameters.interval;
    // Reject an invalid pattern before the run.
    patternOf(parameters);
  }

  next(context: GeneratorContext): Step {
    if (context.free.length === 0) return WAIT;
    if (this.described === undefined && this.invoked.size > 0) return WAIT;
    const draft = this.draft(context);
    return draft === undefined ? 'done' : once(draft).next(context);
  }

  observe({ process, type, f, value }: Op, { concurrency }: GeneratorContext): void {
    const thread = threadOf(process, concurrency);
    if (type === 'invoke') {
      this.invoked.set(thread, value as ApiRequest);
      return;
    }
    const request = this.invoked.get(thread);
    this.invoked.delete(thread);
    this.hasFailed = type !== 'ok';
    if (f === 'request' && this.hasFailed) this.remaining = 0;
    if (this.hasFailed) return;
    if (f === 'describe') this.described = value as Described;
    if (f === 'compare') {
      // After the first difference, every later comparison would differ too.
      const { actual, expected } = value as ComparedContents;
      this.remaining = expected.some((other) => isSame(actual, other)) ? this.parameters.interval : Infinity;
    }
    if (f !== 'request') return;
    const { response, reference } = value as Responded;
    if (!isRejection(response)) this.responses.set(request!.command, response);
    if (reference === undefined) this.remaining = Infinity;
    else if (this.remaining < Infinity && !isSame(response, reference.response)) this.remaining = 0;
  }

  private draft(context: GeneratorContext): Draft | undefined {
    const { random, nodes, concurrency } = context;
    const comparesNow = this.described?.hasReference === true && this.remaining-- <= 0;
    if (concurrency === 1 && (this.node === undefined || this.hasFailed || comparesNow))
      this.node = random.pick(nodes);
    const { node } = this;
    if (this.described === undefined) return { f: 'describe', value: null, node };
    if (comparesNow) return { f: 'compare', value: null, node };
    const { done, value } = (this.requests ??= this.start(this.described, context)).next();
    if (!done && typeof value?.command !== 'string')
      throw new UsageError(
        `api.requests must yield objects with a command, but yielded ${JSON.stringify(value)}`,
      );
    return done ? undefined : { f: 'request', value, node };
  }

  private start(described: Described, { random }: GeneratorContext): Iterator<ApiRequest> {
    const { commands: descriptions, hasReference } = described;
    const commands = enabledCommands(descriptions, this.parameters, random);
    return this.api.requests({ random, commands, descriptions, hasReference, responses: this.responses });
  }
}

/** Chooses the commands that the parameter `commands` selects, or else a random half, as in swarm testing (Groce et al. 2012). */
export function enabledCommands(
  descriptions: Described['commands'],
  parameters: AnyParameterValues,
  random: RandomStream,
): string[] {
  const pattern = patternOf(parameters as Values);
  const names = Object.keys(descriptions);
  const enabled = names.filter((name) => pattern?.test(name) ?? random.chance(1 / 2));
  if (names.length === 0 || (enabled.length === 0 && pattern !== undefined))
    throw new UsageError(`workload compare: the server has no command that matches ${pattern ?? 'anything'}`);
  return enabled.length > 0 ? enabled : [random.pick(names)];
}

function patternOf({ commands }: Values): RegExp | undefined {
  try {
    return commands === '' ? undefined : new RegExp(commands, 'i');
  } catch (error) {
    throw new UsageError(`workload compare: commands: ${(error as Error).message}`);
  }
}
