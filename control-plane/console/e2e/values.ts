// SPDX-License-Identifier: Apache-2.0
import type { Page } from "@playwright/test";
import { expect, open, origin } from "./fixtures";

/** Drives the value pane of the data browser. */
export function valuePane(page: Page, databaseId: string, token?: string) {
  const value = page.getByRole("region", { name: "Value", exact: true });
  const dialog = page.getByRole("dialog");
  const submit = () => dialog.locator("button[type=submit]").click();
  return {
    value,
    dialog,
    field: (name: string) => dialog.getByRole("textbox", { name, exact: true }),
    press: (name: string) => value.getByRole("button", { name, exact: true }).click(),

    async show(key: string) {
      const path = `/databases/${databaseId}/data/k${Buffer.from(key).toString("base64url")}`;
      if (page.url().startsWith(origin())) {
        await page.evaluate((hash) => (location.hash = hash), path);
      } else {
        await open(page, path, token);
      }
      await expect(page.getByRole("heading", { name: key, exact: true })).toBeVisible();
    },

    /** Submits the dialog, and waits until it has closed. */
    async save() {
      await submit();
      await expect(dialog).toBeHidden();
    },

    /** Submits the dialog, and expects it to stay open with this error. */
    async saveFails(error: string) {
      await submit();
      await expect(dialog.getByRole("alert")).toContainText(error);
    },

    cancel: () => dialog.getByRole("button", { name: "Cancel" }).click(),
  };
}
