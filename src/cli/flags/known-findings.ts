import { existsSync, mkdirSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { UsageError } from '../../core/errors/usage-error.ts';
import type { Campaign } from '../../core/spec/campaign/campaign.ts';
import { type KnownFinding, readKnownFindings, UNTRIAGED, withKnownFindings } from '../../findings/entry.ts';
import type { Finding } from '../../findings/finding.ts';
import { neededNames } from '../../findings/known.ts';
import { broadKey, ISOLATION, OUTAGE } from '../../findings/symptom.ts';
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

/** Why a finding cannot be in a known-findings file; undefined if it can. */
export function whyUnacceptable({ status, valid, fastest }: Finding): string | undefined {
  if (valid === 'crashed') return 'its runs ended with an error of the test or of Momus, and have no verdict';
  if (status === 'documented') return 'it is a documented weakness, which does not fail a job with --known';
  return fastest.isUnconfirmed && 'it is unconfirmed; momus replay decides it';
}

/**
 * `--update-known`: adds findings to the file, and returns how many were new or had untriaged traits. It leaves out unknown verdicts with
 * `isUndecided`, when some test has no other verdict.
 */
export function updateKnownFindings(
  file: string,
  findings: readonly Finding[],
  isUndecided: boolean,
): number {
  const listed = findings.filter((one) => !whyUnacceptable(one) && !(isUndecided && one.valid === 'unknown'));
  addKnownFindings(file, listed, { reason: UNTRIAGED }, '--update-known');
  return listed.filter(({ status }) => status === 'new').length;
}

/** Adds findings to the file that `flag` names, or extends their entries. Returns the findings that have changed the file. */
export function addKnownFindings(
  file: string,
  findings: readonly Finding[],
  triage: Pick<KnownFinding, 'reason' | 'link'>,
  flag: string,
): Finding[] {
  const entries = findings.map((finding) => entryOf(finding, triage));
  const { text, changed } = withKnownFindings(file, entries);
  withWriteErrors(flag, file, () => {
    mkdirSync(dirname(file), { recursive: true });
    writeAtomically(file, text);
  });
  return findings.filter(({ id }) => changed.has(id));
}

function entryOf(finding: Finding, { reason, link }: Pick<KnownFinding, 'reason' | 'link'>): KnownFinding {
  const { id, subject, summary, symptom, traits, untriaged, faultClass, upstream = [] } = finding;
  const settings = faultClass === undefined ? [] : neededNames(finding.settings ?? []);
  const parts = [
    findingName(finding, MAX_NAME_LENGTH),
    summary,
    ...needsOf(finding).map((fact) => fact.join(' ')),
  ];
  return {
    id,
    subject,
    finding: parts.filter(Boolean).join('; '),
    needs: faultClass,
    settings: settings.length > 0 ? settings : undefined,
    reason,
    link: link ?? (upstream.length === 1 ? upstream[0]!.link : undefined),
    ...traits,
    // Which anomaly shows a loss, and with which error clients see an outage, depends on the run.
    kinds: symptom === ISOLATION || untriaged?.kinds ? traits.kinds : undefined,
    errors: broadKey(symptom) !== OUTAGE || untriaged?.errors ? traits.errors : undefined,
  };
}
