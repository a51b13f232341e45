import type { Outcome, Thread } from '../kernel/kernel.ts';
import type { TracedCall } from '../trace/filter.ts';

/** Answers a call: returns its result, or an error as a negative number. */
export type Handler = (thread: Thread) => Outcome;

/** Handlers by the names of their calls. `answer.ts` lists all such tables. */
export type Answers = Readonly<Partial<Record<TracedCall, Handler>>>;
