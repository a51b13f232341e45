import { expect, test } from 'vitest';
import { demangle } from '../../../../src/worlds/traced/symbols/demangle.ts';

test.each([
  ['_ZN11TC_LOG_MMAP4syncEv', 'TC_LOG_MMAP::sync'],
  ['_ZNK5mongo4repl7Applier4nameEv', 'mongo::repl::Applier::name'],
  ['_Z8closefrmP5TABLE', 'closefrm'],
  ['_Z4save5State', 'save'],
  ['_ZL9flush_logv.cold', 'flush_log'],
  ['_ZN2db12_GLOBAL__N_14syncEi', 'db::sync'],
  ['_ZN2db3LogD2Ev', 'db::Log::~Log'],
  ['_ZN2db5QueueIiE4pushEi', 'db::Queue'],
  ['_ZNSt6thread4joinEv', 'std::thread::join'],
  ['_ZN4sled9pagecache5flush17h0123456789abcdefE', 'sled::pagecache::flush'],
])('%s is %s', (symbol, name) => {
  expect(demangle(symbol)).toBe(name);
});

test.each(['my_sync', 'wal.(*WAL).sync', '_Z', '_ZZN2db4syncEvENKUlvE_clEv'])('%s is unchanged', (symbol) => {
  expect(demangle(symbol)).toBe(symbol);
});
