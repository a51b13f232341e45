import { capitalized } from '../../../checkers/serial/report/report-lines.ts';
import type { CoverageReport } from '../../core/code-coverage/report.ts';
import type { Sources } from '../../core/code-coverage/sources.ts';
import { printable } from '../../core/text/in-quotes.ts';
import { packFiles } from '../../report/coverage/pack-files.ts';
import { pathOf } from '../../report/coverage/source-files.ts';
import {
  type CoverageSummary,
  currentFilesOf,
  type ShownRegion,
  summaryOf,
} from '../../report/coverage/summary.ts';
import { sentencesOf, shortPlaceOf, sizeOf } from '../../report/coverage/summary-text.ts';
import { type Markup, markup, type Part } from '../../report/html/markup.ts';
import { frame, link, type Site, section, table } from './frame.ts';

const REGIONS_OF_CAMPAIGN = 5;
const REGIONS_AT_FIRST = 10;

/** Renders the page with the unreached regions, the tree of all code, and its sources. `replay` is the command that replays a `RUN`. */
export function coveragePage(site: Site, report: CoverageReport, sources: Sources, replay: string): string {
  const summary = summaryOf(report);
  const regions = (shown: readonly ShownRegion[]) =>
    regionTable(shown, ({ file, line, name }) => {
      const target = printable(`${pathOf(file, sources)}:${line}:${name}`);
      return `#${encodeURIComponent(target)}`;
    });
  const rest = summary.regions.slice(REGIONS_AT_FIRST);
  const index = [
    summarySection(summary),
    section(
      'Largest regions that never ran',
      regions(summary.regions.slice(0, REGIONS_AT_FIRST)),
      rest.length > 0 && markup`<details><summary>${rest.length} more</summary>${regions(rest)}</details>`,
    ),
    section(
      'All code',
      markup`<input class="plain" type="search" placeholder="Find a function or file" aria-label="Find a function or file">
<div id="tree" data-files="${packFiles(currentFilesOf(report), sources)}"></div>`,
    ),
  ];
  const hasRuns = report.programs.some(({ functions }) => functions.some(({ run }) => run !== undefined));
  return frame(
    site,
    { title: 'Code coverage', name: 'coverage' },
    markup`<div id="index">${index}</div>
<div id="source"><p class="soft">Choose a function to see its lines. ${hasRuns && markup`A function that ran names a run that reaches it, for <code>${replay}</code>.`}</p></div>`,
  );
}

/** Renders the part of a campaign's page that links to the coverage page at `url`. */
export function coverageSection(summary: CoverageSummary, url: string): Part {
  return summarySection(
    summary,
    summary.regions.length > 0 && markup`<h3>Largest regions that never ran</h3>`,
    regionTable(summary.regions.slice(0, REGIONS_OF_CAMPAIGN), () => undefined),
    summary.totals.length > 0 && markup`<p>${link(url, 'All packages, files and functions')}</p>`,
  );
}

function summarySection(summary: CoverageSummary, ...content: readonly Part[]): Markup {
  const [headline, ...notes] = sentencesOf(summary).map(capitalized);
  return markup`<section><h2>${headline}</h2>${notes.map((note) => markup`<p class="line">${note}</p>`)}${content}</section>`;
}

function regionTable(
  regions: readonly ShownRegion[],
  urlOf: (region: ShownRegion) => string | undefined,
): Part {
  const rows = regions.map((region) => [
    sizeOf(region),
    link(urlOf(region), region.name),
    shortPlaceOf(region),
  ]);
  return table('', ['size', 'first function', 'file'], rows);
}
