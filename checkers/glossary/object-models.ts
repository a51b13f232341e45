/** A consistency model of single operations on objects. */
export interface ObjectModel {
  /** The guarantee in a clause. */
  readonly about: string;
  /** The weaker models that it directly implies. */
  readonly implies: readonly string[];
  readonly source: string;
  /** The checker that decides it. */
  readonly checker: string;
}

/** The consistency models of single operations, the stronger ones first. */
export const OBJECT_MODELS = {
  linearizable: {
    about: 'every operation takes effect at one instant between its invocation and its completion',
    implies: ['sequential', 'regular'],
    source: 'Herlihy and Wing 1990',
    checker: 'linearizable',
  },
  sequential: {
    about:
      "all operations take effect in one order that keeps each process's own order, but reads may be stale",
    implies: ['causal-convergence', 'causal-memory'],
    source: 'Lamport 1979',
    checker: 'sequential',
  },
  regular: {
    about: 'a read returns the last write that was complete when it began, or one that overlaps it',
    implies: [],
    source: 'Lamport 1986; Shao, Welch, Pierce and Lee 2011 for several writers',
    checker: 'regular',
  },
  'causal-convergence': {
    about: 'causal, and all processes agree on one order of the writes',
    implies: ['causal', 'read-your-writes', 'monotonic-reads', 'monotonic-writes', 'writes-follow-reads'],
    source: 'Bouajjani, Enea, Guerraoui and Hamza 2017 (CCv)',
    checker: 'causal-convergence',
  },
  'causal-memory': {
    about: 'causal, and each process sees the writes in one order, perhaps its own',
    implies: ['causal', 'PRAM'],
    source: 'Ahamad, Neiger, Burns, Kohli and Hutto 1995 (CM)',
    checker: 'causal-memory',
  },
  causal: {
    about:
      'a client that sees a write also sees every write that causally precedes it, but clients may disagree on the order of concurrent writes',
    implies: [],
    source: 'Bouajjani, Enea, Guerraoui and Hamza 2017 (CC)',
    checker: 'causal',
  },
  PRAM: {
    about: "each process sees the writes of every process in that process's order",
    implies: [],
    source: 'Lipton and Sandberg 1988',
    checker: 'pram',
  },
  'read-your-writes': {
    about: 'a process sees its own earlier writes',
    implies: [],
    source: 'adapted from Terry et al. 1994',
    checker: 'read-your-writes',
  },
  'monotonic-reads': {
    about: 'once a process has seen a write, its later reads see it too',
    implies: [],
    source: 'adapted from Terry et al. 1994',
    checker: 'monotonic-reads',
  },
  'monotonic-writes': {
    about: 'a process that sees a write also sees the earlier writes of its writer',
    implies: [],
    source: 'adapted from Terry et al. 1994',
    checker: 'monotonic-writes',
  },
  'writes-follow-reads': {
    about: 'a process that sees a write also sees the writes that its writer had read',
    implies: [],
    source: 'adapted from Terry et al. 1994',
    checker: 'writes-follow-reads',
  },
} as const satisfies Readonly<Record<string, ObjectModel>>;

/** The name of one of the `OBJECT_MODELS`. */
export type ObjectModelName = keyof typeof OBJECT_MODELS;
