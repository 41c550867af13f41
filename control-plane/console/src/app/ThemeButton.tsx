// SPDX-License-Identifier: Apache-2.0
import { SunMoon } from "lucide-react";
import type { ReactNode } from "react";
import { IconButton } from "../ui/Button";

const THEME_KEY = "meridian.theme";

/** Without a stored choice, the theme follows the system. */
export function applyStoredTheme(): void {
  document.documentElement.dataset.theme = localStorage.getItem(THEME_KEY) ?? "";
}

function toggleTheme(): void {
  if (localStorage.getItem(THEME_KEY) === null) {
    localStorage.setItem(THEME_KEY, matchMedia("(prefers-color-scheme: dark)").matches ? "light" : "dark");
  } else {
    localStorage.removeItem(THEME_KEY);
  }
  applyStoredTheme();
}

export function ThemeButton(): ReactNode {
  return <IconButton icon={SunMoon} size="md" label="Switch between light and dark" onPress={toggleTheme} />;
}
