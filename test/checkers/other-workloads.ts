import { EdnDecoder } from '../../histories/edn/decoder.ts';
import type { History } from '../../histories/history.ts';
import { normalizeValues } from '../../histories/shapes/normalize.ts';

/** A workload of Jepsen or Maelstrom: a right history and a wrong one, and the kind of violation in that. */
export interface Workload {
  readonly right: readonly string[];
  readonly wrong: readonly string[];
  readonly kind: string;
}

/** An operation: process, function, value, and after `=` its answer, `fail` or `info`; after `|` further fields. */
const OPERATION = /^(\d+) (\S+) (.+?)(?: = (.+?)| (fail|info))?(?: \| (.+))?$/;

/** The history of these operations, one after another, as their tools record it. */
export function recorded(operations: readonly string[]): History {
  const decoder = new EdnDecoder('history.edn');
  for (const text of operations) {
    const [, process, f, value, answer = value, type = 'ok', more = ''] = OPERATION.exec(text)!;
    const event = (kind: string, held: string) =>
      `{:process ${process}, :type :${kind}, :f :${f}, :value ${held}, ${more}}\n`;
    decoder.push(event('invoke', value!) + event(type, answer!));
  }
  return normalizeValues(decoder.end()).history;
}

const locked = (client: number, fence: number) => `{:client "c${client}" :fence ${fence} :uid "u"}`;
const acquire = (client: number, fence = 0) => `${client} acquire "u" = ${locked(client, fence)}`;
const release = (client: number) => `${client} release "u" = ${locked(client, 0)}`;
const row = (value: number, time: string) => `{:val ${value} :sts ${time} :proc 0 :node 1 :tb 0}`;
const EARLY = '14804900000000000010000000001';
const LATE = '14804900000000000010000000002';

