// SPDX-License-Identifier: Apache-2.0
import "./ui/tokens.css";
import "./ui/base.css";
import "./ui/controls.css";
import "./ui/surfaces.css";
import "./app/app.css";
import { StrictMode } from "react";
import { createRoot } from "react-dom/client";
import { currentToken, signInFromLink, signOut } from "./api/session";
import { finishSignIn } from "./api/signIn";
import { App } from "./app/App";
import { applyStoredTheme } from "./app/ThemeButton";
import { messageOf } from "./ui/states";
import { guardNavigation } from "./ui/unsaved";

applyStoredTheme();
guardNavigation();
signInFromLink();
addEventListener("hashchange", signInFromLink);

function render(): void {
  const root = document.getElementById("root");
  if (root !== null) {
    createRoot(root).render(
      <StrictMode>
        <App />
      </StrictMode>,
    );
  }
}

void finishSignIn()
  .catch((error: unknown) => {
    // A stray link must not end a session.
    if (currentToken() === undefined) {
      signOut(`The sign-in has failed. ${messageOf(error)}`);
    }
  })
  .then(render);
