import { idsToSkip, type Session } from '../sql/session.ts';
import { LOCKED } from './tables.ts';

/** Selects each sequence with the type of its column, which may be narrower than the sequence. */
const SEQUENCES = `select s.seqrelid, s.seqincrement, s.seqmin, s.seqmax, has_sequence_privilege(s.seqrelid, 'update'),
case when has_sequence_privilege(s.seqrelid, 'usage') and s.seqrelid not in (${LOCKED})
  then coalesce(pg_sequence_last_value(s.seqrelid), s.seqstart) end,
(select min(a.attlen) from pg_depend d join pg_attribute a on (a.attrelid, a.attnum) = (d.refobjid, d.refobjsubid)
  where d.classid = 'pg_class'::regclass and d.objid = s.seqrelid and d.refclassid = 'pg_class'::regclass and a.attlen > 0)
from pg_sequence s join pg_class c on c.oid = s.seqrelid where c.relpersistence <> 't' order by s.seqrelid`;

/** Advances the sequences, including those of serial and identity columns. */
export async function advanceSequences(
  session: Session,
  settings: readonly string[],
  variant: number,
): Promise<void> {
  const [sequences = []] = await session.query([...settings, SEQUENCES]);
  const statements = sequences.flatMap(([oid, increment, min, max, maySet, last, size], i) => {
    if (last === null) return [];
    const step = BigInt(increment!);
    const columnMax = 2n ** (8n * BigInt(size ?? 8) - 1n) - 1n;
    const rooms = (step > 0n ? [BigInt(max!), columnMax] : [BigInt(min!), -columnMax]).map(
      (end) => (end - BigInt(last!)) / step,
    );
    const count = idsToSkip(variant, i, rooms[0]! < rooms[1]! ? rooms[0]! : rooms[1]!);
    if (count === 0n) return [];
    return maySet === 't'
      ? [`select setval(${oid}, nextval(${oid}) + ${(count - 1n) * step})`]
      : [`select count(nextval(${oid})) from generate_series(1, ${count})`];
  });
  if (statements.length > 0) await session.query([...settings, ...statements]);
}
