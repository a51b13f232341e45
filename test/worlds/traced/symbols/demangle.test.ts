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
  ['_RNvMs2_NtCsjrHSEGnQ3l9_3std2fsNtB5_4File9sync_data', 'std::fs::File::sync_data'],
  [
    '_RNvXsK_NtCsgEmfK2I1SDS_4core3fmtNtB5_5ErrorNtB5_5Debug3fmt.llvm.8822196837975620017',
    'core::fmt::Error::fmt',
  ],
  ['_RNvXsX_NtNtCsgEmfK2I1SDS_4core3fmt3numyNtB7_5Debug3fmt', 'core::fmt::Debug::fmt'],
  [
    '_RNCNCNvNtNtCsjrHSEGnQ3l9_3std3sys9backtrace10__print_fmts_00B9_',
    'std::sys::backtrace::_print_fmt::{closure}::{closure}',
  ],
  [
    '_ZN102_$LT$tokio..runtime..blocking..task..BlockingTask$LT$T$GT$$u20$as$u20$core..future..future..Future$GT$4poll17h0a0454274e4af272E',
    'tokio::runtime::blocking::task::BlockingTask::poll',
  ],
  [
    '_ZN2kv5store12Log$LT$T$GT$5write28_$u7b$$u7b$closure$u7d$$u7d$17h0123456789abcdefE',
    'kv::store::Log::write::{closure}',
  ],
])('%s is %s', (symbol, name) => {
  expect(demangle(symbol)).toBe(name);
});

test.each(['my_sync', 'wal.(*WAL).sync', '_Z', '_RUN', '_ZZN2db4syncEvENKUlvE_clEv'])(
  '%s is unchanged',
  (symbol) => {
    expect(demangle(symbol)).toBe(symbol);
  },
);
