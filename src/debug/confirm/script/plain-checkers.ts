import type { History } from '../../../../histories/history.ts';
import { NEMESIS } from '../../../../histories/op.ts';
import { throwUnscriptable } from './unscriptable.ts';

/** A simplified checker for a standalone script. Its code inspects `ops`, and describes a violation if it finds one. */
interface PlainChecker {
  /** The guarantee that it checks. */
  readonly promise: string;
  /** The operations that the real checker reads, and which values the code supports: scalars, lists, or none. */
  readonly operations: Readonly<Record<string, 'plain' | 'list' | 'unsupported'>>;
  readonly code: string;
}

/** Simplified checkers. Each detects only the most common violations, and reports nothing when in doubt. */
const PLAIN_CHECKERS: Readonly<Record<string, PlainChecker>> = {
  counter: {
    promise: 'a read returns the sum of all acknowledged additions',
    operations: {
      add: 'plain',
      read: 'plain',
      inc: 'unsupported',
      increment: 'unsupported',
      dec: 'unsupported',
      decrement: 'unsupported',
    },
    code: `const counter = () => () => {
  const adds = ops.filter(({ f }) => f === 'add');
  const sum = (isIn) => adds.filter(isIn).reduce((all, { asked }) => all + asked, 0);
  for (const read of ops.filter(({ f, ok }) => f === 'read' && ok)) {
    const isSure = ({ ok, end }) => ok && end < read.begin;
    const isPossible = ({ begin }) => begin < read.end;
    const least = sum((add) => (add.asked > 0 ? isSure(add) : isPossible(add)));
    const most = sum((add) => (add.asked > 0 ? isPossible(add) : isSure(add)));
    if (read.answer < least || read.answer > most) return \`read \${read.answer} where \${sum(isSure)} were acknowledged\`;
  }
};`,
  },
  uniqueIds: {
    promise: 'no id is given out twice',
    operations: { generate: 'plain' },
    code: `const uniqueIds = () => () => {
  const ids = ops.filter(({ f, ok }) => f === 'generate' && ok).map(({ answer }) => answer);
  const twice = ids.find((id, i) => ids.indexOf(id) < i);
  if (twice !== undefined) return \`the id \${twice} was given out twice\`;
};`,
  },
  lock: {
    promise: 'a lock has one holder at a time',
    operations: { acquire: 'plain', release: 'plain' },
    code: `const lock = () => () => {
  const times = ops.filter(({ f, ok }) => f === 'acquire' && ok).map(({ end, from }) => {
    const over = ops.filter((op) => op.from === from && op.f !== 'acquire' && op.begin > end).map(({ begin }) => begin);
    return { from, begin: end, end: Math.min(...over) };
  });
  for (const one of times)
    for (const other of times)
      if (one.from !== other.from && one.begin < other.begin && other.begin < one.end)
        return \`process \${other.from} got the lock while process \${one.from} held it\`;
};`,
  },
  linearizable: {
    promise: 'a read returns the last value that was written',
    operations: { read: 'plain', write: 'plain', cas: 'unsupported' },
    code: `const linearizable = () => () => {
  const writes = ops.filter(({ f }) => f === 'write');
  for (const read of ops.filter(({ f, ok }) => f === 'read' && ok)) {
    const seen = writes.filter(({ asked }) => asked === read.answer);
    const isNewer = ({ begin }) => seen.every(({ ok, end }) => ok && end < begin);
    const newer = writes.find((write) => write.ok && write.end < read.begin && isNewer(write));
    if (newer !== undefined) return \`read \${read.answer} after \${newer.asked} had been written\`;
  }
};`,
  },
  setFull: {
    promise: 'no acknowledged element is lost',
    operations: { add: 'plain', remove: 'plain', read: 'list' },
    code: `const setFull = () => () => {
  const reads = ops.filter(({ f, ok }) => f === 'read' && ok);
  const { begin } = reads.at(-1);
  const seen = reads.filter(({ end }) => end > begin).flatMap(({ answer }) => answer);
  const removed = ops.filter(({ f }) => f === 'remove').map(({ asked }) => asked);
  const lost = ops.find(({ f, ok, end, asked }) => f === 'add' && ok && end < begin && ![...seen, ...removed].includes(asked));
  if (lost !== undefined) return \`\${lost.asked} was added, but is missing from the final read\`;
};`,
  },
  totalQueue: {
    promise: 'every enqueued element is dequeued',
    operations: { enqueue: 'plain', dequeue: 'list', drain: 'list' },
    code: `const totalQueue = () => () => {
  const puts = ops.filter(({ f, ok }) => f === 'enqueue' && ok);
  const takes = ops.filter(({ f }) => f === 'dequeue' || f === 'drain');
  const out = takes.flatMap(({ answer }) => answer);
  const isEmpty = takes.some(({ f, ok, begin, answer }) => ok && (f === 'drain' || answer === null) && puts.every(({ end }) => end < begin));
  const lost = puts.filter(({ asked }) => !out.includes(asked));
  // A dequeue without a response may have removed an element.
  if (isEmpty && lost.length > takes.filter(({ ok }) => !ok).length) return \`\${lost[0].asked} was never dequeued\`;
};`,
  },
};

/** Returns the simplified version of a checker. Throws if it could disagree with the real checker on this test or history. */
export function plainChecker(name: string, test: string, history: History): PlainChecker {
  const checker = Object.hasOwn(PLAIN_CHECKERS, name) ? PLAIN_CHECKERS[name] : undefined;
  if (checker === undefined) return throwUnscriptable(`the checker ${name}() is too complex to inline`);
  if (new RegExp(`\\b${name}\\(\\s*[^)\\s]`).test(test))
    throwUnscriptable(`the checker ${name}() is too complex to inline with options`);
  for (let i = 0; i < history.length; i++) {
    const { f, key, value } = history.op(i);
    if (history.process[i] === NEMESIS || !Object.hasOwn(checker.operations, f)) continue;
    const values = checker.operations[f] === 'list' ? [value].flat() : [value];
    const isStructured = values.some((item) => typeof item === 'object' && item !== null);
    const unsupported =
      key !== undefined
        ? `${f} with keys`
        : isStructured
          ? `${f} with lists or objects`
          : checker.operations[f] === 'unsupported'
            ? f
            : undefined;
    if (unsupported !== undefined)
      throwUnscriptable(`the checker ${name}() is too complex to inline for ${unsupported}`);
  }
  return checker;
}
