/** Tests that pass natively but not traced. */
interface Difference {
  /** The start of the names of the suites. */
  readonly suite: string;
  readonly tests: RegExp;
  readonly reason: string;
  /** Set if the tests would end the whole traced run. They are not run traced, and count as differences. */
  readonly endsRun?: true;
}

const DIFFERENCES: readonly Difference[] = [
  {
    suite: 'cpython',
    tests: /test_openpty|test_(bidirectional|read|write)_pty/,
    reason: 'terminals are not supported, which is a blind spot',
  },
  {
    suite: 'cpython-system',
    tests: /Pep383Tests|testUnencodableAddr/,
    reason: 'file names that are not UTF-8 are not supported, which is a blind spot',
  },
  {
    suite: 'cpython-system',
    tests: /TestEPoll\.test_control_and_wait/,
    reason:
      'expects data on a loopback connection to arrive during the send, but it takes a few microseconds',
  },
  {
    suite: 'cpython-system',
    tests: /test_stress_delivery_dependent/,
    reason: 'sleeps of less than 50 µs are extended to 10 ms, so the test reaches its deadline',
  },
  {
    suite: 'cpython-system',
    tests: /test_can_interrupt_tight_loops/,
    reason:
      'a computing thread is preempted only after 30 s of CPU time, so its loop ends before another thread can stop it',
  },
  {
    suite: 'cpython-asyncio',
    tests: /test_sock_client_connect_racing/,
    reason:
      'expects a loopback connection to be refused during the connect, but it takes a few microseconds, so the test may skip',
  },
  {
    suite: 'go-os',
    tests: /TestRemoveAllLongPath/,
    reason: 'directory trees that are deeper than PATH_MAX are not supported, which is a blind spot',
  },
  {
    suite: 'go-syscall',
    tests:
      /TestEmptyCredGroupsDisableSetgroups|TestUnshareUidGidMapping|TestPidFD(WithUserNS|Clone3)|TestAmbientCapsUserns/,
    reason: 'new user namespaces and clone3 are not supported, so these tests skip',
  },
  {
    suite: 'cpython-multiprocessing',
    tests: /TestFinalize\.test_thread_safety/,
    reason:
      'threads compute for four seconds, which takes almost no virtual time and so exceeds the budget of system calls',
    endsRun: true,
  },
];

const differencesOf = (name: string): Difference[] =>
  DIFFERENCES.filter(({ suite }) => name.startsWith(suite));

/** Why a test is known to differ, or undefined if it must not. */
export function reasonFor(suite: string, test: string): string | undefined {
  return differencesOf(suite).find(({ tests }) => tests.test(test))?.reason;
}

export function testsThatEndRuns(suite: string): RegExp[] {
  return differencesOf(suite).flatMap(({ tests, endsRun }) => (endsRun ? [tests] : []));
}
