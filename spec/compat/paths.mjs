// @ts-check

/**
 * Makes the paths in stack traces relative to their package, so that a fixture names no directory of the recording machine.
 * @param {string} text
 * @returns {string}
 */
export function withoutAbsolutePaths(text) {
  return text.replaceAll(/(?<=[( ])(?:file:\/\/)?\/[^()"\\\n]*?\/(?=(?:node_modules|dist)\/)/g, '');
}
