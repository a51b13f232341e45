import { requireKnownOptions } from '../../checkers/known-options.ts';
import type { Op } from '../../histories/op.ts';
import { UsageError } from '../../src/core/errors/usage-error.ts';
import type { FaultKind } from '../../src/core/faults/fault.ts';
import type { LinkPolicy } from '../../src/core/faults/link.ts';
import type { Nanos } from '../../src/core/world/nanos.ts';
import type { Parameters, ParameterValues } from '../../src/core/world/parameters.ts';
import type { RandomStream } from '../../src/core/world/random.ts';
import type { SystemModel } from '../../src/core/world/system-model.ts';
import { hasRoles } from '../../src/core/world/topology.ts';
import type { Nemesis, NemesisOptions } from '../nemesis.ts';
import { aimed } from './aim.ts';
import { groupPlacesOf, type Scope } from './group-places.ts';
import { around, type PACE, requirePace } from './pace.ts';
import { placesOf } from './places.ts';
import { type Script, scripted } from './script.ts';

/** Produces the episodes of a nemesis for one run. */
export interface Episodes {
  /** Returns the next episode: inject a fault, wait, repair it. */
  episode(): Script;
  /** Receives every event of the history. */
  observe?(event: Op): void;
}

/** A nemesis that injects one fault, repairs it, and waits before the next. */
export interface EpisodicNemesis extends Nemesis {
  /** Throws a `UsageError` if no fault is possible with these nodes and parameters. */
  episodes(options: NemesisOptions): Episodes;
}

/** The argument of `episodic`. Its methods receive parameter values typed by `parameters`. */
export interface EpisodicDefinition<P extends Parameters & typeof PACE> {
  readonly name: string;
  readonly about: string;
  readonly parameters: P;
  /** The target of an episode in a system with roles. Default: `nodes`. */
  readonly scope?: Scope;
  permits(parameters: ParameterValues<P>): SystemModel;
  uses(parameters: ParameterValues<P>): Iterable<FaultKind>;
  shapes?(parameters: ParameterValues<P>): Partial<LinkPolicy>;
  liars?(parameters: ParameterValues<P>, bears: number): number;
  ignoresBursts?(parameters: ParameterValues<P>): boolean;
  episodes(options: NemesisOptions, parameters: ParameterValues<P>): Episodes;
}

/**
 * Creates a nemesis that alternates between a healthy period of about `interval` and an episode of faults.
 */
export function episodic<const P extends Parameters & typeof PACE>(
  definition: EpisodicDefinition<P>,
): EpisodicNemesis {
  // biome-ignore format: a table
  requireKnownOptions('episodic', definition, {
    name: 0, about: 0, parameters: 0, scope: 0, permits: 0, uses: 0, shapes: 0, liars: 0, ignoresBursts: 0, episodes: 0,
  });
  const { name, about, parameters, liars, shapes, ignoresBursts } = definition;
  // The values come from `readParameters` with this declaration, which the registry's types cannot express.
  const typed = (values: unknown) => values as ParameterValues<P> & ParameterValues<typeof PACE>;
  const episodes = (options: NemesisOptions) => {
    const values = typed(options.parameters);
    requirePace(values, name);
    if (hasRoles(options.topology)) {
      const groups = groupPlacesOf(options, name, definition.scope ?? 'nodes');
      return oneOf(
        wherePossible(groups, (place) => definition.episodes(aimed(place), values)),
        options.random,
      );
    }
    const places = placesOf(options, name);
    if (places.length === 0) return definition.episodes(aimed(options), values);
    const sources = places.map((place) => definition.episodes(aimed({ ...options, ...place }), values));
    return oneOf(sources, options.random);
  };
  return {
    name,
    about,
    parameters,
    permits: (values) => definition.permits(typed(values)),
    uses: (values) => new Set(definition.uses(typed(values))),
    ...(shapes === undefined ? {} : { shapes: (values) => shapes(typed(values)) }),
    ...(liars === undefined ? {} : { liars: (values, bears) => liars(typed(values), bears) }),
    ...(ignoresBursts === undefined ? {} : { ignoresBursts: (values) => ignoresBursts(typed(values)) }),
    episodes,
    generator(options) {
      const source = episodes(options);
      const script = repeatEpisodes(source, typed(options.parameters).interval, options.random);
      return scripted(script, (event) => source.observe?.(event));
    },
  };
}

/** Leaves out the places that a nemesis rejects, such as groups that are too small. Throws if it rejects all. */
function wherePossible(
  places: readonly NemesisOptions[],
  create: (place: NemesisOptions) => Episodes,
): Episodes[] {
  const problems = new Set<string>();
  const sources = places.flatMap((place) => {
    try {
      return create(place);
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      problems.add(error.message);
      return [];
    }
  });
  if (sources.length > 0) return sources;
  const groups = [...new Set(places.flatMap(({ group }) => group?.name ?? []))].join(', ');
  throw new UsageError([...problems].join('; ') + (groups && ` (groups tried: ${groups})`));
}

/** Draws each episode from one of several sources, chosen at random. */
function oneOf(sources: readonly Episodes[], random: RandomStream): Episodes {
  return {
    episode: () => random.pick(sources).episode(),
    observe(event) {
      for (const source of sources) source.observe?.(event);
    },
  };
}

function* repeatEpisodes(source: Episodes, interval: Nanos, random: RandomStream): Script {
  for (;;) {
    yield { wait: around(random, interval) };
    yield* source.episode();
  }
}
