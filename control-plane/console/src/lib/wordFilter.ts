// SPDX-License-Identifier: Apache-2.0
/** Matches text that contains each word of a filter, ignoring case. A word that starts with `-` must be absent. */
export function matcherOf(filter: string): (...texts: string[]) => boolean {
  const words = filter.toLowerCase().split(/\s+/).filter(Boolean);
  if (words.length === 0) {
    return () => true;
  }
  return (...texts) => {
    const all = texts.join(" ").toLowerCase();
    return words.every((word) => (/^-./.test(word) ? !all.includes(word.slice(1)) : all.includes(word)));
  };
}
