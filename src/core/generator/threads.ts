import { restriction, threadOf } from './context.ts';
import type { Generator, Thread } from './generator.ts';
import { pollRoundRobin } from './step.ts';

/** Restricts a generator to the threads for which `keep` returns true. It uses and observes no others. */
export function onThreads(keep: (thread: Thread) => boolean, generator: Generator): Generator {
  const restrict = restriction(keep);
  const observe = generator.observe?.bind(generator);
  return {
    next: (context) => generator.next(restrict(context)),
    observe:
      observe &&
      ((event, context) => {
        if (keep(threadOf(event.process, context.concurrency))) observe(event, restrict(context));
      }),
  };
}

/** Restricts a generator to the client threads. */
export function onClients(generator: Generator): Generator {
  return onThreads((thread) => thread !== 'nemesis', generator);
}

/** Restricts a generator to the nemesis thread. */
export function onNemesis(generator: Generator): Generator {
  return onThreads((thread) => thread === 'nemesis', generator);
}

/** Gives each thread its own generator, created by `make`. Ends when all of them are exhausted. */
export function eachThread(make: (thread: Thread) => Generator): Generator {
  return teams((threads) => threads.map((thread) => ({ threads: [thread], generator: make(thread) })));
}

/**
 * Dedicates threads to generators. `reserve([[5, writes], [2, cas]], reads)` runs `writes` on the first five
 * threads, `cas` on the next two and `reads` on the rest. Ends when all generators are exhausted.
 */
export function reserve(
  shares: readonly (readonly [count: number, generator: Generator])[],
  rest: Generator,
): Generator {
  return teams((threads) => {
    let taken = 0;
    const reserved = shares.map(([count, generator]) => {
      const team = { threads: threads.slice(taken, taken + count), generator };
      taken += count;
      return team;
    });
    return [...reserved, { threads: threads.slice(taken), generator: rest }];
  });
}

/** A group of threads with its own generator. */
export interface Team {
  readonly threads: readonly Thread[];
  readonly generator: Generator;
}

/**
 * Divides the threads into teams when it is first polled, and ignores earlier events. For fairness, each poll starts with the
 * team of a random free thread. Ends when the generators of all teams are exhausted.
 */
export function teams(divide: (threads: readonly Thread[]) => readonly Team[]): Generator {
  let all: readonly Team[] | undefined;
  const teamIndexOf = new Map<Thread, number>();
  return {
    next(context) {
      if (all === undefined) {
        all = divide(context.threads);
        for (const [i, team] of all.entries()) for (const thread of team.threads) teamIndexOf.set(thread, i);
      }
      const currentTeams = all;
      const free: Thread[][] = currentTeams.map(() => []);
      for (const thread of context.free) free[teamIndexOf.get(thread)!]!.push(thread);
      const drawn = context.free.length > 0 ? context.random.pick(context.free) : context.threads[0];
      const start = drawn === undefined ? 0 : teamIndexOf.get(drawn)!;
      return pollRoundRobin(currentTeams.length, start, context, (i) => {
        const { threads, generator } = currentTeams[i]!;
        return generator.next({ ...context, threads, free: free[i]! });
      });
    },
    observe(event, context) {
      const teamIndex = teamIndexOf.get(threadOf(event.process, context.concurrency));
      if (all === undefined || teamIndex === undefined) return;
      const { threads, generator } = all[teamIndex]!;
      if (generator.observe === undefined) return;
      const free = context.free.filter((thread) => teamIndexOf.get(thread) === teamIndex);
      generator.observe(event, { ...context, threads, free });
    },
  };
}
