import type { System } from '../../../core/world/system.ts';
import { type StateBased, stateBasedSystem } from '../shared/crdt/state-based.ts';
import type { Timestamp } from '../shared/timestamp.ts';
import { isLater, NEVER } from '../shared/timestamp.ts';

interface Version {
  readonly value: unknown;
  readonly ts: Timestamp;
}

/** The current version of each register, by key. */
type Registers = Readonly<Record<string, Version>>;

/** Last-writer-wins registers: each keeps the write with the latest timestamp. */
export const lwwRegister: System = stateBasedSystem({
  name: 'lww-register',
  about: 'last-writer-wins registers: every write has a timestamp, and a merge keeps the later write',
  how: [
    "A write gets a higher timestamp than the replica's current value, so it supersedes every write that the writer could have seen. Among concurrent writes the highest timestamp wins, and the higher node ID breaks ties. By design, one of two concurrent writes is lost.",
    'The system lww-map uses the same rule for many keys, and its replicas exchange only new entries.',
  ],
  sources: [
    'Johnson and Thomas, The Maintenance of Duplicate Databases, RFC 677, 1975',
    'Shapiro et al., A comprehensive study of CRDTs, INRIA 2011, specification 8',
  ],
  bugs: {
    'ties-unbroken': {
      about:
        'timestamps omit the node ID and each replica keeps its own value in a tie, so the merge is not commutative',
      workload: 'replicated-register',
      nemeses: ['partition'],
    },
    'clock-not-merged': {
      about:
        "a replica's clock counts only local writes, so a write may get a lower timestamp than the value that it replaces, and be lost",
      workload: 'replicated-register',
      nemeses: ['packet'],
    },
  },
  serves: { 'replicated-register': ['write', 'read'] },
  object,
});

/** One LWW-Register per key (Shapiro et al. 2011, specification 8). */
function object(bugs: ReadonlySet<string>): StateBased<Registers> {
  return {
    empty: {},
    update(registers, { key, value, origin, number }) {
      const { ts } = registers[key] ?? { ts: NEVER };
      // The bug: the local update count may not exceed the current timestamp, and then the write is lost.
      const n = bugs.has('clock-not-merged') ? number : ts.n + 1;
      const version = { value, ts: { n, writer: bugs.has('ties-unbroken') ? '' : origin } };
      return isLater(version.ts, ts) ? { ...registers, [key]: version } : registers;
    },
    merge(local, remote) {
      const later = Object.entries(remote).filter(([key, { ts }]) => isLater(ts, local[key]?.ts ?? NEVER));
      return { ...local, ...Object.fromEntries(later) };
    },
    query: (registers, key) => registers[key]?.value ?? null,
  };
}
