// SPDX-License-Identifier: Apache-2.0
import { Search } from "lucide-react";
import { useState, type ReactNode } from "react";
import { Form } from "react-aria-components";
import { plural } from "../lib/format";
import { useSteps } from "../lib/useSteps";
import { Button } from "../ui/Button";
import { TextField } from "../ui/fields";
import { Card } from "../ui/layout";
import { EmptyState, messageOf, Notice } from "../ui/states";
import { RecordTable } from "./MessageBrowser";
import { RecordDialog } from "./RecordDialog";
import { RecordSearch } from "./search";
import { useTopics } from "./TopicsClient";
import type { TopicRecord } from "./types";

/** Up to 50,000 records, which count as consumed. */
const STEPS = 100;

function Results({ topic, text }: { topic: string; text: string }): ReactNode {
  const client = useTopics();
  const [search] = useState(() => new RecordSearch(client, topic, text));
  const { isRunning, error, run, stop } = useSteps(search, STEPS, true);
  const [opened, setOpened] = useState<TopicRecord>();
  return (
    <div className="queue-list">
      {error !== undefined && <Notice tone="danger">{messageOf(error)}</Notice>}
      {search.matches.length > 0 && <RecordTable records={search.matches} onOpen={setOpened} />}
      <div className="row queue-pager">
        <span className="grow muted small" role="status">
          {plural(search.matches.length, "match", "matches")} in {search.hasSearchedAll ? "all" : "the first"}{" "}
          {plural(search.searched, "record")}.{search.matches.length === 0 && " The search is case-sensitive."}
          {search.isComplete && !search.hasSearchedAll && " Use a longer text to search further."}
          {search.truncated > 0 && ` ${plural(search.truncated, "record")} had a key or headers too long to search.`}
        </span>
        {!search.isComplete && (
          <Button size="sm" onPress={isRunning ? stop : run}>
            {isRunning ? "Stop" : "Search older records"}
          </Button>
        )}
      </div>
      {opened && <RecordDialog topic={topic} record={opened} onClose={() => setOpened(undefined)} />}
    </div>
  );
}

/** Searches the records of all of a topic's partitions. */
export function SearchView({ topic }: { topic: string }): ReactNode {
  const [typed, setTyped] = useState("");
  const [asked, setAsked] = useState({ text: "", count: 0 });
  return (
    <Card isFlush>
      <Form
        className="row queue-toolbar"
        onSubmit={(event) => {
          event.preventDefault();
          setAsked({ text: typed, count: asked.count + 1 });
        }}
      >
        <TextField
          label="Text to find"
          isLabelHidden
          className="grow"
          placeholder="Text to find"
          value={typed}
          onChange={setTyped}
          isRequired
          autoFocus
        />
        <Button type="submit" variant="primary" icon={Search}>
          Find
        </Button>
      </Form>
      {asked.count === 0 ? (
        <EmptyState icon={Search} title="Search all partitions">
          It finds the exact text in keys, values and headers, and starts with the newest records.
        </EmptyState>
      ) : (
        <Results key={asked.count} topic={topic} text={asked.text} />
      )}
    </Card>
  );
}
