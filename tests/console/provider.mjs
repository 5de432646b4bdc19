// A real OpenID Connect provider on loopback. It signs in whoever is in `person`, without a page of its own.
import { generateKeyPairSync } from 'node:crypto'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createServer } from 'node:https'
import { after } from 'node:test'
import Provider from 'oidc-provider'
import { dyna, folder } from './servers.mjs'

export const CLIENT = 'console'

/** @param groups The groups of each person, by name. */
export async function startProvider(redirect, groups) {
  await dyna('certs', 'create', 'issuer', '--region', 'us-east-1', '--host', '127.0.0.1')
  const [cert, key] = ['tls.crt', 'tls.key'].map((name) => readFileSync(`${folder}/issuer/${name}`))
  const server = createServer({ cert, key }).listen(0, '127.0.0.1')
  after(() => server.close().closeAllConnections())
  await once(server, 'listening')
  const issuer = { url: `https://127.0.0.1:${server.address().port}`, authority: 'issuer/ca.crt', person: '' }
  const provider = new Provider(issuer.url, {
    clients: [{ client_id: CLIENT, redirect_uris: [redirect], token_endpoint_auth_method: 'none' }],
    clientBasedCORS: (_, origin) => origin === new URL(redirect).origin,
    claims: { groups: ['groups'], email: ['email'] },
    conformIdTokenClaims: false,
    features: { devInteractions: { enabled: false } },
    jwks: { keys: [generateKeyPairSync('rsa', { modulusLength: 2048 }).privateKey.export({ format: 'jwk' })] },
    findAccount: (_, sub) => ({ accountId: sub, claims: () => ({ sub, email: `${sub}@a.test`, groups: groups[sub] }) }),
  })
  const serve = provider.callback()
  server.on('request', async (request, response) => {
    if (!request.url.startsWith('/interaction/')) return serve(request, response)
    const grant = new provider.Grant({ accountId: issuer.person, clientId: CLIENT })
    grant.addOIDCScope('openid email groups')
    await provider.interactionFinished(
      request, response, { login: { accountId: issuer.person }, consent: { grantId: await grant.save() } })
  })
  return issuer
}
