import { type Finding, type Logged, MESSAGE } from '../format/header.ts';
import { headline, headlineOf } from '../format/headline.ts';
import { counted, faultName } from '../format/names.ts';
import { duration, isTimed, moment } from '../run/clock.ts';
import { completionLabel, invocationLabel } from '../run/operation-labels.ts';
import { type Run, spanOf } from '../run/run.ts';
import { type Store, useView } from '../view/store.ts';
import { Chain } from './chain.tsx';
import { ClusterTimeline } from './cluster-timeline.tsx';
import { Command } from './command.tsx';
import { Cycle } from './cycle.tsx';
import { Facts } from './facts.tsx';
import { LastSyncs } from './last-syncs.tsx';
import { Message, pointsAt } from './message.tsx';
import { Stack } from './stack.tsx';
import { Statements } from './statements.tsx';
import { Trail } from './trail.tsx';
import { Marked, Values } from './values.tsx';

/** The maximum number of faults to list. A longer list would suggest that all of them matter. */
const MAX_FAULTS = 4;

/** The side panel: a description of the violation, its counterexample, and the commands that reproduce it. */
export function Story({ store }: { readonly store: Store }) {
  const { run } = store;
  const { findings, commands } = run.header;
  const number = useView(store, (view) => view.finding);
  const finding = findings[number];
  return (
    <>
      {finding === undefined ? <NoViolation run={run} /> : <Violation store={store} finding={finding} />}
      {finding === undefined && <RunSummary run={run} />}
      {commands.length > 0 && (
        <section>
          <h2>Reproduce</h2>
          {commands.map(([does, command]) => (
            <Command key={command} does={does} command={command} />
          ))}
        </section>
      )}
      {finding !== undefined && <RunSummary run={run} />}
    </>
  );
}

function Violation({ store, finding }: { readonly store: Store; readonly finding: Finding }) {
  const { checker, kind, meaning, stack, event, edges, since, values = [] } = finding;
  const [title, about] = headlineOf(finding);
  const textLines = textLinesOf(finding);
  return (
    <>
      <p class="kicker">
        <b>✗ {checker}</b> found a violation
      </p>
      <h1>
        {title}
        <em>{about}</em>
      </h1>
      <Message store={store} finding={finding} />
      {store.run.header.hints?.map((hint) => (
        <p key={hint}>{hint}</p>
      ))}
      {textLines > 0 && (
        <pre class={checker === 'serial-runs' ? 'unclipped' : ''}>
          {stack.slice(0, textLines).join('\n').replace(/^\n/, '')}
        </pre>
      )}
      {!isInMessage(finding) && <Stack lines={stack.slice(textLines)} />}
      {since !== undefined && since + finding.ops.length > 0 && (
        <h2>{since === 0 ? 'Before that' : `From ${moment(since)}, when it still held`}</h2>
      )}
      <Operations store={store} finding={finding} />
      {finding.timeline && <ClusterTimeline store={store} timeline={finding.timeline} />}
      <Statements store={store} finding={finding} />
      {values.length > 0 && <Values store={store} values={values} />}
      <ViolationSwitcher store={store} />
      {meaning !== '' && (
        <p class="meaning">
          <b>{kind}</b>: {meaning}
        </p>
      )}
      {edges.length > 0 && (
        <section>
          <h2>Why no order explains this</h2>
          <Cycle run={store.run} finding={finding} />
        </section>
      )}
      <Chain store={store} finding={finding} />
      {!finding.timeline && <RelatedFaults store={store} finding={finding} />}
      <Trail store={store} finding={finding} />
      {event === null && <LastSyncs store={store} finding={finding} />}
    </>
  );
}

/** The number of lines at the start of `stack` that are no frames, but an invariant's details, a trial's comparison or the rest of an assertion's message. */
function textLinesOf({ checker, stack }: Finding): number {
  if (checker === 'promises' || checker === 'serial-runs') return stack.length;
  return checker === 'failures' ? stack.findLastIndex((line) => !line.startsWith('at ')) + 1 : 0;
}

