// SPDX-License-Identifier: Apache-2.0
import { autocompletion, closeBrackets, closeBracketsKeymap } from "@codemirror/autocomplete";
import { defaultKeymap, history, historyKeymap } from "@codemirror/commands";
import { bracketMatching, HighlightStyle, indentOnInput, syntaxHighlighting } from "@codemirror/language";
import { Prec } from "@codemirror/state";
import { EditorView, keymap, lineNumbers } from "@codemirror/view";
import { tags } from "@lezer/highlight";
import { useQuery } from "@tanstack/react-query";
import { graphql, updateSchema } from "cm6-graphql";
import { buildClientSchema, getIntrospectionQuery, type IntrospectionQuery } from "graphql";
import { useEffect, useEffectEvent, useRef, type ReactNode } from "react";
import { useDatabase } from "../api/database";
import { api } from "../api/http";
import { graphqlPath } from "./client";

const COLORS = HighlightStyle.define([
  { tag: tags.keyword, color: "var(--pink)" },
  { tag: tags.propertyName, color: "var(--accent)" },
  { tag: tags.string, color: "var(--success)" },
  { tag: [tags.number, tags.bool, tags.null, tags.variableName], color: "var(--info)" },
  { tag: tags.comment, color: "var(--text-muted)" },
]);

const THEME = EditorView.theme({
  "&": { height: "240px", border: "1px solid var(--border-strong)", borderRadius: "var(--radius-sm)" },
  "&.cm-focused": { outline: "2px solid var(--accent)" },
  ".cm-scroller": { fontFamily: "var(--font-mono)", fontSize: "var(--text-sm)" },
  ".cm-content": { caretColor: "var(--text)" },
  ".cm-gutters": { border: "none", background: "none", color: "var(--text-muted)" },
  // The default underline is a data: URL, which the CSP forbids.
  ".cm-lintRange": { backgroundImage: "none !important", textDecoration: "underline wavy var(--danger)" },
  ".cm-tooltip": { border: "1px solid var(--border-strong)", background: "var(--surface)", color: "var(--text)" },
});

const EXTENSIONS = [
  graphql(),
  autocompletion(),
  closeBrackets(),
  bracketMatching(),
  indentOnInput(),
  history(),
  lineNumbers(),
  syntaxHighlighting(COLORS),
  // The page runs the query on this key.
  Prec.highest(keymap.of([{ key: "Mod-Enter", run: () => true }])),
  keymap.of([...closeBracketsKeymap, ...defaultKeymap, ...historyKeymap]),
  EditorView.lineWrapping,
  EditorView.contentAttributes.of({ "aria-label": "Query" }),
  THEME,
];

interface QueryEditorProps {
  /** The text that it starts with. */
  value: string;
  startsFocused: boolean;
  onChange: (text: string) => void;
}

/** An editor with completion and validation. */
export default function QueryEditor({ value, startsFocused, onChange }: QueryEditorProps): ReactNode {
  const id = useDatabase().database_id;
  const host = useRef<HTMLDivElement>(null);
  const view = useRef<EditorView>(null);
  const { data: schema } = useQuery({
    queryKey: ["graphql-schema", id],
    queryFn: async ({ signal }) => {
      const body = { query: getIntrospectionQuery() };
      const headers = { "Content-Type": "application/json" };
      return buildClientSchema(
        (await api<{ data: IntrospectionQuery }>(graphqlPath(id), { method: "POST", body, headers, signal })).data,
      );
    },
    staleTime: Infinity,
    structuralSharing: false,
  });
  const report = useEffectEvent(onChange);
  const initial = useEffectEvent(() => value);

  useEffect(() => {
    if (host.current === null) {
      return;
    }
    // In a shadow root CodeMirror uses constructed style sheets, which the CSP allows, and not a style element.
    const root = host.current.shadowRoot ?? host.current.attachShadow({ mode: "open" });
    const listener = EditorView.updateListener.of((update) => update.docChanged && report(update.state.doc.toString()));
    const editor = new EditorView({ doc: initial(), extensions: [EXTENSIONS, listener], parent: root, root });
    view.current = editor;
    if (startsFocused) {
      editor.focus();
    }
    return () => editor.destroy();
  }, [startsFocused]);

  useEffect(() => {
    if (view.current && schema) {
      updateSchema(view.current, schema);
    }
  }, [schema]);

  return <div ref={host} />;
}
