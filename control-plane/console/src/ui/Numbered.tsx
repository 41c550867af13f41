// SPDX-License-Identifier: Apache-2.0
import { useQueryClient } from "@tanstack/react-query";
import { createContext, use, useState, type ReactNode } from "react";
import { useDatabase } from "../api/database";
import { NumberContext } from "../api/redis";
import { sessionValue } from "../lib/sessionValue";
import { Select } from "./fields";

const NUMBERS = Array.from({ length: 16 }, (_, number) => ({ value: String(number), label: `db${number}` }));

const SelectContext = createContext<((number: number) => void) | undefined>(undefined);

/** Gives its children the numbered database that the user has last chosen, and starts them afresh after a change. */
export function Numbered({ children }: { children: ReactNode }): ReactNode {
  const id = useDatabase().database_id;
  const client = useQueryClient();
  const stored = sessionValue<number>(`number.${id}`);
  const [number, setNumber] = useState(() => stored.read() ?? 0);
  function select(next: number): void {
    for (const kind of ["keys", "key", "value"]) {
      client.removeQueries({ queryKey: ["database", id, kind] });
    }
    stored.writeIfRoom(next);
    setNumber(next);
  }
  return (
    <SelectContext value={select}>
      <NumberContext key={number} value={number}>
        {children}
      </NumberContext>
    </SelectContext>
  );
}

export function NumberSelect(): ReactNode {
  const select = use(SelectContext);
  const number = String(use(NumberContext));
  return (
    <Select
      label="Numbered database"
      isLabelHidden
      options={NUMBERS}
      value={number}
      onChange={(next) => select?.(Number(next))}
    />
  );
}