/** Whether the stack is a single line that the message already contains. */
function isInMessage({ stack, [MESSAGE]: message }: Finding): boolean {
  const [line = '', ...more] = stack;
  return more.length === 0 && message.join('').includes(line.trim());
}

function NoViolation({ run: { header } }: { readonly run: Run }) {
  const unknownChecks = header.checks.filter(({ valid }) => valid === 'unknown');
  return header.valid === true ? (
    <>
      <p class="kicker">✓ valid</p>
      <h1>No violation found{header.doubts.length > 0 && ', but this pass proves little'}</h1>
      <BlindSpots doubts={header.doubts} />
      {header.remarks?.map((remark) => (
        <p key={remark}>{remark}</p>
      ))}
    </>
  ) : (
    <>
      <p class="kicker">? unknown</p>
      <h1>The check is incomplete</h1>
      {unknownChecks.map(({ name, text }) => (
        <p key={name}>
          {name}: {text}
        </p>
      ))}
      <BlindSpots doubts={header.doubts} />
      {header.remarks?.map((remark) => (
        <p key={remark}>{remark}</p>
      ))}
    </>
  );
}

function BlindSpots({ doubts }: { readonly doubts: readonly string[] }) {
  if (doubts.length === 0) return null;
  return (
    <>
      <p>Blind spots:</p>
      <ul class="doubts">
        {doubts.map((doubt) => (
          <li key={doubt}>! {doubt}</li>
        ))}
      </ul>
    </>
  );
}

function Operations({ store, finding }: { readonly store: Store; readonly finding: Finding }) {
  const { run } = store;
  const { ops, names, keys, witnesses, logged, values = [] } = finding;
  if (ops.length === 0) return null;
  return (
    <ol class="operations">
      {ops.map((op, i) => {
        const answer = completionLabel(run, op);
        const node = run.nodeOf(op);
        const took = run.end(op) - run.op.start[op]!;
        const account = logged.filter((entry) => entry.op === op);
        if (account.length > 0)
          return <LogEntries key={op} store={store} number={i + 1} account={account} read={run.end(op)} />;
        return (
          <li key={op}>
            {i > 0 && <small>{gapBetween(run, ops[i - 1]!, op)}</small>}
            <button type="button" {...pointsAt(store, op)}>
              <i class="badge">{i + 1}</i>
              <code>
                {names[i]} <Marked text={invocationLabel(run, op, keys)} values={values} />
              </code>
              <span class={answerClass(answer)} title={answer}>
                {answer}
              </span>
              <span class="where">
                {run.clientOf(op)}
                {node !== '' && node !== run.clientOf(op) && ` at ${node}`}, {moment(run.op.start[op]!)}
                {isTimed() ? `, took ${duration(took)}` : ` to ${run.end(op)}`}
                {witnesses.includes(op) && '; shown only to order the other operations'}
              </span>
            </button>
          </li>
        );
      })}
    </ol>
  );
}

/** Results longer than this many characters get a line of their own. */
const SHORT_ANSWER = 14;

function answerClass(answer: string): string {
  if (answer === 'ok') return 'answer';
  return answer.length > SHORT_ANSWER ? 'answer value long' : 'answer value';
}

interface LogEntriesProps {
  readonly store: Store;
  readonly number: number;
  readonly account: readonly Logged[];
  readonly read: number;
}

/** Entries of a node's own log. A click moves the cursor to the entry's time. */
function LogEntries({ store, number, account, read }: LogEntriesProps) {
  const { node } = account[0]!;
  return (
    <li class="account">
      <i class="badge">{number}</i> <b>{store.run.header.nodes[node]}'s log</b>{' '}
      <span class="soft">read at {moment(read)}</span>
      {account.map(({ text, time }, i) => (
        <button type="button" key={i} disabled={time === null} onClick={() => store.goTo(time!)}>
          <code>{text || 'no matching entry'}</code>
          <span class="soft">{time !== null && moment(time)}</span>
        </button>
      ))}
    </li>
  );
}

