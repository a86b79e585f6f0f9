// An OpenID provider with a fresh key. It gives its one client access tokens (RFC 9068) for any audience.
//
// usage: node provider.mjs PORT DEFAULT-AUDIENCE CLIENT-SECRET
import { generateKeyPairSync } from 'node:crypto'
import Provider from 'oidc-provider'

const [port, audience, secret] = process.argv.slice(2)
const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 })

new Provider(`http://127.0.0.1:${port}`, {
  jwks: { keys: [privateKey.export({ format: 'jwk' })] },
  clients: [{ client_id: 'alice', client_secret: secret, grant_types: ['client_credentials'], response_types: [] }],
  ttl: { ClientCredentials: 3600 },
  features: {
    devInteractions: { enabled: false },
    clientCredentials: { enabled: true },
    resourceIndicators: {
      defaultResource: () => audience,
      getResourceServerInfo: () => ({ scope: 'kafka', accessTokenFormat: 'jwt' }),
    },
  },
}).listen(Number(port), '127.0.0.1')
