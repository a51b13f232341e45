import type { Outcome, Thread } from '../kernel/kernel.ts';
import type { TracedCall } from '../trace/filter.ts';

/** Handles a system call. A numeric outcome is the call's result, or a negative errno. */
export type Handler = (thread: Thread) => Outcome;

/** Handlers by system call name. `answer.ts` collects all such tables. */
export type HandlerTable = Readonly<Partial<Record<TracedCall, Handler>>>;
