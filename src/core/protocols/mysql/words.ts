const setOf = (words: string): ReadonlySet<string> => new Set(words.split(/\s+/));

/** Keywords that a parenthesis may follow, types, and built-in functions that touch no table. */
const BUILT_IN = setOf(
  `against all and any as between binary by case char columns dec decimal distinct distinctrow div double else except exists float from having in
  index int intersect interval is join key lateral like limit match mod nchar not numeric of on or over partition regexp returning rlike row select
  set some sql_calc_found_rows sql_no_cache then union using value values varchar when where xor datetime
  abs acos adddate addtime aes_decrypt aes_encrypt any_value ascii asin atan atan2 avg bin bin_to_uuid bit_and bit_count bit_length bit_or bit_xor
  cast ceil ceiling char_length character_length charset coalesce collation concat concat_ws connection_id conv convert convert_tz cos cot count
  crc32 cume_dist curdate current_date current_time current_timestamp current_user curtime database date date_add date_format date_sub datediff
  day dayname dayofmonth dayofweek dayofyear default degrees dense_rank elt exp extract field find_in_set first_value floor format found_rows
  from_base64 from_days from_unixtime greatest group_concat grouping hex hour if ifnull inet6_aton inet6_ntoa inet_aton inet_ntoa insert instr
  isnull lag last_day last_insert_id last_value lcase lead least left length ln localtime localtimestamp locate log log10 log2 lower lpad ltrim
  makedate maketime max md5 microsecond mid min minute month monthname now nth_value ntile nullif octet_length ord percent_rank pi point position
  pow power quarter quote radians rand random_bytes rank repeat replace reverse right round row_count row_number rpad rtrim schema sec_to_time
  second sha sha1 sha2 sign sin sleep soundex space sqrt std stddev stddev_pop stddev_samp str_to_date strcmp subdate substr substring
  substring_index subtime sum sysdate tan time time_format time_to_sec timediff timestamp timestampadd timestampdiff to_base64 to_days to_seconds
  trim truncate ucase unhex unix_timestamp upper user utc_date utc_time utc_timestamp uuid uuid_short uuid_to_bin var_pop var_samp variance
  version week weekday weekofyear year yearweek nextval lastval`,
);

/** Whether a word before a parenthesis is known not to be a stored function. */
export function isBuiltIn(word: string): boolean {
  return BUILT_IN.has(word) || /^(json|regexp|st)_/.test(word);
}

export const LOCK_FUNCTIONS = setOf('get_lock release_lock release_all_locks is_free_lock is_used_lock');

/** Words that may precede the name of a table. */
export const MODIFIERS = setOf('low_priority high_priority delayed quick ignore into table lateral from');

/** Words that end a list of tables. */
export const CLAUSES = setOf(
  'where set group order having limit union except intersect window into returning values update share',
);

/** The databases of the server itself. */
export const SYSTEM_DATABASES = setOf('information_schema performance_schema mysql sys');
