import { CAMPAIGN_PAGE, FINDING_PAGES } from '../../store/campaign-folder.ts';
import { REPORT_FILE } from '../../store/run-folder.ts';

/** The URLs of the other pages. All are relative, so that they keep a server's token, and work in a copy of the store. */
export interface Links {
  readonly isServed: boolean;
  readonly home: string;
  /** These are undefined for a page that may not exist. */
  campaign(name: string): string | undefined;
  finding(campaign: string, id: string): string | undefined;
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
    run: (id) => `${home}runs/${encoded(id)}`,
    report: (id) => `${home}runs/${encoded(id)}/report`,
  };
}

/** The links of a file that is this many directories below the directory of the campaign `own`. */
export function fileLinks(own: string, depth: number): Links {
  const folder = `./${'../'.repeat(depth)}`;
  const home = `${folder}${CAMPAIGN_PAGE}`;
  return {
    isServed: false,
    home,
    campaign: (name) => (name === own ? home : undefined),
    finding: (campaign, id) =>
      campaign === own ? `${folder}${FINDING_PAGES}/${encoded(id)}.html` : undefined,
    run: () => undefined,
    report: (id) => `${folder}../../runs/${encoded(id)}/${REPORT_FILE}`,
  };
}
