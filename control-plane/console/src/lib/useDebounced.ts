// SPDX-License-Identifier: Apache-2.0
import { useEffect, useState } from "react";

/** The value, once it has not changed for a moment. */
export function useDebounced<T>(value: T, millis = 250): T {
  const [settled, setSettled] = useState(value);
  useEffect(() => {
    const timer = setTimeout(() => setSettled(value), millis);
    return () => clearTimeout(timer);
  }, [value, millis]);
  return settled;
}
