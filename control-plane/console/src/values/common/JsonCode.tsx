// SPDX-License-Identifier: Apache-2.0
import { useMemo, type ReactNode } from "react";
import { formatTokens } from "./jsonSyntax";

/** Longer documents are not coloured, since each token is a DOM node. */
const COLOURED_TOKENS_MAX = 6000;

/** Valid JSON, indented and coloured. */
export function JsonCode({ text }: { text: string }): ReactNode {
  const content = useMemo(() => {
    const tokens = formatTokens(text);
    return tokens.length > COLOURED_TOKENS_MAX
      ? tokens.map((token) => token.text).join("")
      : tokens.map((token, i) => (
          <span key={i} className={`json-${token.kind}`}>
            {token.text}
          </span>
        ));
  }, [text]);
  return <pre className="value-code value-text">{content}</pre>;
}
