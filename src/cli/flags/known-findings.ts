import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { UsageError } from '../../core/errors/usage-error.ts';
import type { Campaign } from '../../core/spec/campaign/campaign.ts';
import type { Entry } from '../../findings/entry.ts';
import { whyUnacceptable, withEvidence } from '../../findings/evidence.ts';
import type { Finding } from '../../findings/finding.ts';
import { findingName, needsOf } from '../reports/finding-list.ts';
import type { CampaignFlags } from './flags.ts';
import { readKnownFindings, updateKnownFile } from './known-file.ts';

const MAX_NAME_LENGTH = 120;

/** The reason of an entry that `--update-known` has added. */
const UNTRIAGED = 'not triaged yet';

type Triage = Pick<Entry, 'reason' | 'link'>;

/** Reads the known-findings file that the flags name. Returns undefined if they name no file. Throws a `UsageError`. */
export function knownFindingsOf(
  { known, updateKnown }: Partial<Pick<CampaignFlags, 'known' | 'updateKnown'>>,
  { expect }: Pick<Campaign, 'expect'> = { expect: 'valid' },
): readonly Entry[] | undefined {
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
 * `--update-known`: adds findings to the file, and returns how many were new or had untriaged traits. It leaves out unknown verdicts with
 * `hasUnknownTest`, when some test has no other verdict.
 */
export async function updateKnownFindings(
  file: string,
  findings: readonly Finding[],
  hasUnknownTest: boolean,
): Promise<number> {
  const listed = findings.filter(
    (one) => !whyUnacceptable(one) && !(hasUnknownTest && one.valid === 'unknown'),
  );
  await addKnownFindings(file, listed, { reason: UNTRIAGED }, '--update-known');
  return listed.filter(({ status }) => status === 'new').length;
}

/** Adds findings to the file that `flag` names, or extends their entries. Returns the findings that have changed the file. */
export async function addKnownFindings(
  file: string,
  findings: readonly Finding[],
  triage: Triage,
  flag: string,
): Promise<Finding[]> {
  const updates = findings.map((finding) => ({
    id: finding.id,
    apply: (existing?: Entry) => withEvidence(withTriage(existing, finding, triage), finding),
  }));
  const changed = await updateKnownFile(file, updates, flag);
  return findings.filter(({ id }) => changed.has(id));
}

function withTriage(existing: Entry | undefined, finding: Finding, { reason, link }: Triage): Entry {
  const { id, subject, summary, upstream = [] } = finding;
  const parts = [
    findingName(finding, MAX_NAME_LENGTH),
    summary,
    ...needsOf(finding).map((fact) => fact.join(' ')),
  ];
  const entry = existing ?? { id, subject, finding: parts.filter(Boolean).join('; '), reason };
  return {
    ...entry,
    reason: entry.reason === UNTRIAGED ? reason : entry.reason,
    link: entry.link ?? link ?? (upstream.length === 1 ? upstream[0]!.link : undefined),
  };
}
