import { expect, test } from 'vitest';
import { filePattern } from '../../src/core/faults/storage/file-pattern.ts';
import { compare, type Relation, type Signature } from '../../src/findings/compare.ts';
import { commonPattern, withCodes, withNumbers } from '../../src/findings/messages.ts';

const [LOSS, STALE] = [{ symptom: 'lost data' }, { symptom: 'stale data' }];

test.each<[Signature, Signature, Relation]>([
  [LOSS, LOSS, 'same'],
  [{ ...LOSS, kind: 'lost' }, { ...LOSS, kind: 'divergence' }, 'covers'],
  [LOSS, STALE, 'covers'],
  [STALE, LOSS, 'other'],
  [{ ...LOSS, needs: 'crash' }, { symptom: 'isolation' }, 'may cause'],
  [{ ...LOSS, needs: 'no fault' }, { symptom: 'isolation' }, 'other'],
  [{ ...LOSS, needs: 'crash' }, { ...LOSS, faults: ['power loss'] }, 'same'],
  [{ ...LOSS, needs: 'power loss' }, { ...LOSS, faults: ['kill'] }, 'other'],
  [{ ...LOSS, settings: ['sync'] }, { ...LOSS, settings: ['batch'] }, 'other'],
  [{ ...LOSS, files: ['data/set.log'] }, { ...LOSS, files: ['log/out', 'set.log'] }, 'same'],
  [{ ...LOSS, files: ['data/set.log'] }, { ...LOSS, files: ['data/registers.log'] }, 'other'],
  [{ ...LOSS, files: ['data/set.log'] }, { ...LOSS, files: [] }, 'other'],
  [{ ...LOSS, files: [] }, { ...LOSS, files: ['data/set.log'] }, 'other'],
  [LOSS, { ...LOSS, files: ['data/set.log'] }, 'same'],
  [{ symptom: 'crashed x', frame: 'save' }, { symptom: 'crashed x', frame: 'load' }, 'other'],
])('the bug %j and the failure %j: %s', (bug, failure, relation) => {
  expect(compare(bug, failure)).toBe(relation);
});

test.each([
  ['/node/data/member/wal/0000000000000001-00000000000000a1.wal', 'wal/#.wal'],
  ['/data/orders-3/00000000000000000012.index', 'orders-#/#.index'],
  ['/data/index12', 'data/index#'],
  ['/tmp/deadbeefcafe/my file.db', '#/my_file.db'],
  ['state', 'state'],
])('the pattern of %s is %s', (path, pattern) => {
  expect(filePattern(path)).toBe(pattern);
});

test.each([
  ['fatal: internal error 34437.', 'fatal: internal error 34437', 'fatal: internal error 34437'],
  ['write failed, errno=28, page 7', 'write failed, errno=28, page #', 'write failed, errno=28, page 7'],
  ['106:M 12 Jan [77] check 4', '#:M # Jan [#] check #', '#:M # Jan [#] check 4'],
  ['ORA-00600 in block 0x7f', 'ORA-00600 in block #', 'ORA-00600 in block #'],
  ['F0110 12:00:01.5 77 check 4 failed', '# check # failed', '# check 4 failed'],
  ['ERROR 4711 at /src/db.go:12, line 3', 'ERROR # at db.go:#, line #', 'ERROR 4711 at db.go:#, line #'],
])('%s has the symptom "%s" and the message "%s"', (error, symptom, message) => {
  expect([withCodes(error), withNumbers(error)]).toEqual([symptom, message]);
});

test('the common pattern of two messages keeps the numbers that do not vary', () => {
  expect(commonPattern('check 4 failed at index 17', 'check 4 failed at index 230')).toBe(
    'check 4 failed at index #',
  );
});
