// SPDX-License-Identifier: Apache-2.0
import { useQueryClient } from "@tanstack/react-query";
import { createContext, use, useState, type ReactNode } from "react";
import { useDatabase } from "../api/database";
import { NUMBERED_DATABASES, NumberContext } from "../api/redis";
import { sessionValue, type SessionValue } from "../lib/sessionValue";
import { Select } from "./fields";

const NUMBERS = Array.from({ length: NUMBERED_DATABASES }, (_, number) => ({
  value: String(number),
  label: `db${number}`,
}));

const storedNumber = (id: string): SessionValue<number> => sessionValue(`number.${id}`);

const SelectContext = createContext<((number: number) => void) | undefined>(undefined);

/** Returns a function that chooses the numbered database of the views that open next. */
export function useChooseNumber(): (number: number) => void {
  const id = useDatabase().database_id;
  const client = useQueryClient();
  return (number) => {
    for (const kind of ["keys", "key", "value"]) {
      client.removeQueries({ queryKey: ["database", id, kind] });
    }
    storedNumber(id).writeIfRoom(number);
  };
}

/** Gives its children the numbered database that the user has last chosen, and starts them afresh after a change. */
export function Numbered({ children }: { children: ReactNode }): ReactNode {
  const id = useDatabase().database_id;
  const choose = useChooseNumber();
  const [number, setNumber] = useState(() => storedNumber(id).read() ?? 0);
  function select(next: number): void {
    choose(next);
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
