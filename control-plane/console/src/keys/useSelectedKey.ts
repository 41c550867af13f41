// SPDX-License-Identifier: Apache-2.0
import { useMemo } from "react";
import { useLocation } from "wouter";
import { useDatabase } from "../api/database";
import { fromBase64, fromLatin1, toLatin1 } from "../lib/bytes";
import { paths } from "../lib/paths";
import type { Name } from "./keyList";

interface Selection {
  selected?: Name;
  /** Whether the address continues after the tab's, but names no key. */
  isMalformed: boolean;
  select: (name: Name | undefined, options?: { replace: boolean }) => void;
}

/** The inverse of `paths.key`, for what follows the tab's address. */
function nameIn(rest: string): Name | undefined {
  try {
    return rest.startsWith("k") ? toLatin1(fromBase64(rest.slice(1))) : undefined;
  } catch {
    return undefined;
  }
}

/** The key that the address selects. */
export function useSelectedKey(): Selection {
  const id = useDatabase().database_id;
  const [location, navigate] = useLocation();
  const tab = paths.database(id, "data");
  const rest = location.startsWith(`${tab}/`) ? location.slice(tab.length + 1) : "";
  const selected = useMemo(() => nameIn(rest), [rest]);
  return {
    selected,
    isMalformed: rest !== "" && selected === undefined,
    select: (name, options) => {
      const address = name === undefined ? tab : paths.key(id, fromLatin1(name));
      if (address !== location) {
        navigate(address, options);
      }
    },
  };
}
