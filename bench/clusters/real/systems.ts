import {
  HASHICORP_RAFT,
  HASHICORP_RAFT_1_7_3,
  LIBRAFT,
  OPEN_VSWITCH,
  openraft,
  PYSYNCOBJ,
  SEAWEEDFS,
  type Subject,
} from '../subjects.ts';

/** An unmodified server with real bugs. */
export interface RealSystem {
  readonly subject: Subject;
  /** The arguments of its plain test: the one `momus test` that a Jepsen user would write. */
  readonly plain: readonly string[];
  /** Whether its bugs are rare, so that its campaign gets more time and more trials. */
  readonly hasRareBugs?: boolean;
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
  { subject: HASHICORP_RAFT_1_7_3, plain: [...BASIC, ...MAINTENANCE], hasRareBugs: true },
  // 0.9.26 is the control: it has the fixes of the published bugs.
  ...['0.9.10', '0.9.24', '0.9.26'].map((version) => ({
    subject: openraft(version),
    plain: [...BASIC, ...MEMBERSHIP, ...MAINTENANCE],
    hasRareBugs: true,
  })),
];
