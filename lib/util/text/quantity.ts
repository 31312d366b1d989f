const QUANTITY =
  /ratio|factor|rate\b|percent|weight|timeout|delay|interval|seconds|secs|cpu|cores|threshold|limit|load|scale|price|fraction|multiplier|watermark|opacity|memory|size|target|(?:\b|_)(?:m(?:ax|in)|[gm]b|pct|lat|lon)(?:\b|_)/i;

/** Whether a name stands for an amount, for which `0.50` and `0.5` are the same. For a version they are not. */
export function isQuantityName(name: string): boolean {
  const words = name.replaceAll(/(?<=[a-z])(?=[A-Z])/g, '_');
  return QUANTITY.test(words) && !/version|release/i.test(words);
}
