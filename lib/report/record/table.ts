/** Stores equal values once. A value is then known by its position. */
export class Table<Value extends string | object> {
  readonly values: Value[] = [];
  readonly #positions = new Map<string, number>();

  /** @returns the position of the value */
  add(value: Value): number {
    const key = typeof value === 'string' ? value : JSON.stringify(value);
    return this.#positions.getOrInsertComputed(key, () => this.values.push(value) - 1);
  }
}
