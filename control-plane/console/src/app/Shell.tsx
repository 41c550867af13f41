// SPDX-License-Identifier: Apache-2.0
import { BookOpen, Compass, Database, Globe, LogOut, Users } from "lucide-react";
import { lazy, useEffect, useRef, type ReactNode } from "react";
import { Link, Redirect, Route, Switch, useRoute } from "wouter";
import { useCaller, type Caller } from "../api/caller";
import { personalToken } from "../api/session";
import { endSession } from "../api/signIn";
import { paths } from "../lib/paths";
import { Button, IconButton } from "../ui/Button";
import { Badge, NavTabs, type Tab } from "../ui/layout";
import { EmptyState } from "../ui/states";
import { confirmLeaving } from "../ui/unsaved";
import { DatabasePage } from "./DatabasePage";
import { Logo } from "./Logo";
import { ScopeSelect } from "./ScopeSelect";
import { ThemeButton } from "./ThemeButton";
import { ViewBoundary } from "./ViewBoundary";

const DatabaseList = lazy(() => import("../databases/DatabaseList"));
const ClusterPage = lazy(() => import("../cluster/ClusterPage"));
const AccountPage = lazy(() => import("../account/AccountPage"));

function kindOf(caller: Caller): string {
  if (caller.database_id !== undefined) {
    return "Database token";
  }
  if (caller.operator) {
    return "Operator";
  }
  return caller.team_id === undefined ? "Account" : "Team";
}

/** The top bar, and the view that the address selects. */
export function Shell(): ReactNode {
  const caller = useCaller();
  const main = useRef<HTMLElement>(null);
  // The link that opened a database has left the page, and the focus with it.
  const [, databaseRoute] = useRoute("/databases/:id/*?");
  const openedId = databaseRoute?.id;
  const focusedFor = useRef(openedId);
  useEffect(() => {
    if (focusedFor.current !== openedId && document.activeElement === document.body) {
      main.current?.focus({ preventScroll: true });
    }
    focusedFor.current = openedId;
  }, [openedId]);
  const listing = caller.role === "finance" ? paths.account : paths.databases;
  const home = caller.database_id === undefined ? listing : paths.database(caller.database_id, "data");
  const tabs: Tab[] = [
    ...(caller.canSeeSettings ? [{ href: paths.databases, label: "Databases", icon: Database }] : []),
    ...(caller.operator ? [{ href: paths.cluster, label: "Cluster", icon: Globe }] : []),
    ...(caller.canSeeSettings ? [{ href: paths.account, label: "Account", icon: Users }] : []),
  ];
  return (
    <>
      <header className="top-bar">
        <span className="skip-link">
          <Button onPress={() => main.current?.focus()}>Skip to content</Button>
        </span>
        <Link href={home} aria-label="Meridian">
          <Logo />
        </Link>
        <NavTabs label="Main" tabs={tabs} variant="pills" />
        <div className="top-bar-account">
          <span className="wide-only truncate">{caller.email}</span>
          {personalToken() === undefined ? (
            <span className="wide-only">
              <Badge>
                {kindOf(caller)}
                {caller.read_only && ", read-only"}
              </Badge>
            </span>
          ) : (
            <ScopeSelect />
          )}
          <a className="manual-link" href="manual/docs/index.html" target="_blank" rel="noreferrer" aria-label="Manual">
            <BookOpen size={16} aria-hidden />
            <span className="wide-only">Manual</span>
          </a>
          <ThemeButton />
          <IconButton icon={LogOut} size="md" label="Sign out" onPress={() => confirmLeaving() && void endSession()} />
        </div>
      </header>
      <main className="page stack" ref={main} tabIndex={-1}>
        <Switch>
          <Route path="/">
            <Redirect to={home} replace />
          </Route>
          <Route path={paths.databases}>
            <ViewBoundary key="databases">
              {caller.canSeeSettings ? <DatabaseList /> : <Redirect to={home} replace />}
            </ViewBoundary>
          </Route>
          <Route<{ id: string; tab?: string }> path="/databases/:id/:tab?/*?">
            {({ id, tab }) => <DatabasePage key={id} id={id} tab={tab} />}
          </Route>
          {caller.canSeeSettings && (
            <Route path="/account/*?">
              <ViewBoundary key="account">
                <AccountPage />
              </ViewBoundary>
            </Route>
          )}
          {caller.operator && (
            <Route path="/cluster/*?">
              <ViewBoundary key="cluster">
                <ClusterPage />
              </ViewBoundary>
            </Route>
          )}
          <Route>
            <EmptyState icon={Compass} title="Nothing here" action={<Link href={home}>Go to the start page</Link>}>
              This page does not exist, or it needs another key or token.
            </EmptyState>
          </Route>
        </Switch>
      </main>
    </>
  );
}
