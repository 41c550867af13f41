// SPDX-License-Identifier: Apache-2.0
import { useQuery } from "@tanstack/react-query";
import { Plus, RefreshCw } from "lucide-react";
import { useState, type ReactNode } from "react";
import { useRedis, type Redis } from "../api/redis";
import { asArray, asBytes, asNumber, asPairs } from "../api/resp";
import { fromLatin1, toEscaped, toLatin1, type Bytes } from "../lib/bytes";
import { formatCount, formatTime, plural } from "../lib/format";
import { filterGlob } from "../lib/glob";
import { useDebounced } from "../lib/useDebounced";
import { IconButton } from "../ui/Button";
import { BytesText } from "../ui/BytesText";
import { FilterField } from "../ui/FilterField";
import { Card, Table } from "../ui/layout";
import { QueryView } from "../ui/states";

const CHANNELS_MAX = 50;

/** A shorter list needs no filter. */
const FILTERED_MIN = 8;

interface ActiveChannels {
  channels: { name: Bytes; subscribers: number }[];
  total: number;
  patterns: number;
}

export const channelsKey = (databaseId: string): string[] => ["database", databaseId, "diagnostics", "channels"];

async function readChannels(redis: Redis, search: string, signal: AbortSignal): Promise<ActiveChannels> {
  const glob = filterGlob(search);
  const [listed, patterns] = await redis.readAll(
    [
      ["PUBSUB", "CHANNELS", ...(glob ? [glob] : [])],
      ["PUBSUB", "NUMPAT"],
    ],
    signal,
  );
  const names = asArray(listed).map((name) => toLatin1(asBytes(name)));
  const first = names.sort().slice(0, CHANNELS_MAX).map(fromLatin1);
  const counts = first.length === 0 ? [] : asPairs(await redis.read(["PUBSUB", "NUMSUB", ...first], signal));
  return {
    channels: counts.map(([name, count]) => ({ name: asBytes(name), subscribers: asNumber(count) })),
    total: names.length,
    patterns: asNumber(patterns),
  };
}

interface ChannelsProps {
  canSubscribe: (name: Bytes) => boolean;
  onSubscribe: (name: Bytes) => void;
}

export function Channels({ canSubscribe, onSubscribe }: ChannelsProps): ReactNode {
  const redis = useRedis();
  const [filter, setFilter] = useState("");
  const search = useDebounced(filter);
  const query = useQuery<ActiveChannels>({
    queryKey: [...channelsKey(redis.databaseId), search],
    queryFn: ({ signal }) => readChannels(redis, search, signal),
    placeholderData: (previous) => previous,
  });
  const { data } = query;
  return (
    <Card
      title="Active channels"
      description={
        data &&
        `${plural(data.total, "channel")} and ${plural(data.patterns, "pattern")} at ${formatTime(query.dataUpdatedAt || Date.now())}.`
      }
      isFlush
      actions={
        <IconButton
          icon={RefreshCw}
          label="Refresh the channels"
          isPending={query.isFetching}
          onPress={() => void query.refetch()}
        />
      }
    >
      {(filter !== "" || search !== "" || query.isPlaceholderData || (data?.total ?? 0) >= FILTERED_MIN) && (
        <div className="diagnostics-toolbar">
          <FilterField label="Filter channels" placeholder="Name or pattern" value={filter} onChange={setFilter} />
        </div>
      )}
      <QueryView query={query} what="the channels">
        {({ channels, total }) =>
          channels.length === 0 ? (
            <p className="card-body muted">
              {search
                ? "No channel matches. Change the filter."
                : "A channel is listed once a client subscribes to it."}
            </p>
          ) : (
            <div className="diagnostics-channels">
              <Table label="Active channels">
                <thead>
                  <tr>
                    <th>Channel{total > channels.length && `: the first ${channels.length}`}</th>
                    <th className="number">Subscribers</th>
                    <th>
                      <span className="visually-hidden">Actions</span>
                    </th>
                  </tr>
                </thead>
                <tbody>
                  {channels.map(({ name, subscribers }) => (
                    <tr key={toLatin1(name)}>
                      <th scope="row" className="diagnostics-fill truncate">
                        <BytesText bytes={name} />
                      </th>
                      <td className="number">{formatCount(subscribers)}</td>
                      <td>
                        <IconButton
                          icon={Plus}
                          label={`Subscribe to ${toEscaped(name)}`}
                          isDisabled={!canSubscribe(name)}
                          onPress={() => onSubscribe(name)}
                        />
                      </td>
                    </tr>
                  ))}
                </tbody>
              </Table>
            </div>
          )
        }
      </QueryView>
    </Card>
  );
}
