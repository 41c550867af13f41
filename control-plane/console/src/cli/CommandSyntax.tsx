// SPDX-License-Identifier: Apache-2.0
import type { ReactNode } from "react";
import type { CommandDoc } from "./docs";
import { isSamePart, piecesOf, textOf, type Part } from "./syntax";

/** A command's name and arguments, with the `current` parts highlighted. */
export function CommandSyntax({ doc, current = [] }: { doc: CommandDoc; current?: readonly Part[] }): ReactNode {
  return (
    <code className="cli-syntax">
      <b>{doc.name}</b> {doc.subcommands.size > 0 && "subcommand"}
      {piecesOf(doc.arguments).map((piece, i) => {
        if (typeof piece === "string") {
          return piece;
        }
        const Tag = current.some((part) => isSamePart(part, piece)) ? "mark" : "span";
        return <Tag key={i}>{textOf(piece)}</Tag>;
      })}
    </code>
  );
}
