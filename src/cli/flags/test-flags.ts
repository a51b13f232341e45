import { Option } from 'commander';
import { ALL_SETTINGS, plainValue, type Settings } from '../../core/spec/settings/settings.ts';
import type { Flag, Typed } from './flag.ts';
import { FINDING_REPORTS, IN_CONTAINER, STORE, THREADS } from './flags.ts';

/** The command-line flags for spec settings. Not every setting has a flag. */
type SettingFlags = {
  readonly [Path in keyof Settings as Settings[Path] extends {
    readonly flag: infer F extends string;
    readonly help: string;
  }
    ? F
    : never]: {
    readonly help: string;
    readonly repeated: Settings[Path] extends { readonly repeated: true } ? true : false;
  };
};

/** Flags of `momus test`: settings of the test, and how it is run. */
export const TEST = {
  '-t, --test <name>': 'in a test file, run only the tests whose name contains this text',
  ...settingFlags(),
  '--runs <n>': 'number of runs, with consecutive seeds (default: 1)',
  '--budget <time>': 'real time after which the runs or searches stop, and report their results so far',
  '--bail': 'stop all runs at the first failure',
  '--explore': 'guided search: steer the faults of each run, and branch from rare states',
  '--mutate': 'rerun a passing test in sabotaged worlds, and report which sabotage it notices',
  '--crash-points [n]': {
    help: 'cut the power at every write, sync and response in turn; --crash-points=n tries at most n disk states (default: 1000)',
    joined: true,
  },
  '--threads <n>': THREADS,
  '--spec <file>': 'read the test from a YAML file; flags override it',
  ...FINDING_REPORTS,
  ...STORE,
  '--production': 'running world: inject faults even if a host looks like production',
  '--dry-run': 'running world: print the commands for the hosts without running them',
  '--no-report': 'write no HTML reports (by default the first failure of each kind gets one)',
  '--json': 'print a line of JSON for each run',
  '--coverage': "report which of the servers' code these runs reach, and write it to coverage/ in the store",
  '--verify-determinism': 'repeat the run, also in another process, and report the first event that differs',
  ...IN_CONTAINER,
} as const;
export type TestFlags = Typed<typeof TEST>;

/** Returns the value of a flag, or undefined if it was not given. */
export function flagValue(flag: string | undefined, flags: Partial<TestFlags>): unknown {
  return flag === undefined ? undefined : flags[new Option(flag).attributeName() as keyof TestFlags];
}

function settingFlags(): SettingFlags {
  const withHelp = ALL_SETTINGS.filter(([, { help }]) => help !== undefined);
  const ordered = withHelp.filter(([, { listedAfter }]) => listedAfter === undefined);
  for (const entry of withHelp) {
    const { listedAfter } = entry[1];
    if (listedAfter !== undefined)
      ordered.splice(ordered.findIndex(([name]) => name === listedAfter) + 1, 0, entry);
  }
  return Object.fromEntries(
    ordered.map(([name, setting]): [string, Flag] => [
      setting.flag!,
      {
        help: helpOf(name, setting),
        repeated: setting.repeated ?? false,
        ...(setting.joined && { joined: true }),
      },
    ]),
  ) as unknown as SettingFlags;
}

function helpOf(...[name, { help = '', default: constant, usually }]: (typeof ALL_SETTINGS)[number]): string {
  const defaultText = usually ?? (typeof constant === 'number' ? plainValue(name, constant) : undefined);
  return defaultText === undefined ? help : `${help} (default: ${defaultText})`;
}
