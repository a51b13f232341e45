import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { visibleCpu } from '../../src/core/runtime/cpu-model.ts';
import { anomalyKinds } from '../../src/core/spec/outcome.ts';
import { openRun } from '../../src/store/recorded-run.ts';
import { PID_NAMESPACES } from '../suite/requirements.ts';
import { otherMachineUnless } from '../suite/tags.ts';
import { jsonAt } from '../suite/warm-commands.ts';
import { project } from '../worlds/node/project.ts';
import { copyOf } from './copy-of.ts';
import { mustReproduce } from './fence/machine.ts';
import { type Launch, momusIn } from './fence/project.ts';
import { withLoaderCache } from './loader-cache.ts';
import { WALLETS } from './wallets.ts';

interface ReplayOptions {
  /** The entry of `WALLETS` that depends on the same programs as the run. Omit it if the run replays on every machine. */
  readonly like?: string;
  /**
   * For a history that depends on the addresses in its programs: the recorded size of `/etc/ld.so.cache` in pages of 4 KiB. The replay
   * gets a cache of that size, and emulates `cpuid` only if the recording did.
   */
  readonly loaderCachePages?: number;
  /** Whether the run traces Node.js, whose exact version then matters. */
  readonly tracesNode?: boolean;
  /** The directory of the run's store, in the files of the release. */
  readonly store?: string;
  /** An anomaly that the release reported wrongly. */
  readonly corrected?: string | undefined;
  readonly canRun?: boolean;
  readonly tags?: string[];
}

/** Declares the tests of a stored run. Its verdict must be the same on every machine, and its history wherever its programs have the same versions. */
export function describeReplay(
  release: string,
  id: string,
  {
    like,
    loaderCachePages,
    tracesNode = false,
    store = 'store',
    corrected,
    canRun = true,
    tags = [],
  }: ReplayOptions = {},
): void {
  const stored = join(import.meta.dirname, 'stores', release);
  const { valid, anomalies, record } = openRun(join(stored, store, 'runs', id));
  const { platform, files = {} } = record!;
  const isNative = platform?.cpuid === 'native';
  const canPinAddresses = () => PID_NAMESPACES.isMet() && (isNative || platform?.cpuid === visibleCpu());
  const isForeign =
    canRun &&
    like !== undefined &&
    (!mustReproduce(join(stored, 'trials', like, 'machine.json'), WALLETS[like]!) ||
      (tracesNode && record!.node !== process.version) ||
      (loaderCachePages !== undefined && !canPinAddresses()));

  function launch(): Launch | undefined {
    if (isForeign || loaderCachePages === undefined) return undefined;
    const executables = Object.keys(files).filter((path) => path.startsWith('/usr/bin/'));
    return {
      prefix: withLoaderCache(project({}), loaderCachePages, executables),
      env: isNative ? { MOMUS_CPUID: 'native' } : {},
    };
  }

  async function replay() {
    const [directory, special] = [copyOf(release), launch()];
    const args = ['replay', id, '--runs', '0', '--store', store];
    if (special !== undefined) return JSON.parse(momusIn(directory, [...args, '--json'], special));
    return (await jsonAt(directory, ...args))[0];
  }

  describe.runIf(canRun)(
    `the run ${id} of ${release}${store === 'store' ? '' : ` in ${store}`}`,
    { timeout: 600_000, tags },
    () => {
      let replayed: ReturnType<typeof replay> | undefined;

      test('replays with its verdict', async () => {
        const result = await (replayed ??= replay());
        expect(result).toMatchObject({ valid, repeats: true });
        expect(anomalyKinds(result)).toEqual(anomalies.filter((kind) => kind !== corrected));
      });

      test('replays with its fingerprint', otherMachineUnless(!isForeign), async () => {
        const { same, difference, fingerprint } = await (replayed ??= replay());
        expect({ same, difference, fingerprint }).toEqual({ same: true, fingerprint: record!.fingerprint });
      });
    },
  );
}
