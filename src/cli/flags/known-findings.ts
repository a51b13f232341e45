import { existsSync, mkdirSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { UsageError } from '../../core/errors/usage-error.ts';
import type { Campaign } from '../../core/spec/campaign/campaign.ts';
import type { Finding } from '../../search/findings/findings.ts';
import {
  type KnownFinding,
  readKnownFindings,
  withKnownFindings,
} from '../../search/findings/known-findings.ts';
import { writeAtomically } from '../../store/atomic-write.ts';
import { findingName, needsOf } from '../reports/finding-list.ts';
import { withWriteErrors } from '../reports/report-file.ts';
import type { CampaignFlags } from './flags.ts';

const MAX_NAME_LENGTH = 120;

/** Reads the known-findings file that the flags name. Returns undefined if they name no file. Throws a `UsageError`. */
export function knownFindingsOf(
  { known, updateKnown }: Partial<Pick<CampaignFlags, 'known' | 'updateKnown'>>,
  { expect }: Pick<Campaign, 'expect'> = { expect: 'valid' },
): readonly KnownFinding[] | undefined {
  const file = known ?? updateKnown;
  if (file === undefined) return undefined;
  if (expect === 'bugs-found') throw new UsageError('known findings need a campaign file or a server');
  if (updateKnown !== undefined && resolve(updateKnown) !== resolve(file))
    throw new UsageError('--update-known reads the file that it updates; leave out --known');
  if (existsSync(file)) return readKnownFindings(file);
  if (updateKnown === undefined)
    throw new UsageError(`--known: ${file}: no such file; --update-known ${file} creates it`);
  return [];
}

/**
 * Adds findings to the file and returns how many were new or had untriaged traits. Crashed runs, unconfirmed findings and documented
 * weaknesses are not added. Nor are unknown verdicts with `isUndecided`, when some test has no other verdict.
 */
export function updateKnownFindings(
  file: string,
  findings: readonly Finding[],
  isUndecided: boolean,
): number {
  const listed = findings.filter(
    ({ status, valid, fastest }) =>
      status !== 'documented' &&
      (valid === false || (valid === 'unknown' && !isUndecided)) &&
      !fastest.isUnconfirmed,
  );
  const entries = listed.map((finding): KnownFinding => {
    const { id, subject, summary, traits, also } = finding;
    const parts = [
      findingName(finding, MAX_NAME_LENGTH),
      summary,
      ...needsOf(finding).map((fact) => fact.join(' ')),
    ];
    return {
      id,
      subject,
      finding: parts.filter(Boolean).join('; '),
      reason: 'not triaged yet',
      ...traits,
      also,
    };
  });
  const text = withKnownFindings(file, entries);
  withWriteErrors('--update-known', file, () => {
    mkdirSync(dirname(file), { recursive: true });
    writeAtomically(file, text);
  });
  return listed.filter(({ status }) => status === 'new').length;
}
