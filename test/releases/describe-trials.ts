import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { anomalyKinds } from '../../src/core/spec/outcome.ts';
import { openRun } from '../../src/store/recorded-run.ts';
import { inShell } from '../cli/in-shell.ts';
import type { Requirement } from '../suite/requirements.ts';
import { copyOf } from './copy-of.ts';
import { machineFor } from './fence/machine.ts';
import { momusIn } from './fence/project.ts';
import { WALLETS } from './wallets.ts';

const RELEASE = '0.5.0';
const STORED = join(import.meta.dirname, 'stores', RELEASE);

/** Replays a stored run. Its verdict must be the same on every machine, and its history on the machine that recorded `wallet`. */
export function expectReplay(id: string, wallet: string): void {
  const { valid, anomalies, record } = openRun(join(STORED, 'store/runs', id));
  const replayed = JSON.parse(
    momusIn(copyOf(RELEASE), ['replay', id, '--runs', '0', '--json', '--store', 'store']),
  );
  expect(replayed).toMatchObject({ valid, repeats: true });
  expect(anomalyKinds(replayed)).toEqual(anomalies);
  const recordedOn = JSON.parse(readFileSync(join(STORED, 'trials', wallet, 'machine.json'), 'utf8'));
  if (!isDeepStrictEqual(recordedOn, machineFor(WALLETS[wallet]!))) return;
  const { same, difference, fingerprint } = replayed;
  expect({ same, difference, fingerprint }).toEqual({ same: true, fingerprint: record!.fingerprint });
}

/** Declares the tests of the `--interleave` findings that the release stored for one of `WALLETS`. `count` limits the replays. */
export function describeTrials(wallet: string, requirements: readonly Requirement[], count?: number): void {
  const ids = readdirSync(join(STORED, 'store/runs')).filter((id) => id.startsWith(`wallet.test-${wallet}-`));
  const canRun = requirements.every(({ isMet }) => isMet());

  describe.runIf(canRun)(`the trials of ${RELEASE} on ${wallet}`, { timeout: 600_000 }, () => {
    // The regressions below run all of them again.
    test.each(ids.slice(0, count))('%s replays', (id) => expectReplay(id, wallet));

    test('still fail as saved regressions', () => {
      const output = momusIn(copyOf(RELEASE), ['regress', `trials/${wallet}`, '--known', '--json']);
      const found = output
        .trim()
        .split('\n')
        .map((line) => JSON.parse(line).found);
      expect(found).toHaveLength(ids.length);
      expect(new Set(found)).toEqual(new Set(['still fails: race', 'still fails: half-done']));
    });

    test('stay known in a new campaign', async () => {
      const entries: Record<'id' | 'subject' | 'finding', string>[] = parse(
        readFileSync(join(STORED, 'known.yaml'), 'utf8'),
      ).findings;
      // Whether the search also reaches the race with a read depends on the order of its trials.
      const expected = entries.filter(
        ({ subject, finding }) => subject.endsWith(`"${wallet}"`) && !finding.includes('GET'),
      );
      expect(expected).toHaveLength(2);
      const campaign = ['campaign', `${wallet}.campaign.yaml`, '--known', 'known.yaml', '--no-report'];
      const { code, text } = await inShell(copyOf(RELEASE), {}, ...campaign, '--threads', '1');
      expect(code, text).toBe(0);
      const found = text.split('known findings not seen')[0];
      for (const { id } of expected) expect(found, text).toContain(id);
    });
  });
}
