import type { Validity } from '../../../../checkers/checker.ts';
import { counted } from '../../../core/text/counts.ts';
import { headline } from '../../../report/browser/format/headline.ts';
import { type Markup, markup } from '../../../report/html/markup.ts';
import { cut } from '../../../report/layout.ts';
import type { CampaignState } from '../watched-campaign.ts';
import { campaignLine } from './campaign.ts';
import { ago, frame, mark } from './frame.ts';

/** The number of runs per page of the overview. */
export const RUNS_ON_A_PAGE = 100;

/** Maximum displayed length of a run's findings. The run's own page has the full text. */
const MAX_FINDINGS_LENGTH = 160;

/** The summary of a stored run in the list. */
export interface ListedRun {
  readonly id: string;
  /** Undefined if the run is in progress or was cut short. */
  readonly valid: Validity | undefined;
  readonly anomalies: readonly string[];
  readonly hasReport: boolean;
  /** When the run was stored, in ms since the epoch. */
  readonly stored: number;
  /** Why the run cannot be read. */
  readonly problem?: string;
}

/** A campaign that could not be read. */
export interface UnreadableCampaign {
  readonly name: string;
  readonly problem: string;
}

/** One page of the stored runs, newest first. */
export interface Listed {
  readonly runs: readonly ListedRun[];
  readonly total: number;
  /** The page number, from 1. */
  readonly page: number;
}

/** Renders the overview of the store: campaigns, then runs. */
export function overviewPage(
  store: string,
  campaigns: readonly (CampaignState | UnreadableCampaign)[],
  listed: Listed,
): string {
  const { runs, total, page } = listed;
  const title = total === 0 ? 'No runs yet' : counted(total, 'run');
  return frame(
    { title: store, store, root: './', live: true },
    campaigns.length > 0 &&
      page === 1 &&
      markup`<section><h2>Campaigns</h2><table><tbody>${campaigns.map((campaign) => ('problem' in campaign ? unreadLine(campaign) : campaignLine(campaign)))}</tbody></table></section>`,
    markup`<section><h2>${title}</h2>
${total === 0 && markup`<p class="soft">momus test and momus campaign store them here.</p>`}
<table><tbody>${runs.map(runLine)}</tbody></table></section>`,
    total > RUNS_ON_A_PAGE && pagination(page, Math.ceil(total / RUNS_ON_A_PAGE)),
  );
}

function unreadLine({ name, problem }: UnreadableCampaign): Markup {
  return markup`<tr><td class="name">${name}</td><td class="soft" colspan="4">${problem}</td></tr>`;
}

function runLine({ id, valid, anomalies, hasReport, stored, problem }: ListedRun): Markup {
  const found =
    valid === true ? 'valid' : cut(anomalies.map(headline).join(', '), MAX_FINDINGS_LENGTH) || 'no verdict';
  const href = `runs/${encodeURIComponent(id)}`;
  return markup`<tr>
<td class="sign">${mark(valid ?? 'unknown')}</td>
<td class="name"><a href="${href}">${id}</a></td>
<td class="${valid === false ? 'accent' : 'soft'}">${problem ?? found}</td>
<td>${hasReport && markup`<a href="${href}/report">report</a>`}</td>
<td class="soft when">${ago(stored)}</td>
</tr>`;
}

function pagination(page: number, last: number): Markup {
  const link = (to: number, name: string) =>
    to >= 1 && to <= last && markup`<a class="plain" href="?page=${to}">${name}</a>`;
  return markup`<nav aria-label="Pages">${link(page - 1, 'newer')} <span class="soft">${page} of ${last}</span> ${link(page + 1, 'older')}</nav>`;
}
