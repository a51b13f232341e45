import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import type { Requirement } from '../suite/requirements.ts';
import { jsonAt, textAt } from '../suite/warm-commands.ts';
import { copyOf } from './copy-of.ts';
import { describeReplay } from './describe-replay.ts';

interface Trials {
  /** An entry of `WALLETS`. */
  readonly wallet: string;
  readonly needs?: readonly Requirement[];
  readonly tags?: string[];
  /** The run whose replay does not get `tags`. */
  readonly onCommit?: string;
}

/** Declares the tests of the `--interleave` findings that a release stored. */
export function describeTrials(release: string, { wallet, needs = [], tags = [], onCommit }: Trials): void {
  const stored = join(import.meta.dirname, 'stores', release);
  const ids = readdirSync(join(stored, 'store/runs')).filter((id) => id.startsWith(`wallet.test-${wallet}-`));
  const canRun = needs.every(({ isMet }) => isMet());
  for (const id of ids)
    describeReplay(release, id, { like: wallet, canRun, tags: id === onCommit ? [] : tags });

  describe.runIf(canRun)(`the trials of ${release} on ${wallet}`, { timeout: 600_000, tags }, () => {
    test('still fail as saved regressions', async () => {
      const results = await jsonAt(copyOf(release), 'regress', `trials/${wallet}`, '--known');
      const found = results.map((result) => result.found);
      expect(found).toHaveLength(ids.length);
      expect(new Set(found)).toEqual(new Set(['still fails: race', 'still fails: half-done']));
    });

    test('stay known in a new campaign', async () => {
      const entries: Record<'id' | 'subject' | 'finding', string>[] = parse(
        readFileSync(join(stored, 'known.yaml'), 'utf8'),
      ).findings;
      // Whether the search also reaches the race with a read depends on the order of its trials.
      const expected = entries.filter(
        ({ subject, finding }) => subject.endsWith(`"${wallet}"`) && !finding.includes('GET'),
      );
      expect(expected).toHaveLength(2);
      const campaign = ['campaign', `${wallet}.campaign.yaml`, '--known', 'known.yaml', '--no-report'];
      const { code, text } = await textAt(copyOf(release), ...campaign, '--threads', '1');
      expect(code, text).toBe(0);
      const found = text.split('known findings not seen')[0];
      for (const { id } of expected) expect(found, text).toContain(id);
    });
  });
}
