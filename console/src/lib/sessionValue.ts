// SPDX-License-Identifier: Apache-2.0
/** A value that outlives its view and a reload, but not the tab or the session. */
export interface SessionValue<T> {
  read: () => T | undefined;
  write: (value: T | undefined) => void;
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
  };
}
