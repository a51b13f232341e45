import type { Validity } from '../../../checkers/checker.ts';
import { counted } from '../../core/text/counts.ts';
import { headline } from '../../report/browser/format/headline.ts';
import { type Markup, markup } from '../../report/html/markup.ts';
import { cut } from '../../report/layout.ts';
import type { ShownCampaign } from './campaign.ts';
import { ago, COLOURS, frame, link, mark, type Site } from './frame.ts';
import type { Links } from './links.ts';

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
  site: Site,
  campaigns: readonly (ShownCampaign | UnreadableCampaign)[],
  listed: Listed,
): string {
  const { runs, total, page } = listed;
  const title = total === 0 ? 'No runs yet' : counted(total, 'run');
  return frame(
    site,
    { title: site.store, live: true },
    campaigns.length > 0 &&
      page === 1 &&
      markup`<section><h2>Campaigns</h2><table class="list"><tbody>${campaigns.map((campaign) => ('problem' in campaign ? unreadLine(campaign) : campaignLine(site.links, campaign)))}</tbody></table></section>`,
    markup`<section><h2>${title}</h2>
${total === 0 && markup`<p class="soft">momus test and momus campaign store them here.</p>`}
<table class="list"><tbody>${runs.map((run) => runLine(site.links, run))}</tbody></table></section>`,
    total > RUNS_ON_A_PAGE && pagination(page, Math.ceil(total / RUNS_ON_A_PAGE)),
  );
}

function unreadLine({ name, problem }: UnreadableCampaign): Markup {
  return markup`<tr><td class="sign"></td><td class="name">${name}</td><td class="soft" colspan="3">${problem}</td></tr>`;
}

function campaignLine(links: Links, { state: { ending }, result, startedAt }: ShownCampaign): Markup {
  const { name, verdict, counts } = result;
  const status = ending === undefined ? ', running' : ending === 'interrupted' && ', interrupted';
  return markup`<tr>
<td class="sign">${mark(verdict.valid)}</td>
<td class="name">${link(links.campaign(name), name)}</td>
<td class="${COLOURS[`${verdict.valid}`]}">${verdict.text}</td>
<td>${counted(counts.runs, 'run')}${status}</td>
<td class="soft when">${ago(startedAt)}</td>
</tr>`;
}

function runLine(links: Links, { id, valid, anomalies, hasReport, stored, problem }: ListedRun): Markup {
  const found =
    valid === true ? 'valid' : cut(anomalies.map(headline).join(', '), MAX_FINDINGS_LENGTH) || 'no verdict';
  return markup`<tr>
<td class="sign">${mark(valid ?? 'unknown')}</td>
<td class="name">${link(links.run(id), id)}</td>
<td class="${valid === false ? 'accent' : 'soft'}">${problem ?? found}</td>
<td>${hasReport && link(links.report(id), 'report')}</td>
<td class="soft when">${ago(stored)}</td>
</tr>`;
}

function pagination(page: number, last: number): Markup {
  const step = (to: number, name: string) =>
    to >= 1 && to <= last && markup`<a class="plain" href="?page=${to}">${name}</a>`;
  return markup`<nav aria-label="Pages">${step(page - 1, 'newer')} <span class="soft">${page} of ${last}</span> ${step(page + 1, 'older')}</nav>`;
}
