import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { describe, expect, test } from 'vitest';
import { anomalyKinds } from '../../src/core/spec/outcome.ts';
import { openRun } from '../../src/store/recorded-run.ts';
import { otherMachineUnless } from '../suite/tags.ts';
import { copyOf } from './copy-of.ts';
import { machineFor } from './fence/machine.ts';
import { momusIn } from './fence/project.ts';
import { WALLETS } from './wallets.ts';

interface ReplayOptions {
  /** The entry of `WALLETS` that depends on the same programs as the run. Omit it if the run replays on every machine. */
  readonly like?: string;
  /** The size of `/etc/ld.so.cache` in pages of 4 KiB, if the history depends on it. Each starting program maps that file. */
  readonly loaderCachePages?: number;
  readonly canRun?: boolean;
  readonly tags?: string[];
}

/** Declares the tests of a stored run. Its verdict must be the same on every machine, and its history on the machine that recorded it. */
export function describeReplay(
  release: string,
  id: string,
  { like, loaderCachePages, canRun = true, tags = [] }: ReplayOptions = {},
): void {
  const stored = join(import.meta.dirname, 'stores', release);
  const { valid, anomalies, record } = openRun(join(stored, 'store/runs', id));
  const recordedOn = (wallet: string): unknown =>
    JSON.parse(readFileSync(join(stored, 'trials', wallet, 'machine.json'), 'utf8'));
  const hasOtherCache = () =>
    loaderCachePages !== undefined &&
    Math.ceil(statSync('/etc/ld.so.cache').size / 4_096) !== loaderCachePages;
  const isForeign =
    canRun &&
    like !== undefined &&
    (!isDeepStrictEqual(recordedOn(like), machineFor(WALLETS[like]!)) || hasOtherCache());

  describe.runIf(canRun)(`the run ${id} of ${release}`, { timeout: 600_000, tags }, () => {
    let output: string | undefined;
    function replay() {
      output ??= momusIn(copyOf(release), ['replay', id, '--runs', '0', '--json', '--store', 'store']);
      return JSON.parse(output);
    }

    test('replays with its verdict', () => {
      expect(replay()).toMatchObject({ valid, repeats: true });
      expect(anomalyKinds(replay())).toEqual(anomalies);
    });

    test('replays with its fingerprint', otherMachineUnless(!isForeign), () => {
      const { same, difference, fingerprint } = replay();
      expect({ same, difference, fingerprint }).toEqual({ same: true, fingerprint: record!.fingerprint });
    });
  });
}
