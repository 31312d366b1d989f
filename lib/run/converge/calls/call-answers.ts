/** Collects the answers from the output of a script of calls. */
export class CallAnswers {
  readonly #answers: string[] = [];
  #begun = '';
  #lacks: readonly string[] = [];
  #wake = () => {};

  /** Takes a line of stdout. @returns false if it is other output */
  take(line: string): boolean {
    const kind = /^call([+=?]) /.exec(line)?.[1];
    if (kind === undefined) return false;
    const text = line.slice('call= '.length);
    if (kind === '?') this.#lacks = text.split(' ');
    else this.#begun += text;
    if (kind === '=') {
      this.#answers.push(this.#begun);
      this.#begun = '';
      this.#wake();
    }
    return true;
  }

  /** Takes the whole output, unless its lines have arrived one by one. */
  complete(stdout: string): void {
    if (this.#answers.length + this.#lacks.length === 0)
      for (const line of stdout.split('\n')) this.take(line);
  }

  /** The files that the script must be sent with again; undefined if it has got all that it asks for. */
  needs(sent: readonly string[]): readonly string[] | undefined {
    const more = this.#lacks.filter((name) => !sent.includes(name));
    this.#lacks = [];
    return more.length > 0 ? [...sent, ...more] : undefined;
  }

  get all(): readonly string[] {
    return this.#answers;
  }

  /** Waits for an answer, or for the end of the script. */
  async at(place: number, end: Promise<unknown>): Promise<string | undefined> {
    const ended = end.then(() => true);
    for (let isOver = false; !isOver && this.#answers.length <= place; ) {
      const next = new Promise<false>((resolve) => {
        this.#wake = () => resolve(false);
      });
      isOver = await Promise.race([next, ended]);
    }
    return this.#answers[place];
  }
}
