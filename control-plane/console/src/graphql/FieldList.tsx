// SPDX-License-Identifier: Apache-2.0
import { useQuery } from "@tanstack/react-query";
import { useState, type ReactNode } from "react";
import { useDatabase } from "../api/database";
import { Segmented, type Option } from "../ui/fields";
import { FilterField } from "../ui/FilterField";
import { Card } from "../ui/layout";
import { QueryView } from "../ui/states";
import { fieldsQuery, type Operation } from "./schema";

const OPERATIONS: readonly Option<Operation>[] = [
  { value: "query", label: "Queries" },
  { value: "mutation", label: "Mutations" },
  { value: "subscription", label: "Subscriptions" },
];

export function FieldList({ onChoose }: { onChoose: (template: string) => void }): ReactNode {
  const query = useQuery(fieldsQuery(useDatabase().database_id));
  const [operation, setOperation] = useState<Operation>("query");
  const [filter, setFilter] = useState("");
  const wanted = filter.trim().toLowerCase();
  return (
    <Card title="Fields" description="Choose one to start a new operation with it.">
      <div className="row">
        <Segmented label="Operation" options={OPERATIONS} value={operation} onChange={setOperation} />
        <FilterField className="grow" label="Filter the fields" value={filter} onChange={setFilter} />
      </div>
      <QueryView query={query} what="the schema">
        {(all) => {
          const fields = all.filter((each) => each.operation === operation && each.name.toLowerCase().includes(wanted));
          return fields.length === 0 ? (
            <p className="muted">
              No field has that name. The field <code>redis</code> runs any other command.
            </p>
          ) : (
            <ul className="graphql-fields" aria-label="Fields">
              {fields.map(({ name, signature, description, template }) => (
                <li key={name}>
                  <button type="button" onClick={() => onChoose(template)}>
                    <span className="mono wrap">
                      <b>{name}</b>
                      {signature}
                    </span>
                    <span className="muted small">{description}</span>
                  </button>
                </li>
              ))}
            </ul>
          );
        }}
      </QueryView>
    </Card>
  );
}
