import { generateKeyPairSync } from "node:crypto";
import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import Provider from "oidc-provider";

/** The package `oidc-provider` on loopback, with a login page that asks only for a name. */
export class IdentityProvider {
  /** The users, with their groups. */
  readonly users = new Map<string, string[]>();
  tokenSeconds = 600;
  down = false;
  readonly issuer: string;
  private readonly provider: Provider;
  private readonly server = createServer((request, response) => void this.serve(request, response));

  constructor(issuer: string, page: string) {
    this.issuer = issuer;
    const key = generateKeyPairSync("rsa", { modulusLength: 2048 }).privateKey.export({ format: "jwk" });
    this.provider = new Provider(issuer, {
      clients: [
        {
          client_id: "console",
          client_secret: "a+b/c%d",
          redirect_uris: [page],
          grant_types: ["authorization_code", "refresh_token"],
        },
        { client_id: "admin", client_secret: "first", response_types: [], grant_types: ["client_credentials"] },
      ],
      jwks: { keys: [key] },
      pkce: { required: () => true },
      issueRefreshToken: () => true,
      rotateRefreshToken: true,
      ttl: {
        AccessToken: () => this.tokenSeconds,
        ClientCredentials: 600,
        Grant: 600,
        IdToken: 600,
        Interaction: 600,
        RefreshToken: 600,
        Session: 600,
      },
      findAccount: (_, sub) => (this.users.has(sub) ? { accountId: sub, claims: () => ({ sub }) } : undefined),
      extraTokenClaims: (_, token) => ("accountId" in token ? { groups: this.users.get(token.accountId) } : {}),
      // The built-in pages load a font from the internet.
      renderError: (context, error) => {
        context.body = error;
      },
      features: {
        devInteractions: { enabled: false },
        clientCredentials: { enabled: true },
        resourceIndicators: {
          defaultResource: () => "urn:kafka",
          useGrantedResource: () => true,
          getResourceServerInfo: () => ({ scope: "", audience: "kafka", accessTokenFormat: "jwt" }),
        },
      },
    });
  }

  start = () => once(this.server.listen(Number(new URL(this.issuer).port), "127.0.0.1"), "listening");
  stop = () => this.server.close().closeAllConnections();

  private async serve(request: IncomingMessage, response: ServerResponse) {
    const url = new URL(request.url ?? "", this.issuer);
    const accountId = url.searchParams.get("name");
    if (this.down) {
      response.writeHead(503).end();
    } else if (!url.pathname.startsWith("/interaction/")) {
      await this.provider.callback()(request, response);
    } else if (accountId === null) {
      response.setHeader("Content-Type", "text/html");
      response.end('<link rel="icon" href="data:,"><form><input name="name" aria-label="Name"><button>Go on</button>');
    } else if (this.users.has(accountId)) {
      const grant = new this.provider.Grant({ accountId, clientId: "console" });
      grant.addOIDCScope("openid");
      await this.provider.interactionFinished(request, response, {
        login: { accountId },
        consent: { grantId: await grant.save() },
      });
    } else {
      await this.provider.interactionFinished(request, response, { error: "access_denied" });
    }
  }
}
