/** Functions of PostgreSQL and of common extensions that touch no table of the application. */
const NAMES = new Set(
  `abs acos age all any area array ascii asin atan atan2 avg bit_and bit_length bit_or bit_xor bool_and bool_or btrim cardinality cbrt ceil
  ceiling char_length character_length chr clock_timestamp col_description concat concat_ws convert convert_from convert_to corr cos cot count
  crypt cume_dist current_database current_query current_schema current_schemas current_setting currval date date_add date_bin date_part
  date_subtract date_trunc daterange decode degrees dense_rank difference digest div encode enum_first enum_last enum_range every exp extract
  factorial family first_value floor format format_type gcd gen_random_bytes gen_random_uuid gen_salt generate_series generate_subscripts get_bit
  get_byte hashint4 hashint8 hashtext hashtextextended hmac host hstore initcap int4range int8range isempty isfinite justify_days justify_hours
  justify_interval lag last_value lastval lcm lead left length levenshtein ln log log10 lower lower_inc lower_inf lpad ltrim make_date
  make_interval make_time make_timestamp make_timestamptz masklen max md5 min mod mode network nextval nlevel normalize now nth_value ntile
  num_nonnulls num_nulls numrange obj_description octet_length overlaps overlay percent_rank percentile_cont percentile_disc phraseto_tsquery pi
  plainto_tsquery point position pow power quote_ident quote_literal quote_nullable radians random range_agg rank repeat replace reverse right
  round row_number row_to_json rpad rtrim scale set_bit set_byte set_config setweight sha224 sha256 sha384 sha512 shobj_description sign
  similarity sin soundex split_part sqrt starts_with statement_timestamp stddev stddev_pop stddev_samp string_agg string_to_array string_to_table
  strip strpos subpath substr substring sum tan text time_bucket timeofday timezone to_ascii to_char to_date to_hex to_json to_jsonb to_number
  to_regclass to_regnamespace to_regproc to_regtype to_timestamp to_tsquery to_tsvector transaction_timestamp translate trim trim_scale trunc
  ts_headline ts_rank ts_rank_cd tsrange tstzrange txid_current txid_current_snapshot unaccent unnest upper upper_inc upper_inf uuidv4 uuidv7
  var_pop var_samp variance version websearch_to_tsquery width_bucket word_similarity any_value similar_to_escape like_escape`.split(
    /\s+/,
  ),
);

const FAMILIES = /^(pg_|jsonb?_|array_|regexp_|regr_|inet_|uuid_generate_|pgp_|st_|xml|has_\w+_privilege$)/;

/** Built-in functions that change data, or that run a query which is given as text. */
const UNSAFE = /^(setval|lo_\w+|lowrite|loread|ts_stat|(query|table|schema|database|cursor)_to_xml\w*)$/;

/** Whether a function is known to touch no table. */
export function isHarmless(name: string, schema: string | undefined): boolean {
  if (schema === 'pg_catalog') return !UNSAFE.test(name);
  const mayBeExtension = schema === undefined || schema === 'public' || schema === 'extensions';
  return mayBeExtension && (NAMES.has(name) || FAMILIES.test(name));
}
