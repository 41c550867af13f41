// SPDX-License-Identifier: Apache-2.0
import "./ui/tokens.css";
import "./ui/base.css";
import "./ui/controls.css";
import "./ui/surfaces.css";
import "./app/app.css";
import { StrictMode } from "react";
import { createRoot } from "react-dom/client";
import { signInFromLink } from "./api/session";
import { App } from "./app/App";
import { applyStoredTheme } from "./app/ThemeButton";

applyStoredTheme();
signInFromLink();
addEventListener("hashchange", signInFromLink);

const root = document.getElementById("root");
if (root !== null) {
  createRoot(root).render(
    <StrictMode>
      <App />
    </StrictMode>,
  );
}
