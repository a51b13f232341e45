import { join } from 'node:path';
import type { CoverageReport } from '../../../core/code-coverage/report.ts';
import { UsageError } from '../../../core/errors/usage-error.ts';
import { statUserPath } from '../../../core/runtime/stat-user-path.ts';
import { counted } from '../../../core/text/counts.ts';
import { inQuotes, printable } from '../../../core/text/in-quotes.ts';
import { EXIT } from '../../../findings/exit-codes.ts';
import { type FoundFunction, lookUp } from '../../../report/coverage/lookup.ts';
import { sourcesOf } from '../../../report/coverage/source-files.ts';
import { currentFilesOf } from '../../../report/coverage/summary.ts';
import { placeOf, sentencesOf, sizeOf } from '../../../report/coverage/summary-text.ts';
import { sanitizeName, table } from '../../../report/layout.ts';
import { CampaignFolder } from '../../../store/campaign-folder.ts';
import { COVERAGE_FILES, RUN_COVERAGE, readCoverage } from '../../../store/coverage-file.ts';
import { Store } from '../../../store/store.ts';
import { choose } from '../../flags/choose.ts';
import type { ListFlags } from '../../flags/flags.ts';
import { locatedSummaryOf } from '../../reports/coverage.ts';
import { jsonOutput } from '../../terminal/json-output.ts';
import type { Terminal } from '../../terminal/terminal.ts';

/** `momus list coverage`: prints the regions that never ran, or the functions that match a text. Returns the exit code. */
export function listCoverage(text: string | undefined, flags: ListFlags, { out }: Terminal): number {
  const [directory, report] = latestCoverage(new Store(flags.store), flags.campaign);
  const sources = sourcesOf(report);
  if (!flags.json) out(`from ${printable(directory)}`);
  if (text === undefined) {
    const coverage = locatedSummaryOf(report, sources);
    const rows = coverage.regions.map((region) => [
      sizeOf(region),
      sanitizeName(region.name),
      printable(placeOf(region)),
    ]);
    const regions = rows.length > 0 ? ['largest regions that never ran:', table(rows, '  ')] : [];
    out(flags.json ? jsonOutput({ directory, coverage }) : [...sentencesOf(coverage), ...regions].join('\n'));
    return EXIT.valid;
  }
  const { matches, functions } = lookUp(currentFilesOf(report), text, sources);
  if (flags.json) out(jsonOutput({ directory, matches, functions }));
  else if (matches === 0) out(`no measured function, package or file matches ${inQuotes(text)}`);
  else {
    const rest = matches - functions.length;
    const omitted = rest > 0 ? [`and ${counted(rest, 'more function')}; use a longer name to see them`] : [];
    out([...functions.flatMap(describe).map(printable), ...omitted].join('\n'));
  }
  return EXIT.valid;
}

function describe(one: FoundFunction): string[] {
  const { name, hasRun, lines, linesRun, missed, run, callers } = one;
  const called = callers.map(
    (caller) => `${sanitizeName(caller.name)} (${caller.hasRun ? 'ran' : 'never ran'})`,
  );
  const facts = [
    !hasRun ? 'never ran' : lines > 0 ? `${linesRun} of ${counted(lines, 'line')} ran` : 'ran',
    missed.length > 0 && `missed ${missed.join(', ')}`,
    run !== undefined && `reached by ${run}`,
    called.length > 0 && `called by ${called.join(', ')}`,
  ];
  return [`${sanitizeName(name)}  ${placeOf(one)}`, `  ${facts.filter(Boolean).join('; ')}`];
}

/** The coverage of this campaign, or else the newest in the store. Throws a `UsageError` if there is none. */
function latestCoverage(store: Store, campaign: string | undefined): [directory: string, CoverageReport] {
  const stored = store.campaignNames();
  const names =
    campaign === undefined || stored.length === 0 ? stored : [choose(campaign, stored, '--campaign')];
  const directories = names.map((name) => new CampaignFolder(store.folder, name).path);
  if (campaign === undefined) directories.push(join(store.folder, RUN_COVERAGE));
  const timeOf = (directory: string) => statUserPath(join(directory, COVERAGE_FILES.data))?.mtimeMs ?? 0;
  for (const directory of directories.sort((a, b) => timeOf(b) - timeOf(a))) {
    const report = readCoverage(directory);
    if (report !== undefined) return [directory, report];
  }
  throw new UsageError(
    `no code coverage${campaign === undefined ? '' : ` of ${inQuotes(campaign)}`} is stored in ${store.folder}; run a server's campaign, or momus test --coverage`,
  );
}
