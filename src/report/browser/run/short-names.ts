/** Node names without their common domain. `byEnds` means that all names start alike, so truncation should keep their ends. */
export interface ShortNames {
  readonly names: ReadonlyMap<string, string>;
  readonly byEnds: boolean;
}

/** Removes a common domain: `db-eu-1.example.org` and `db-eu-2.example.org` become `db-eu-1` and `db-eu-2`. */
export function shortNames(fullNames: readonly string[]): ShortNames {
  const [first = '', ...others] = fullNames;
  const parts = first.split('.');
  const isShared = (from: number) => {
    const end = `.${parts.slice(from).join('.')}`;
    // The last octets of an IP address are not a domain.
    return /[a-z]/i.test(end) && others.every((name) => name.endsWith(end) && name.length > end.length);
  };
  const from = others.length === 0 ? -1 : parts.findIndex((_, i) => i > 0 && isShared(i));
  const domainLength = from < 0 ? 0 : parts.slice(from).join('.').length + 1;
  return {
    names: new Map(fullNames.map((name) => [name, name.slice(0, name.length - domainLength)])),
    byEnds: others.length > 0 && others.every((name) => name.slice(0, 3) === first.slice(0, 3)),
  };
}
