// SPDX-License-Identifier: Apache-2.0
import { useQuery } from "@tanstack/react-query";
import { Eye, Pencil, Plus, Trash2 } from "lucide-react";
import { memo, useState, type ReactNode } from "react";
import { formatBytes, formatCount, plural } from "../../lib/format";
import { IconButton } from "../../ui/Button";
import { CopyButton } from "../../ui/copy";
import { Segmented, type Option } from "../../ui/fields";
import { messageOf, QueryView } from "../../ui/states";
import { AddButton } from "../common/AddButton";
import { useValue } from "../common/context";
import { JsonCode } from "../common/JsonCode";
import { childPath, formatJson, rangesOf, type JsonNode, type Step } from "../common/jsonSyntax";
import { KeyGone } from "../common/PagedTable";
import { readChildren, readRoot, ROOT } from "./commands";
import { AddNodeDialog, OpenNodeDialog, RemoveNodeDialog } from "./dialogs";
import "./json.css";
import { Tree, TreeRow, type Place } from "./TreeRow";

const ROW_CHARS = 300;

/** About how many rows are open at first. */
const OPEN_ROWS = 120;

const FORMATS: Option<"tree" | "text">[] = [
  { value: "tree", label: "Tree" },
  { value: "text", label: "Text" },
];

interface RangeProps {
  path: string;
  parent: JsonNode;
  from: number;
  to: number;
}

interface NodeProps {
  path: string;
  step?: Step;
  node: JsonNode;
  place: Place;
  /** How many rows this value may open unasked. */
  openRows: number;
}

function shorten(text: string): string {
  return text.length > ROW_CHARS ? `${text.slice(0, ROW_CHARS)}…` : text;
}

function isContainer(node: JsonNode): boolean {
  return node.kind === "object" || node.kind === "array";
}

function sizeOf(node: JsonNode): string {
  return plural(node.size, node.kind === "object" ? "member" : "element");
}

function Summary({ node, isOpen }: { node: JsonNode; isOpen: boolean }): ReactNode {
  if (isContainer(node)) {
    return (
      <>
        <span className="json-size">
          {node.kind === "object" ? `{${formatCount(node.size)}}` : `[${formatCount(node.size)}]`}
        </span>
        {!isOpen && node.size > 0 && node.text && <span className="muted"> {shorten(node.text)}</span>}
      </>
    );
  }
  return node.text === undefined ? (
    <span className="muted">a string of {formatBytes(node.size)}</span>
  ) : (
    <bdi className={`json-${node.kind}`}>{shorten(node.text)}</bdi>
  );
}

function Label({ step = ROOT }: { step?: Step }): ReactNode {
  if (typeof step === "number") {
    return <span className="muted">{step}</span>;
  }
  // Quotes show a name that is empty, has spaces at its ends or has control characters.
  return <bdi className="json-name">{shorten(/^$|^\s|\s$|\p{Cc}/u.test(step) ? JSON.stringify(step) : step)}</bdi>;
}

function NodeRows({ path, step, node, place, openRows }: NodeProps): ReactNode {
  const { canWrite, openDialog } = useValue();
  const [isOpen, setOpen] = useState(path === ROOT || (node.children !== undefined && node.size <= openRows));
  const open = (): void => openDialog(<OpenNodeDialog path={path} node={node} />);
  const add = canWrite && isContainer(node) ? () => openDialog(<AddNodeDialog path={path} node={node} />) : undefined;
  const remove = canWrite && path !== ROOT ? () => openDialog(<RemoveNodeDialog path={path} node={node} />) : undefined;
  const isBranch = isContainer(node) && node.size > 0;
  const actions = (
    <>
      <CopyButton text={path} what="the path" />
      {add && <IconButton icon={Plus} label={`Add to ${path}`} onPress={add} />}
      <IconButton icon={canWrite ? Pencil : Eye} label={`${canWrite ? "Edit" : "View"} ${path}`} onPress={open} />
      {remove && <IconButton icon={Trash2} label={`Remove ${path}`} onPress={remove} />}
    </>
  );
  return (
    <>
      <TreeRow
        id={path}
        place={place}
        branch={isBranch ? { isOpen, setOpen } : undefined}
        keys={{ Enter: open, "+": add, Delete: remove }}
        actions={actions}
      >
        <Label step={step} />
        <span className="muted">{isContainer(node) ? " " : ": "}</span>
        <Summary node={node} isOpen={isOpen} />
      </TreeRow>
      {isBranch && isOpen && (
        <Children path={path} parent={node} from={0} to={node.size} level={place.level + 1} openRows={openRows} />
      )}
    </>
  );
}

