import type { IconName } from "../ui/Icon";

export interface Section {
  path: string;
  title: string;
  icon: IconName;
}

/** The navigation, in groups. */
export const SECTIONS: { title: string; sections: Section[] }[] = [
  { title: "", sections: [{ path: "overview", title: "Overview", icon: "overview" }] },
  {
    title: "Data",
    sections: [
      { path: "topics", title: "Topics", icon: "topic" },
      { path: "groups", title: "Groups", icon: "group" },
      { path: "queues", title: "Queues", icon: "queue" },
      { path: "schemas", title: "Schemas", icon: "schema" },
    ],
  },
  {
    title: "Processing",
    sections: [
      { path: "sql", title: "SQL", icon: "sql" },
      { path: "connectors", title: "Connectors", icon: "connector" },
    ],
  },
  {
    title: "Cluster",
    sections: [
      { path: "transactions", title: "Transactions", icon: "transaction" },
      { path: "moves", title: "Moves", icon: "move" },
      { path: "security", title: "Security", icon: "security" },
    ],
  },
];
