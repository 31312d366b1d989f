/** Set while the live view is drawn. `suspend` erases the view, and returns a function that draws it again. */
export const liveView: { suspend?: (() => () => void) | undefined } = {};

let last: Promise<unknown> = Promise.resolve();

/** Gives the terminal to `work`, for one caller at a time. */
export function withoutLiveView<T>(work: () => Promise<T>): Promise<T> {
  const result = last.then(async () => {
    const resume = liveView.suspend?.();
    return work().finally(resume);
  });
  last = result.catch(() => {});
  return result;
}