function RangeRows({ place, ...range }: RangeProps & { place: Place }): ReactNode {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <TreeRow id={`${range.path} ${range.from} ${place.level}`} place={place} branch={{ isOpen, setOpen }}>
        <span className="muted">
          {formatCount(range.from)} … {formatCount(range.to - 1)}
        </span>
      </TreeRow>
      {isOpen && <Children {...range} level={place.level + 1} openRows={0} />}
    </>
  );
}

/** The rows below a container or a range: further ranges if there are many children, else the children. */
const Children = memo(function Children(props: RangeProps & { level: number; openRows: number }): ReactNode {
  const { path, parent, from, to, level, openRows } = props;
  const { target, queryKey } = useValue();
  const ranges = rangesOf(from, to);
  const query = useQuery({
    queryKey: [...queryKey, path, from, to],
    queryFn: ({ signal }) => readChildren(target, path, from, to, signal),
    enabled: ranges.length === 0 && parent.children === undefined,
    // Keeps the rows, and which of them are open, when the number of children changes.
    placeholderData: (previous) => previous,
    structuralSharing: false,
    gcTime: 0,
  });
  if (ranges.length > 0) {
    return ranges.map((range, i) => (
      <RangeRows
        key={i}
        path={path}
        parent={parent}
        {...range}
        place={{ level, position: i + 1, siblings: ranges.length }}
      />
    ));
  }
  const children = parent.children?.slice(from, to) ?? (query.error ? undefined : query.data);
  if (children === undefined) {
    const retry = (): void => void query.refetch();
    return (
      <TreeRow id={`${path} ${from} status`} place={{ level, position: 1, siblings: 1 }} keys={{ Enter: retry }}>
        <span className={query.error ? "json-error" : "muted"}>
          {query.error ? `${messageOf(query.error)} Double-click or press Enter to try again.` : "Loading…"}
        </span>
      </TreeRow>
    );
  }
  const share = (openRows - children.length) / children.filter(({ node }) => isContainer(node)).length;
  return children.map(({ step, node }, i) => (
    <NodeRows
      key={step}
      path={childPath(path, step)}
      step={step}
      node={node}
      place={{ level, position: i + 1, siblings: children.length }}
      openRows={share}
    />
  ));
});

function Document({ root }: { root: JsonNode }): ReactNode {
  const { canWrite } = useValue();
  const [format, setFormat] = useState<"tree" | "text">("tree");
  const text = format === "text" ? root.text : undefined;
  return (
    <>
      <div className="value-toolbar">
        {root.text === undefined ? (
          <span className="muted">A large document: its parts load as you open them</span>
        ) : (
          <Segmented label="Format" options={FORMATS} value={format} onChange={setFormat} />
        )}
        <div className="value-toolbar-end">
          {root.text !== undefined && <CopyButton text={formatJson(root.text)} what="the document" />}
          {isContainer(root) && (
            <AddButton
              label={root.kind === "object" ? "Add member" : "Append element"}
              dialog={<AddNodeDialog path={ROOT} node={root} />}
            />
          )}
        </div>
      </div>
      {text === undefined ? (
        <div className="value-body">
          <Tree label="JSON document">
            <NodeRows path={ROOT} node={root} place={{ level: 1, position: 1, siblings: 1 }} openRows={OPEN_ROWS} />
          </Tree>
        </div>
      ) : (
        <div className="value-body" role="group" aria-label="Content" tabIndex={0}>
          <JsonCode text={text} />
        </div>
      )}
      <div className="value-footer">
        <span className="grow">{isContainer(root) ? sizeOf(root) : `A single ${root.kind}`}</span>
        {text === undefined && (
          <span className="value-keys value-extra">
            <kbd>↑</kbd>
            <kbd>↓</kbd> move <kbd>←</kbd>
            <kbd>→</kbd> fold <kbd>Enter</kbd> {canWrite ? "edit" : "view"}
            {canWrite && (
              <>
                {" "}
                <kbd>+</kbd> add <kbd>Del</kbd> remove
              </>
            )}
          </span>
        )}
      </div>
    </>
  );
}

export function JsonView(): ReactNode {
  const { target, queryKey } = useValue();
  const query = useQuery({
    queryKey: [...queryKey, ROOT],
    queryFn: ({ signal }) => readRoot(target, signal),
    structuralSharing: false,
    gcTime: 0,
  });
  return (
    <QueryView query={query} what="the document">
      {(root) => (root === null ? <KeyGone /> : <Document root={root} />)}
    </QueryView>
  );
}
