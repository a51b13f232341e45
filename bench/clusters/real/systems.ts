import { HASHICORP_RAFT, LIBRAFT, OPEN_VSWITCH, PYSYNCOBJ, SEAWEEDFS, type Subject } from '../subjects.ts';

/** An unmodified server with real bugs. */
export interface RealSystem {
  readonly subject: Subject;
  /** The arguments of its plain test: the one `momus test` that a Jepsen user would write. */
  readonly plain: readonly string[];
}

const BASIC = [
  ...['--rate', '20', '--time-limit', '40s', '--runs', '100'],
  ...['--nemesis', 'partition:interval=3s,duration=2s', '--nemesis', 'kill:interval=5s,duration=1s'],
];
const MEMBERSHIP = ['--nodes', '5', '--nemesis', 'membership:interval=3s'];
const MAINTENANCE = ['--nemesis', 'maintenance:interval=2s'];

export const REAL_SYSTEMS: readonly RealSystem[] = [
  { subject: LIBRAFT, plain: [...BASIC, ...MEMBERSHIP, ...MAINTENANCE] },
  { subject: OPEN_VSWITCH, plain: [...BASIC, ...MEMBERSHIP, ...MAINTENANCE] },
  { subject: SEAWEEDFS, plain: BASIC },
  { subject: HASHICORP_RAFT, plain: [...BASIC, ...MAINTENANCE] },
  { subject: PYSYNCOBJ, plain: [...BASIC, ...MAINTENANCE] },
];
