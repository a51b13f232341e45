export type Options = readonly (readonly [value: string, label: string])[];

interface Props {
  readonly name: string;
  readonly values: Options;
  /** The chosen value, or '' for all. */
  readonly chosen: string;
  readonly onChoose: (value: string) => void;
}

/** A labelled drop-down list that filters by one value. */
export function Choice({ name, values, chosen, onChoose }: Props) {
  return (
    <label class={chosen === '' ? 'choice' : 'choice on'}>
      <span>{name}</span>
      <select name={name} value={chosen} onChange={(event) => onChoose(event.currentTarget.value)}>
        <option value="">all</option>
        {values.map(([value, label]) => (
          <option value={value} key={value}>
            {label}
          </option>
        ))}
      </select>
    </label>
  );
}
