import type { Nemesis } from '../../nemeses/nemesis.ts';
import { nemeses } from '../../nemeses/registry.ts';
import { type Fault, faultOfOp, type NodeId } from '../../src/core/faults/fault.ts';
import { any } from '../../src/core/generator/choice.ts';
import type { Generator } from '../../src/core/generator/generator.ts';
import { timeLimit } from '../../src/core/generator/limits.ts';
import { simulateGenerator } from '../../src/core/generator/simulate.ts';
import { type Nanos, SECOND } from '../../src/core/world/nanos.ts';
import { type AnyParameterValues, readParameters } from '../../src/core/world/parameters.ts';
import { RandomStream, type Seed } from '../../src/core/world/random.ts';
import type { SystemModel } from '../../src/core/world/system-model.ts';

export const WILDEST: SystemModel = { network: 'arbitrary', nodes: 'byzantine', timing: 'asynchronous' };

export interface Setting {
  readonly seed?: Seed;
  readonly nodes?: number;
  readonly model?: SystemModel;
  readonly given?: Readonly<Record<string, unknown>>;
  /** The same as they were read already. */
  readonly parameters?: AnyParameterValues;
  readonly primaries?: readonly NodeId[];
  readonly failover?: Nanos;
  readonly aim?: readonly NodeId[];
  /** Default: yes. */
  readonly clients?: boolean;
  /** Default: yes. */
  readonly hasEvents?: boolean;
}

export interface TimedFault {
  readonly time: Nanos;
  readonly fault: Fault;
}

/** `n1`, `n2` ... */
export function nodeIds(count: number): NodeId[] {
  return Array.from({ length: count }, (_, i) => `n${i + 1}`);
}

export function valuesOf(nemesis: Nemesis, given: Readonly<Record<string, unknown>> = {}) {
  return readParameters(nemesis.parameters, given, `nemesis ${nemesis.name}`);
}

export function generatorOf(name: string, setting: Setting = {}): Generator {
  const { seed = 1, nodes = 5, model = WILDEST, given = {}, primaries = [], aim, clients = true } = setting;
  const nemesis = nemeses[name]!;
  return nemesis.generator({
    nodes: nodeIds(nodes),
    mayFail: nodeIds(nodes),
    mayLie: model.nodes === 'byzantine' ? nodeIds(Math.floor((nodes - 1) / 3)) : [],
    aim,
    failover: setting.failover ?? SECOND / 5,
    clients,
    operations: ['compact', 'snapshot'],
    maintenanceRules: {
      hasPrevious: true,
      permitsRollback: true,
      traffic: ['requests'],
      procedures: { wipe: nodeIds(nodes), rebuild: nodeIds(nodes) },
    },
    primaries: () => primaries,
    hasEvents: setting.hasEvents ?? true,
    sites: {
      watch: () => () => {},
      countSteps: () => ({ counts: { sync: 2, rename: 1, send: 1 }, stop() {} }),
      note() {},
      tried: {},
    },
    random: new RandomStream(`${seed}/${name}`),
    model,
    parameters: setting.parameters ?? valuesOf(nemesis, given),
  });
}

/** The faults that a generator injects within 30 s, in a world that takes `after` for each. */
function faultsOf(generator: Generator, after: Nanos): TimedFault[] {
  const events = simulateGenerator(timeLimit(30 * SECOND, generator), {
    concurrency: 1,
    complete: () => ({ type: 'ok', after }),
    maxEvents: 1_000_000,
  });
  const invocations = events.filter(({ type }) => type === 'invoke');
  return invocations.map(({ time, f, value }) => ({ time, fault: faultOfOp(f, value) }));
}

/** The faults of one nemesis, alone, in a run of 30 s. */
export function schedule(name: string, setting: Setting = {}): TimedFault[] {
  return faultsOf(generatorOf(name, setting), 0);
}

/** The faults of several nemeses at once, each of which takes `after`. */
export function together(names: readonly string[], setting: Setting, after: Nanos): TimedFault[] {
  return faultsOf(any(...names.map((name) => generatorOf(name, setting))), after);
}
