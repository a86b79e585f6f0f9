import { type ChildProcess, execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";

export const LAUNCHER = fileURLToPath(new URL("../../../../barnabas", import.meta.url));
const START_MAX_MS = 120_000;

/** A process of the built product that serves a console. */
export class Broker {
  readonly consoleUrl: string;
  private readonly child: ChildProcess;

  private constructor(child: ChildProcess, consoleUrl: string) {
    this.child = child;
    this.consoleUrl = consoleUrl;
  }

  static async start(...command: string[]): Promise<Broker> {
    const child = spawn(LAUNCHER, command, { stdio: ["ignore", "pipe", "pipe"] });
    process.once("exit", () => child.kill());
    let output = "";
    return new Promise((resolve, reject) => {
      const fail = () => {
        child.kill();
        reject(new Error(`barnabas ${command.join(" ")} did not start:\n${output}`));
      };
      const timer = setTimeout(fail, START_MAX_MS).unref();
      const read = (chunk: Buffer) => {
        output += chunk;
        const url = /https?:\/\/\S+\/console\//.exec(output)?.[0];
        if (url) {
          clearTimeout(timer);
          resolve(new Broker(child, url));
        }
      };
      child.stdout.on("data", read);
      child.stderr.on("data", read);
      child.once("exit", fail);
    });
  }

  /** Calls the API as a script would. */
  async call(method: string, path: string, body?: object, headers?: Record<string, string>): Promise<unknown> {
    const response = await fetch(`${this.consoleUrl}api/v1/${path}`, { method, headers, body: JSON.stringify(body) });
    if (!response.ok) throw new Error(`${method} ${path}: ${await response.text()}`);
    return response.json();
  }

  /** Runs a command of the command line against this cluster. */
  async run(...command: string[]) {
    const { nodes } = (await this.call("GET", "overview")) as { nodes: { address: string }[] };
    await promisify(execFile)(LAUNCHER, [...command, "-b", nodes.map((node) => node.address).join(",")]);
  }

  async stop() {
    if (this.child.exitCode === null && this.child.kill()) await once(this.child, "exit");
  }
}

export async function freePort(): Promise<number> {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  await once(server.close(), "close");
  return port;
}