function gapBetween(run: Run, before: number, op: number): string {
  const gap = run.op.start[op]! - run.end(before);
  if (gap < 0) return 'concurrently';
  if (gap === 0 && isTimed()) return 'at once';
  return isTimed() ? `${duration(gap)} later` : 'later';
}

/** Buttons to switch between violations, labelled with their keys if those are distinct, and otherwise numbered. */
function ViolationSwitcher({ store }: { readonly store: Store }) {
  const { findings } = store.run.header;
  const number = useView(store, (view) => view.finding);
  if (findings.length < 2) return null;
  const names = findings.map(({ keys, kind }) => keys.join(' ') || headline(kind));
  const areDistinct = new Set(names).size === names.length;
  return (
    <nav class="others" aria-label="Violations">
      <span class="soft">{findings.length} violations</span>
      {findings.map(({ kind }, i) => (
        <button
          type="button"
          key={i}
          aria-pressed={i === number}
          title={headline(kind)}
          onClick={() => store.open(i)}
        >
          {areDistinct ? names[i] : i + 1}
        </button>
      ))}
    </nav>
  );
}

/**
 * Lists the faults that were active during the counterexample, or the latest of them if there are many. For a violation that is a
 * single event, lists the latest faults before that event.
 */
function RelatedFaults({ store, finding }: { readonly store: Store; readonly finding: Finding }) {
  const { run } = store;
  const { begin, end } = spanOf(run, finding) ?? { begin: 0, end: -1 };
  const isSingleEvent = finding.event !== null;
  const { suspects } = finding;
  const all = run.header.faults.map((fault, id) => ({ ...fault, id }));
  const during =
    suspects?.faults.map((id) => all[id]!) ??
    all.filter((fault) => fault.begin <= end && (isSingleEvent || fault.end >= begin)).reverse();
  if (during.length === 0) return null;
  const shown = during.slice(0, MAX_FAULTS).sort((a, b) => a.id - b.id);
  const more = during.length - shown.length;
  const title = suspects?.title.replace(/^./, (first) => first.toUpperCase()) ?? 'Active faults';
  return (
    <section>
      <h2>{isSingleEvent ? 'Earlier faults' : title}</h2>
      <ul class="faults">
        {shown.map(({ id, kind, text, damaged, begin: from, end: to, isPermanent }) => (
          <li key={id}>
            <button type="button" onClick={() => store.select({ kind: 'fault', id })}>
              <b>{faultName(kind)}</b> {text}
              {damaged !== undefined && `; damaged ${damaged}`}{' '}
              <span class="soft">
                {isPermanent
                  ? `from ${moment(from)} on`
                  : moment(from) === moment(to)
                    ? `at ${moment(from)}`
                    : `${moment(from)} to ${moment(to)}`}
              </span>
            </button>
          </li>
        ))}
      </ul>
      {more > 0 && <p class="soft">{suspects ? `and ${more} more` : `after ${more} earlier ones`}</p>}
    </section>
  );
}

function RunSummary({ run }: { readonly run: Run }) {
  const { facts, checks, counts, timed } = run.header;
  const { operations = run.op.start.length, faults, messages } = counts ?? {};
  const totals = [
    counted(operations, 'operation'),
    ...(faults === undefined ? [] : [counted(faults, 'fault')]),
    ...(messages ? [counted(messages, 'message')] : []),
  ];
  return (
    <section>
      <h2>The run</h2>
      <Facts rows={facts} />
      <ul class="checks">
        {checks.map(({ name, valid, text }) => (
          <li key={name}>
            <b class={valid === false ? 'accent' : ''}>{MARKS[String(valid)]}</b> {name}{' '}
            <span class="soft">{text}</span>
          </li>
        ))}
      </ul>
      <p class="soft">
        {totals.join(', ')}
        {!timed && '; the history has no times, so events are numbered'}
      </p>
    </section>
  );
}

const MARKS: Readonly<Record<string, string>> = { true: '✓', false: '✗', unknown: '?', vacuous: '-' };
