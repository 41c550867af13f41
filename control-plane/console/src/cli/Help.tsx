// SPDX-License-Identifier: Apache-2.0
import type { ReactNode } from "react";
import { CommandSyntax } from "./CommandSyntax";
import { findDoc, type CommandDoc, type Docs } from "./docs";

const KEYS = [
  ["Enter", "Runs the input. Pasted lines run in order, up to the first error."],
  ["Shift+Enter", "Starts a new line."],
  ["Tab", "Completes a command or an option."],
  ["↑ ↓", "Move through the suggestions, or else the history."],
  ["Esc", "Closes the suggestions, or else cancels the running command."],
  ['"a\\x00\\n"', "Double quotes take escapes for exact bytes. Single quotes take text as it is."],
  ["MULTI", "Collects commands, which EXEC sends as one transaction."],
  ["help SET", "Describes a command."],
  ["clear", "Clears the screen."],
];

function Overview({ docs }: { docs?: Docs }): ReactNode {
  const groups = new Set(Array.from(docs?.values() ?? [], ({ group }) => `@${group}`));
  return (
    <dl className="cli-keys">
      {KEYS.map(([key, meaning]) => (
        <div key={key}>
          <dt className="mono">{key}</dt>
          <dd>{meaning}</dd>
        </div>
      ))}
      {groups.size > 0 && (
        <div>
          <dt className="mono">help @hash</dt>
          <dd>Lists a group: {[...groups].sort().join(", ")}.</dd>
        </div>
      )}
    </dl>
  );
}

function docsAbout(docs: Docs, topic: readonly string[]): CommandDoc[] {
  const doc = findDoc(docs, topic);
  return doc
    ? [doc, ...doc.subcommands.values()]
    : [...docs.values()].filter(({ group }) => `@${group.toUpperCase()}` === topic[0]);
}

/** The answer to `help`, `help COMMAND` and `help @GROUP`. */
export function Help({ docs, topic }: { docs?: Docs; topic: readonly string[] }): ReactNode {
  if (topic.length === 0) {
    return <Overview docs={docs} />;
  }
  if (docs === undefined) {
    return <p className="muted">The list of commands has not been loaded yet.</p>;
  }
  const found = docsAbout(docs, topic);
  if (found.length === 0) {
    return <p className="muted wrap">There is no command or group {topic[0]}. Type “help” to see the groups.</p>;
  }
  return (
    <dl className="cli-help">
      {found.map((doc) => (
        <div key={doc.name}>
          <dt>
            <CommandSyntax doc={doc} />
          </dt>
          <dd>{doc.summary}</dd>
        </div>
      ))}
    </dl>
  );
}
