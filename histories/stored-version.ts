/**
 * The versions of the formats that Momus stores, sends and prints. Increment a version when older releases would misread the new
 * data; a field that they can safely ignore needs no increment. Data without a version is version 1.
 */
export const STORED_VERSIONS = {
  /** `history.jsonl` and the output of `momus convert`. The version is in the first event. */
  history: 1,
  /** Spec files, which hold a test's settings. The version is in a first-line comment, since older releases reject unknown settings. */
  spec: 1,
  /** `run.json` and `verdict.json`. */
  run: 1,
  /** `index.jsonl`. The version is in each line, since several releases may append to the file. */
  index: 1,
  /** `campaign.json` and `runs.jsonl`, the files of a campaign (a batch of runs). */
  campaign: 1,
  /** Messages between a campaign and its workers. */
  message: 1,
  /** The output of commands with `--json`, except for JSON arrays, which have no version. */
  output: 1,
} as const satisfies Readonly<Record<string, number>>;

export type StoredFormat = keyof typeof STORED_VERSIONS;

/** Returns the current version of a format, as a field to spread into its data. */
export function versionOf(format: StoredFormat): { readonly formatVersion: number } {
  return { formatVersion: STORED_VERSIONS[format] };
}

/** Returns an error message if the data has a newer format version than this release supports. Checks nothing else. */
export function newerVersionError(format: StoredFormat, data: unknown): string | undefined {
  const version = (data as { readonly formatVersion?: unknown } | null | undefined)?.formatVersion;
  const supported = STORED_VERSIONS[format];
  if (typeof version !== 'number' || version <= supported) return undefined;
  return `a newer Momus wrote this, in version ${version} of its format; this release reads up to version ${supported}. The file is unchanged; open it with the newer release`;
}
