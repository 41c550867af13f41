// SPDX-License-Identifier: Apache-2.0
import { keepPreviousData, useQuery } from "@tanstack/react-query";
import { DatabaseZap, Plus, SearchX, X } from "lucide-react";
import { useEffect, useState, type ReactNode } from "react";
import { useCaller } from "../api/caller";
import type { Database } from "../api/database";
import { request } from "../api/http";
import { formatCount } from "../lib/format";
import { sessionValue } from "../lib/sessionValue";
import { useDebounced } from "../lib/useDebounced";
import { useTitle } from "../lib/useTitle";
import { Button } from "../ui/Button";
import { FilterField } from "../ui/FilterField";
import { Card, PageHeader } from "../ui/layout";
import { PageButtons } from "../ui/PageButtons";
import { EmptyState, Notice, QueryView } from "../ui/states";
import { CreateDialog } from "./CreateDialog";
import "./databases.css";
import { DatabaseTable, ownerLabel } from "./DatabaseTable";
import { DeletionNotice } from "./DeletionNotice";

const PAGE_SIZE = 25;
const REFRESH_MILLIS = 10_000;
const SEARCH_LENGTH_MAX = 200;

interface Filter {
  search: string;
  owner?: string;
  offset: number;
}

interface Page {
  filter: Filter;
  databases: Database[];
  total: number;
  isStale: boolean;
}

const NO_FILTER: Filter = { search: "", offset: 0 };

/** Lets the user come back from a database to the same page of the list. */
const lastFilter = sessionValue<Filter>("database-filter");

const lastOffsetOf = (total: number): number => Math.max(0, Math.ceil(total / PAGE_SIZE) - 1) * PAGE_SIZE;

/** Loads the last page instead of one that deletions have emptied. */
async function loadPage(filter: Filter, signal: AbortSignal): Promise<Page> {
  const response = await request("/redis/databases", { query: { ...filter, limit: PAGE_SIZE }, signal });
  const databases = (await response.json()) as Database[];
  const total = Number(response.headers.get("X-Total-Count") ?? filter.offset + databases.length);
  return filter.offset > lastOffsetOf(total)
    ? loadPage({ ...filter, offset: lastOffsetOf(total) }, signal)
    : { filter, databases, total, isStale: response.headers.has("Meridian-Stale") };
}

function Pager({ page, onOffset }: { page: Page; onOffset: (offset: number) => void }): ReactNode {
  const { offset } = page.filter;
  const last = lastOffsetOf(page.total);
  return (
    <div className="row databases-pager">
      <span className="grow muted small" role="status">
        {formatCount(offset + 1)}–{formatCount(offset + page.databases.length)} of {formatCount(page.total)}
      </span>
      {last > 0 && (
        <PageButtons
          isFirst={offset === 0}
          isLast={offset >= last}
          onFirst={() => onOffset(0)}
          onPrevious={() => onOffset(Math.max(0, offset - PAGE_SIZE))}
          onNext={() => onOffset(Math.min(last, offset + PAGE_SIZE))}
          onLast={() => onOffset(last)}
        />
      )}
    </div>
  );
}

export default function DatabaseList(): ReactNode {
  useTitle("Databases");
  const caller = useCaller();
  const [isCreating, setCreating] = useState(false);
  const [filter, setFilter] = useState(() => lastFilter.read() ?? NO_FILTER);
  useEffect(() => lastFilter.writeIfRoom(filter), [filter]);
  const applied = { ...filter, search: useDebounced(filter.search.trim()) };
  const query = useQuery({
    queryKey: ["databases", applied],
    queryFn: ({ signal }) => loadPage(applied, signal),
    placeholderData: keepPreviousData,
    refetchInterval: REFRESH_MILLIS,
  });
  const isBlank = query.data?.total === 0 && query.data.filter.search === "" && query.data.filter.owner === undefined;
  const createButton = (label: string, variant: "primary" | "secondary" = "primary"): ReactNode =>
    caller.canManage && (
      <Button variant={variant} icon={Plus} onPress={() => setCreating(true)}>
        {label}
      </Button>
    );

  function contentOf(page: Page): ReactNode {
    if (isBlank) {
      return (
        <EmptyState icon={DatabaseZap} title="No databases yet" action={createButton("Create your first database")}>
          {caller.canManage
            ? "Pick a name and a region, and connect with any Redis client or over HTTP a few seconds later."
            : "Your key or token cannot create databases. Sign in with one that can, or ask the owner."}
        </EmptyState>
      );
    }
    if (page.total === 0) {
      const clear = <Button onPress={() => setFilter(NO_FILTER)}>Show all databases</Button>;
      return (
        <EmptyState icon={SearchX} title="No database matches" action={clear}>
          Search for a part of a database’s name or id.
        </EmptyState>
      );
    }
    return (
      <div aria-busy={query.isPlaceholderData}>
        <DatabaseTable
          databases={page.databases}
          onOwner={caller.operator ? (owner) => setFilter({ ...filter, owner, offset: 0 }) : undefined}
        />
        <Pager page={page} onOffset={(offset) => setFilter({ ...filter, offset })} />
      </div>
    );
  }

  return (
    <>
      <PageHeader
        title="Databases"
        description={caller.operator ? "The databases of all owners in this cluster." : undefined}
        actions={createButton("Create database", isBlank ? "secondary" : "primary")}
      />
      <DeletionNotice />
      {query.data?.isStale && (
        <Notice tone="warning">
          This node cannot reach the metadata group, so the list may be out of date and changes will fail. Try another
          node.
        </Notice>
      )}
      {!isBlank && (
        <div className="row" role="search">
          <FilterField
            className="databases-search"
            label="Search databases"
            placeholder="Search by name or id"
            maxLength={SEARCH_LENGTH_MAX}
            value={filter.search}
            onChange={(search) => setFilter({ ...filter, search, offset: 0 })}
          />
          {filter.owner !== undefined && (
            <span className="databases-owner">
              <Button icon={X} onPress={() => setFilter({ search: filter.search, offset: 0 })}>
                <span className="visually-hidden">Remove the filter </span>
                <span className="truncate">Owner: {ownerLabel(filter.owner)}</span>
              </Button>
            </span>
          )}
        </div>
      )}
      <QueryView query={query} what="the databases">
        {(page) => <Card isFlush>{contentOf(page)}</Card>}
      </QueryView>
      {isCreating && <CreateDialog onClose={() => setCreating(false)} />}
    </>
  );
}
