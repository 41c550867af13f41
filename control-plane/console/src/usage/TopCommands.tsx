// SPDX-License-Identifier: Apache-2.0
import { ListOrdered } from "lucide-react";
import type { ReactNode } from "react";
import { formatCount } from "../lib/format";
import { Bar } from "../ui/Bar";
import { Card, Table } from "../ui/layout";
import { EmptyState } from "../ui/states";
import { commandTotals, type Statistics } from "./statistics";

const COMMANDS_MAX = 8;
/** What client libraries send by themselves. */
const HANDSHAKE = /^(AUTH|HELLO|CLIENT|COMMAND)\b/;

export function TopCommands({ statistics }: { statistics: Statistics }): ReactNode {
  const commands = commandTotals(statistics)
    .filter(({ name }) => !HANDSHAKE.test(name))
    .slice(0, COMMANDS_MAX);
  const most = commands[0]?.calls;
  return (
    <Card title="Top commands" description="In the selected period" isFlush>
      {most === undefined ? (
        <EmptyState icon={ListOrdered} title="No commands in this period">
          Connect a client, or choose a longer period.
        </EmptyState>
      ) : (
        <Table label="Top commands">
          <thead>
            <tr>
              <th colSpan={2}>Command</th>
              <th className="number">Calls</th>
            </tr>
          </thead>
          <tbody>
            {commands.map(({ name, calls }) => (
              <tr key={name}>
                <th scope="row" className="mono">
                  {name}
                </th>
                <td className="usage-share">
                  <Bar share={calls / most} />
                </td>
                <td className="number">{formatCount(calls)}</td>
              </tr>
            ))}
          </tbody>
        </Table>
      )}
    </Card>
  );
}
