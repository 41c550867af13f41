// SPDX-License-Identifier: Apache-2.0

/** A value that outlives its view and a reload, but not the tab or the session. */
export interface SessionValue<T> {
  read: () => T | undefined;
  write: (value: T | undefined) => void;
  /** For a convenience, whose loss matters less than an error. */
  writeIfRoom: (value: T) => void;
}

export function sessionValue<T>(name: string): SessionValue<T> {
  const key = `meridian.${name}`;
  return {
    read: () => {
      const text = sessionStorage.getItem(key);
      return text === null ? undefined : (JSON.parse(text) as T);
    },
    write: (value) =>
      value === undefined ? sessionStorage.removeItem(key) : sessionStorage.setItem(key, JSON.stringify(value)),
    writeIfRoom: (value) => {
      try {
        sessionStorage.setItem(key, JSON.stringify(value));
      } catch {
        // The storage is full. The view keeps working with its own copy.
      }
    },
  };
}
