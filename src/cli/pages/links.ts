import { CAMPAIGN_PAGE, FINDING_PAGES } from '../../store/campaign-folder.ts';
import { COVERAGE_FILES } from '../../store/coverage-file.ts';
import { REPORT_FILE } from '../../store/run-folder.ts';

/** The URLs of the other pages. All are relative, so that they keep a server's token, and work in a copy of the store. */
export interface Links {
  readonly isServed: boolean;
  readonly home: string;
  campaign(name: string): string;
  finding(campaign: string, id: string): string;
  coverage(campaign: string): string;
  /** Only `momus serve` has a page for each run. */
  run(id: string): string | undefined;
  report(id: string): string;
}

const encoded = encodeURIComponent;

/** The links of a page of `momus serve`, whose URL has this many directories. */
export function servedLinks(depth: number): Links {
  const home = `./${'../'.repeat(depth)}`;
  return {
    isServed: true,
    home,
    campaign: (name) => `${home}campaigns/${encoded(name)}`,
    finding: (campaign, id) => `${home}campaigns/${encoded(campaign)}/${FINDING_PAGES}/${encoded(id)}`,
    coverage: (campaign) => `${home}campaigns/${encoded(campaign)}/${COVERAGE_FILES.page}`,
    run: (id) => `${home}runs/${encoded(id)}`,
    report: (id) => `${home}runs/${encoded(id)}/report`,
  };
}

/** The links of a file that is this many directories deep in the store, and belongs to the campaign `own`. */
export function fileLinks(own: string, depth: number): Links {
  const root = `./${'../'.repeat(depth)}`;
  const campaign = (name: string) => `${root}campaigns/${encoded(name)}/${CAMPAIGN_PAGE}`;
  return {
    isServed: false,
    home: campaign(own),
    campaign,
    finding: (name, id) => `${root}campaigns/${encoded(name)}/${FINDING_PAGES}/${encoded(id)}.html`,
    coverage: (name) => `${root}campaigns/${encoded(name)}/${COVERAGE_FILES.page}`,
    run: () => undefined,
    report: (id) => `${root}runs/${encoded(id)}/${REPORT_FILE}`,
  };
}
