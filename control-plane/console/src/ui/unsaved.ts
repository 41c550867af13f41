// SPDX-License-Identifier: Apache-2.0
import { useEffect } from "react";

let dirtyForms = 0;
/** The address of the view that has them. */
let guardedHash = "";

/** Asks before edits are discarded. Returns true if there are none. */
export function confirmLeaving(): boolean {
  const mayLeave = dirtyForms === 0 || confirm("Leave this page, and discard the changes that you have not saved?");
  if (mayLeave) {
    guardedHash = "";
  }
  return mayLeave;
}

/** Call it before the router starts to listen, so that a refused navigation never reaches it. */
export function guardNavigation(): void {
  const guard = (event: Event): void => {
    if (dirtyForms > 0 && guardedHash !== "" && location.hash !== guardedHash && !confirmLeaving()) {
      event.stopImmediatePropagation();
      history.pushState(null, "", guardedHash);
    }
  };
  addEventListener("popstate", guard);
  addEventListener("hashchange", guard);
  addEventListener("beforeunload", (event) => {
    if (dirtyForms > 0) {
      event.preventDefault();
    }
  });
}

/** Warns before the user leaves the view while a form has edits. */
export function useUnsavedWarning(isDirty: boolean): void {
  useEffect(() => {
    if (!isDirty) {
      return;
    }
    dirtyForms++;
    guardedHash = location.hash;
    return () => void dirtyForms--;
  }, [isDirty]);
}
