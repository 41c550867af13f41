// SPDX-License-Identifier: Apache-2.0
import { useMemo, useState } from "react";
import { useLocation } from "wouter";
import { useDatabase } from "../api/database";
import { fromBase64, fromLatin1, toLatin1 } from "../lib/bytes";
import { paths } from "../lib/paths";
import type { Name } from "./keyList";

/** Browsers limit addresses, so a key with a longer name is opened without one. */
const ADDRESSED_BYTES_MAX = 64 << 10;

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
  const [unaddressed, setUnaddressed] = useState<Name>();
  const tab = paths.database(id, "data");
  const rest = location.startsWith(`${tab}/`) ? location.slice(tab.length + 1) : "";
  const addressed = useMemo(() => nameIn(rest), [rest]);
  return {
    selected: rest === "" ? unaddressed : addressed,
    isMalformed: rest !== "" && addressed === undefined,
    select: (name, options) => {
      const hasAddress = name !== undefined && name.length <= ADDRESSED_BYTES_MAX;
      const address = hasAddress ? paths.key(id, fromLatin1(name)) : tab;
      setUnaddressed(hasAddress ? undefined : name);
      if (address !== location) {
        navigate(address, options);
      }
    },
  };
}