/** By the names in `docs/jepsen-and-maelstrom.md`. */
export const WORKLOADS: Readonly<Record<string, Workload>> = {
  'linearizable-register': {
    right: ['0 write [x 1]', '0 cas [x [1 2]]', '1 read [x nil] = [x 2]', '1 read [y nil]'],
    wrong: ['0 write [x 1]', '0 cas [x [1 2]]', '1 read [x nil] = [x 1]'],
    kind: 'stale-read',
  },
  append: {
    right: ['0 txn [[:append x 1]]', '1 txn [[:r x nil]] = [[:r x [1]]]'],
    wrong: ['0 txn [[:append x 1]]', '1 txn [[:r x nil]] = [[:r x []]]'],
    kind: 'G-single-item-realtime',
  },
  wr: {
    right: ['0 txn [[:w x 1]]', '1 txn [[:r x nil]] = [[:r x 1]]'],
    wrong: ['0 txn [[:w x 1]]', '1 txn [[:r x nil]] = [[:r x 2]]'],
    kind: 'garbage-read',
  },
  bank: {
    right: ['0 read nil = {0 10, 1 0}', '0 transfer {:from 0 :to 1 :amount 4}', '1 read nil = {0 6, 1 4}'],
    wrong: ['0 read nil = [10 0]', '0 transfer {:from 0 :to 1 :amount 4}', '1 read nil = [6 0]'],
    kind: 'wrong-total',
  },
  'long-fork': {
    right: [
      '0 write [[:w 0 1]]',
      '0 write [[:w 1 1]]',
      '1 read [[:r 0 nil] [:r 1 nil]] = [[:r 0 1] [:r 1 nil]]',
    ],
    wrong: [
      '0 write [[:w 0 1]]',
      '0 write [[:w 1 1]]',
      '1 read [[:r 0 nil] [:r 1 nil]] = [[:r 0 1] [:r 1 nil]]',
      '2 read [[:r 0 nil] [:r 1 nil]] = [[:r 0 nil] [:r 1 1]]',
    ],
    kind: 'long-fork',
  },
  'causal-reverse, comments': {
    right: ['0 write [7 1]', '0 write [7 2]', '1 read [7 nil] = [7 #{1 2}]', '1 read [7 nil] = [7 #{1}]'],
    wrong: ['0 write [7 1]', '0 write [7 2]', '1 read [7 nil] = [7 #{2}]'],
    kind: 'causal-reverse',
  },
  causal: {
    right: [
      '0 read-init [7 nil] = [7 0] | :link :init, :position 10',
      '0 write [7 1] | :link 10, :position 11',
      '0 read [7 nil] = [7 1] | :link 11, :position 12',
    ],
    wrong: [
      '0 read-init [7 nil] = [7 0] | :link :init, :position 10',
      '0 write [7 1] | :link 10, :position 11',
      '0 read [7 nil] = [7 0] | :link 11, :position 12',
    ],
    kind: 'WriteCOInitRead',
  },
  'adya, g2': {
    right: ['0 insert [7 [1 nil]]', '1 insert [7 [nil 2]] fail'],
    wrong: ['0 insert [7 [1 nil]]', '1 insert [7 [nil 2]]'],
    kind: 'G2',
  },
  upsert: {
    right: ['0 upsert [7 nil]', '1 upsert [7 nil] fail', '1 read [7 nil] = [7 ["0x1"]]'],
    wrong: ['0 upsert [7 nil]', '1 upsert [7 nil] fail', '1 read [7 nil] = [7 ["0x1" "0x2"]]'],
    kind: 'duplicated',
  },
  delete: {
    right: [
      '0 upsert [7 nil]',
      '1 read [7 nil] = [7 [{:uid "0x1" :key 7}]]',
      '0 delete [7 nil]',
      '1 read [7 nil] = [7 []]',
    ],
    wrong: [
      '0 upsert [7 nil]',
      '1 read [7 nil] = [7 [{:uid "0x1" :key 7}]]',
      '0 delete [7 nil]',
      '1 read [7 nil] = [7 [{:uid "0x1"}]]',
    ],
    kind: 'partial-record',
  },
  'default-value': {
    right: ['0 create-table nil', '0 insert nil', '1 read nil = [{:id 1 :v 0}]'],
    wrong: ['0 create-table nil', '0 insert nil', '1 read nil = [{:id 1 :v nil}]'],
    kind: 'partial-record',
  },
  'sequential of CockroachDB and TiDB': {
    right: ['0 write 4', '1 read 4 = [4 ["4_1" "4_0"]]', '1 read 5 = [5 [nil "5_0"]]'],
    wrong: ['0 write 4', '1 read 4 = [4 ["4_2" nil "4_0"]]'],
    kind: 'monotonic-writes',
  },
  'sequential of Dgraph': {
    right: ['0 inc [7 nil] = [7 1]', '1 read [7 nil] = [7 0]', '0 read [7 nil] = [7 1]'],
    wrong: ['0 inc [7 nil] = [7 1]', '0 read [7 nil] = [7 0]'],
    kind: 'monotonic-reads',
  },
  'monotonic of CockroachDB': {
    right: [
      `0 add [7 nil] = [7 ${row(0, EARLY)}]`,
      `1 add [7 nil] = [7 ${row(1, LATE)}]`,
      `1 read [7 nil] = [7 [${row(0, EARLY)} ${row(1, LATE)}]]`,
    ],
    wrong: [
      `0 add [7 nil] = [7 ${row(0, LATE)}]`,
      `1 add [7 nil] = [7 ${row(1, EARLY)}]`,
      `1 read [7 nil] = [7 [${row(1, EARLY)} ${row(0, LATE)}]]`,
    ],
    kind: 'time-order',
  },
  'monotonic of TiDB': {
    right: ['0 inc 3 = {3 5}', '1 read {3 nil, 4 nil} = {3 5, 4 -1}'],
    wrong: ['0 inc 3 = {3 5}', '1 read {3 nil, 4 nil} = {3 4, 4 -1}'],
    kind: 'monotonic-cycle',
  },
  'monotonic of FaunaDB': {
    right: ['0 inc nil = ["2018-12-05T22:15:09.1" 0]', '1 read-at [nil nil] = ["2018-12-05T22:15:09.2" 1]'],
    wrong: [
      '0 inc nil = ["2018-12-05T22:15:09.1" 0]',
      '0 inc nil = ["2018-12-05T22:15:09.2" 1]',
      '1 read-at [nil nil] = ["2018-12-05T22:15:09.3" 0]',
    ],
    kind: 'time-order',
  },
  multimonotonic: {
    right: [
      '0 write {3 1}',
      '1 read [3] = {:ts "09.1" :registers {3 {:value 0}}}',
      '1 read [3] = {:ts "09.2" :registers {3 {:value 1}}}',
    ],
    wrong: [
      '0 write {3 1}',
      '1 read [3] = {:ts "09.1" :registers {3 {:value 1}}}',
      '1 read [3] = {:ts "09.2" :registers {3 {:value 0}}}',
    ],
    kind: 'time-order',
  },
  'dirty-reads': {
    right: ['0 read nil = [-1 -1]', '0 write 1', '1 write 2 fail', '0 read nil = [1 1]'],
    wrong: ['0 read nil = [-1 -1]', '0 write 1', '1 write 2 fail', '0 read nil = [1 2]'],
    kind: 'failed-write-read',
  },
  'dirty-read': {
    right: ['0 write 1', '1 read 1', '1 read 2 fail', '0 refresh nil', '0 strong-read nil = #{1}'],
    wrong: ['0 write 1', '1 read 2', '0 refresh nil', '0 strong-read nil = #{1}'],
    kind: 'dirty-read',
  },
  'version-divergence': {
    right: [
      '0 write [7 1]',
      '0 read [7 nil] = [7 {:value 1 :_version 4}]',
      '1 read [7 nil] = [7 {:value 1 :_version 4}]',
    ],
    wrong: [
      '0 write [7 1]',
      '0 read [7 nil] = [7 {:value 1 :_version 4}]',
      '1 read [7 nil] = [7 {:value 2 :_version 4}]',
    ],
    kind: 'version-divergence',
  },
  'multi-key-acid': {
    right: [
      '0 write [7 [[:w 0 1] [:w 1 2]]]',
      '0 write [7 [[:w 0 3]]]',
      '1 read [7 [[:r 0 nil] [:r 1 nil]]] = [7 [[:r 0 3] [:r 1 2]]]',
    ],
    wrong: [
      '0 write [7 [[:w 0 1] [:w 1 2]]]',
      '0 write [7 [[:w 0 3]]]',
      '1 read [7 [[:r 0 nil] [:r 1 nil]]] = [7 [[:r 0 1] [:r 1 2]]]',
    ],
    kind: 'nonlinearizable',
  },
  pages: {
    right: ['0 add [7 (1 2 3 4)]', '0 read [7 nil] = [7 [4 3 2 1]]'],
    wrong: ['0 add [7 (1 2 3 4)]', '0 read [7 nil] = [7 [4 3 2]]'],
    kind: 'fractured-read',
  },
  ledger: {
    right: ['0 transfer [7 10]', '0 transfer [7 -9]', '1 transfer [7 -9] fail'],
    wrong: ['0 transfer [7 10]', '0 transfer [7 -9]', '1 transfer [7 -9]'],
    kind: 'negative-balance',
  },
  lock: {
    right: ['0 acquire nil', '1 acquire nil fail', '0 release nil', '1 acquire nil'],
    wrong: ['0 acquire nil', '1 acquire nil', '0 release nil'],
    kind: 'mutual-exclusion',
  },
  'reentrant-cp-lock': {
    right: [acquire(0), acquire(0), release(0), release(0), acquire(1), release(1)],
    wrong: [acquire(0), acquire(0), release(0), acquire(1), release(0), release(1)],
    kind: 'mutual-exclusion',
  },
  'non-reentrant-fenced-lock': {
    right: [acquire(0, 3), release(0), acquire(1, 4), release(1)],
    wrong: [acquire(0, 3), release(0), acquire(1, 2), release(1)],
    kind: 'token-order',
  },
  'reentrant-fenced-lock': {
    right: [acquire(0, 3), acquire(0, 3), release(0), release(0), acquire(1, 4), release(1)],
    wrong: [acquire(0, 3), acquire(0, 3), release(0), release(0), acquire(1, 2), release(1)],
    kind: 'token-order',
  },
  'set, g-set': {
    right: ['0 add 1', '0 read nil = #{1}', '1 read nil = [1]'],
    wrong: ['0 add 1', '0 read nil = [1]', '1 read nil = []'],
    kind: 'lost',
  },
  broadcast: {
    right: [
      '0 broadcast 1',
      '0 read nil = []',
      '1 read nil = [1] | :final? true',
      '0 read nil = [1] | :final? true',
    ],
    wrong: [
      '0 broadcast 1',
      '0 read nil = [1]',
      '1 read nil = [1] | :final? true',
      '0 read nil = [] | :final? true',
    ],
    kind: 'lost',
  },
  counter: {
    right: ['0 add 2', '1 read nil = 2'],
    wrong: ['0 add 2', '1 read nil = 3'],
    kind: 'out-of-bounds',
  },
  'g-counter, pn-counter': {
    right: [
      '0 add 2',
      '1 add -1 info',
      '1 read nil = 0',
      '1 read nil = 1 | :final? true',
      '0 read nil = 2 | :final? true',
    ],
    wrong: ['0 add 2', '1 read nil = 2', '1 read nil = 0 | :final? true'],
    kind: 'wrong-sum',
  },
  queue: {
    right: ['0 enqueue 1', '1 dequeue nil = 1', '1 drain nil = []'],
    wrong: ['0 enqueue 1', '1 drain nil = []'],
    kind: 'lost',
  },
  kafka: {
    right: [
      '0 send [[:send 3 1]] = [[:send 3 [0 1]]]',
      '1 assign [3]',
      '1 poll [[:poll]] = [[:poll {3 [[0 1]]}]]',
    ],
    wrong: [
      '0 send [[:send 3 1]] = [[:send 3 [0 1]]]',
      '1 assign [3]',
      '1 poll [[:poll]] = [[:poll {3 [[0 2]]}]]',
    ],
    kind: 'inconsistent-offsets',
  },
  'unique-ids': {
    right: ['0 generate nil = "a"', '1 generate nil = "b"'],
    wrong: ['0 generate nil = "a"', '1 generate nil = "a"'],
    kind: 'duplicated',
  },
  echo: {
    right: ['0 echo "Please echo 35" = {:type "echo_ok" :echo "Please echo 35" :in_reply_to 1}'],
    wrong: ['0 echo "Please echo 35" = {:type "echo_ok" :echo "Please echo 36" :in_reply_to 1}'],
    kind: 'altered',
  },
};
