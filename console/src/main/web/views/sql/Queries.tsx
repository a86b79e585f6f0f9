import { reloadAll, useLoad } from "../../api/load";
import { plural } from "../../format";
import { useParams } from "../../router";
import { State, TopicLink } from "../../ui/content";
import { Action } from "../../ui/controls";
import { FormDialog } from "../../ui/dialog";
import { useAction } from "../../ui/form";
import { Card } from "../../ui/Page";
import { Await, Empty, Failure, Notice } from "../../ui/states";
import { execute, problemsOf, type Query } from "./statements";

export function Queries() {
  const loaded = useLoad("sql queries", async (signal) => (await execute("SHOW QUERIES;", signal))[0]?.queries ?? []);
  const { dialog, item } = useParams();
  // The id goes into a statement, so it is taken from the server's list and not from the link.
  const chosen = loaded.data?.find((query) => query.id === item);
  return (
    <Await loaded={loaded}>
      {(queries) => (
        <>
          {queries.map((query) => (
            <QueryCard key={query.id} query={query} />
          ))}
          {queries.length === 0 && (
            <Card>
              <Empty icon="sql" title="No query is running">
                <code>CREATE TABLE … AS SELECT</code> in the <a href="#/sql">editor</a> starts one that keeps a topic up
                to date.
              </Empty>
            </Card>
          )}
          {dialog === "terminate" && chosen && <Terminate id={chosen.id} />}
        </>
      )}
    </Await>
  );
}

function QueryCard({ query }: { query: Query }) {
  const { id, state, tally } = query;
  const paused = state === "PAUSED";
  const toggle = useAction(async () => {
    await execute(`${paused ? "RESUME" : "PAUSE"} ${id};`);
    reloadAll();
  });
  const actions = (
    <>
      {query.queryType === "PERSISTENT" && (
        <Action icon={paused ? "play" : "pause"} busy={toggle.busy} onClick={toggle.run}>
          {paused ? "Resume" : "Pause"}
        </Action>
      )}
      <Action opens={{ dialog: "terminate", item: id }}>Terminate</Action>
    </>
  );
  return (
    <Card title={id} note={<State state={state} />} actions={actions}>
      {toggle.error && <Failure error={toggle.error} />}
      {query.error && <Notice tone="danger">{query.error}</Notice>}
      <pre class="code">{query.queryString}</pre>
      <p class="editor-bar muted">
        <span>
          {plural(tally.rows, "row")} {query.sinkKafkaTopics.length > 0 ? "written to " : "sent to a client"}
          {query.sinkKafkaTopics.map((topic) => (
            <TopicLink key={topic} name={topic} />
          ))}
        </span>
        <span class="warning">{problemsOf(tally)}</span>
      </p>
    </Card>
  );
}

function Terminate({ id }: { id: string }) {
  const terminate = async () => {
    await execute(`TERMINATE ${id};`);
    return `Terminated ${id}.`;
  };
  return (
    <FormDialog title="Terminate query" action="Terminate query" confirm={id} onSubmit={terminate}>
      <p>The query stops for good. The records that it has written remain.</p>
    </FormDialog>
  );
}
