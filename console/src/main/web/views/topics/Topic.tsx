import type { TopicDetails } from "#api";
import { hasStatus } from "../../api/client";
import { useApi } from "../../api/load";
import { useUser } from "../../api/session";
import { bytes, compact, max, plural, sum } from "../../format";
import { link, useParams } from "../../router";
import { useMinutes } from "../../ui/Chart";
import { Badge } from "../../ui/content";
import { Action, Menu } from "../../ui/controls";
import { Page, Tabs } from "../../ui/Page";
import { Await, Empty, SilentBrokers } from "../../ui/states";
import { Records } from "../records/Records";
import { SendRecord } from "../records/SendRecord";
import { TopicSettings } from "../Settings";
import { Consumers } from "./Consumers";
import { AddPartitions, DeleteTopic, TrimTopic } from "./dialogs";
import { IcebergTable } from "./IcebergTable";
import { Partitions } from "./Partitions";

const TABS = {
  records: "Records",
  partitions: "Partitions",
  consumers: "Consumers",
  table: "Table",
  settings: "Settings",
};

export function Topic({ name, tab = "records" }: { name: string; tab?: string }) {
  const loaded = useApi("GET /topics/{topic}", { topic: name, minutes: useMinutes() }, { keep: true });
  const { dialog, item } = useParams();
  const topic = loaded.data;
  const parent = { title: "Topics", href: "#/topics" };
  if (hasStatus(loaded.error, 404)) {
    return (
      <Page title={name} parent={parent}>
        <Empty icon="topic" title="There is no such topic">
          It may have been deleted. See the <a href="#/topics">list of topics</a>.
        </Empty>
      </Page>
    );
  }
  const hot = topic?.activity.skew && (
    <a href={link(["topics", name, "partitions"])}>
      <Badge tone="warning" icon="flame">
        Hot partition
      </Badge>
    </a>
  );
  return (
    <Page
      title={name}
      parent={parent}
      badges={hot}
      summary={topic && summaryOf(topic)}
      actions={topic && <Actions topic={topic} />}
    >
      <Tabs
        current={tab}
        tabs={Object.entries(TABS).map(([id, title]) => ({ id, title, href: link(["topics", name, id]) }))}
      />
      <Await loaded={loaded}>
        {(topic) => (
          <>
            <SilentBrokers ids={topic.activity.silentBrokers} />
            {tab === "partitions" ? (
              <Partitions topic={topic} />
            ) : tab === "consumers" ? (
              <Consumers lags={topic.activity.lags} />
            ) : tab === "table" ? (
              <IcebergTable topic={topic} />
            ) : tab === "settings" ? (
              <TopicSettings topic={topic} />
            ) : (
              <Records topic={topic} />
            )}
            {dialog === "send" && <SendRecord key={item} topic={topic} copyOf={item} />}
            {dialog === "partitions" && <AddPartitions topic={topic} />}
            {dialog === "trim" && <TrimTopic topic={name} />}
            {dialog === "delete" && <DeleteTopic topic={topic} />}
          </>
        )}
      </Await>
    </Page>
  );
}

function summaryOf({ partitions, activity }: TopicDetails): string {
  return [
    plural(partitions.length, "partition"),
    plural(
      max(partitions, (partition) => partition.replicas.length),
      "replica",
    ),
    plural(
      sum(partitions, (partition) => (partition.endOffset ?? 0) - (partition.firstOffset ?? 0)),
      "offset",
    ),
    ...(activity.partitions.length > 0
      ? [
          bytes(sum(activity.partitions, (partition) => partition.sizeBytes)),
          ...(activity.tier
            ? [`${bytes(sum(activity.tier.partitions, (partition) => partition.remoteBytes))} remote`]
            : []),
          `${compact(sum(activity.partitions, (partition) => partition.recordsIn))}\u00a0records/s`,
        ]
      : []),
  ].join(" · ");
}

function Actions({ topic: { permissions } }: { topic: TopicDetails }) {
  if (useUser().readOnly) return null;
  return (
    <>
      <Menu label="Manage">
        <Action opens={{ dialog: "partitions" }} needs="ALTER" permissions={permissions}>
          Add partitions
        </Action>
        <Action opens={{ dialog: "trim" }} needs="DELETE" permissions={permissions}>
          Trim records
        </Action>
        <Action kind="danger" opens={{ dialog: "delete" }} needs="DELETE" permissions={permissions}>
          Delete topic
        </Action>
      </Menu>
      <Action kind="primary" icon="send" opens={{ dialog: "send" }} needs="WRITE" permissions={permissions}>
        Send record
      </Action>
    </>
  );
}
