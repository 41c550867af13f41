// SPDX-License-Identifier: Apache-2.0
import { Eye, EyeOff } from "lucide-react";
import { useState, type ReactNode } from "react";
import { IconButton } from "../ui/Button";
import { CopyButton } from "../ui/copy";

/** Comments, strings and keywords of all the snippets' languages. */
const TOKENS =
  /(^\/\/.*|"(?:[^"\\\n]|\\.)*"|'[^'\n]*'|(?<![\w.-])(?:import|from|const|await|new|public|class|static|void|try|curl|redis-cli)(?= )|^[A-Z_]+(?==))/m;

function classOf(token: string): string {
  if (token.startsWith("//")) {
    return "muted";
  }
  return /^["']/.test(token) ? "connect-string" : "connect-keyword";
}

interface CodeBlockProps {
  title: string;
  /** Completes "Copy ...". */
  what: string;
  code: string;
  /** Shown until the user reveals the code. Copying always gives the code. */
  masked: string;
}

export function CodeBlock({ title, what, code, masked }: CodeBlockProps): ReactNode {
  const [isRevealed, setRevealed] = useState(false);
  const parts = (isRevealed ? code : masked).split(TOKENS);
  return (
    <div className="connect-code">
      <div className="connect-code-bar">
        <span className="grow muted small">{title}</span>
        {masked !== code && (
          <IconButton
            icon={isRevealed ? EyeOff : Eye}
            label={`${isRevealed ? "Hide" : "Show"} the secrets in ${what}`}
            onPress={() => setRevealed(!isRevealed)}
          />
        )}
        <CopyButton text={code} what={what} />
      </div>
      <pre role="group" aria-label={`Text of ${what}`} tabIndex={0}>
        {parts.map((part, i) => (
          <span key={i} className={i % 2 === 1 ? classOf(part) : undefined}>
            {part}
          </span>
        ))}
      </pre>
    </div>
  );
}
