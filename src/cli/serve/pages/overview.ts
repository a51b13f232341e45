import type { Validity } from '../../../../checkers/checker.ts';
import { counted } from '../../../core/text/counts.ts';
import { headline } from '../../../report/browser/format/headline.ts';
import { cut } from '../../../report/layout.ts';
import { type Markup, markup } from '../markup.ts';
import type { CampaignSight } from '../watched-campaign.ts';
import { campaignLine } from './campaign.ts';
import { ago, frame, mark } from './frame.ts';

/** The number of runs per page of the overview. */
export const RUNS_ON_A_PAGE = 100;

/** Maximum displayed length of a run's findings. The run's own page has the full text. */
const LONGEST = 160;

/** The summary of a stored run in the list. */
export interface ListedRun {
  readonly id: string;
  /** Undefined if the run is in progress or was cut short. */
  readonly valid: Validity | undefined;
  readonly anomalies: readonly string[];
  readonly hasReport: boolean;
  /** When it was stored, ms since 1970. */
  readonly stored: number;
  /** Why it can't be read. */
  readonly problem?: string;
}

/** A campaign that could not be read. */
export interface Unread {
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

/** The store at a glance: campaigns, then runs. */
export function overviewPage(
  store: string,
  campaigns: readonly (CampaignSight | Unread)[],
  listed: Listed,
): string {
  const { runs, total, page } = listed;
  const title = total === 0 ? 'No runs yet' : counted(total, 'run');
  return frame(
    { title: store, store, live: true },
    campaigns.length > 0 &&
      page === 1 &&
      markup`<section><h2>Campaigns</h2><table><tbody>${campaigns.map((one) => ('problem' in one ? unreadLine(one) : campaignLine(one)))}</tbody></table></section>`,
    markup`<section><h2>${title}</h2>
${total === 0 && markup`<p class="soft">momus test and momus campaign store them here.</p>`}
<table><tbody>${runs.map(runLine)}</tbody></table></section>`,
    total > RUNS_ON_A_PAGE && pages(page, Math.ceil(total / RUNS_ON_A_PAGE)),
  );
}

function unreadLine({ name, problem }: Unread): Markup {
  return markup`<tr><td class="name">${name}</td><td class="soft" colspan="4">${problem}</td></tr>`;
}

function runLine({ id, valid, anomalies, hasReport, stored, problem }: ListedRun): Markup {
  const found = valid === true ? 'valid' : cut(anomalies.map(headline).join(', '), LONGEST) || 'no verdict';
  const href = `/runs/${encodeURIComponent(id)}`;
  return markup`<tr>
<td class="sign">${mark(valid ?? 'unknown')}</td>
<td class="name"><a href="${href}">${id}</a></td>
<td class="${valid === false ? 'accent' : 'soft'}">${problem ?? found}</td>
<td>${hasReport && markup`<a href="${href}/report">report</a>`}</td>
<td class="soft when">${ago(stored)}</td>
</tr>`;
}

function pages(page: number, last: number): Markup {
  const link = (to: number, name: string) =>
    to >= 1 && to <= last && markup`<a class="plain" href="/?page=${to}">${name}</a>`;
  return markup`<nav aria-label="Pages">${link(page - 1, 'newer')} <span class="soft">${page} of ${last}</span> ${link(page + 1, 'older')}</nav>`;
}
