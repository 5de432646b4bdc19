// Signing in through an OpenID Connect provider: the authorization code flow with PKCE, then a role session.
import { makeKey } from './sign.js'

const PENDING = 'pending-sign-in'
const PATIENCE_MS = 30_000
const REDIRECT = location.origin + location.pathname

/** @param {ArrayBuffer | Uint8Array} bytes */
const base64Url = (bytes) => btoa(String.fromCharCode(...new Uint8Array(bytes)))
  .replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '')
const random = () => base64Url(crypto.getRandomValues(new Uint8Array(32)))

/** @type {(url: string, fields: Fields, failure: string) => Promise<Response>} */
const post = (url, fields, failure) =>
  fetch(url, { method: 'POST', body: new URLSearchParams(fields), signal: AbortSignal.timeout(PATIENCE_MS) })
    .catch(() => { throw new Error(failure) })

/** Leaves for the provider's page. @type {(provider: SignInProvider, role: string) => Promise<void>} */
export async function beginSignIn({ issuer, clientId }, role) {
  const { problem, authorizationEndpoint, tokenEndpoint, scope } =
    await (await fetch(`provider.json?${new URLSearchParams({ issuer })}`)).json()
  if (problem) throw new Error(problem)
  const [state, nonce, verifier] = [random(), random(), random()]
  const pending = { issuer, clientId, role, tokenEndpoint, state, nonce, verifier, route: location.hash }
  sessionStorage.setItem(PENDING, JSON.stringify(pending))
  const url = new URL(authorizationEndpoint)
  for (const [name, value] of Object.entries({
    response_type: 'code', client_id: clientId, redirect_uri: REDIRECT, scope, state, nonce,
    code_challenge: base64Url(await crypto.subtle.digest('SHA-256', new TextEncoder().encode(verifier))),
    code_challenge_method: 'S256',
  })) url.searchParams.set(name, value)
  location.assign(url)
}

/**
 * Completes a sign-in, if a provider has sent the browser here. Only the tab that began it can, and only once
 * (hazard I10).
 * @returns {Promise<AccessKey | undefined>}
 */
export async function finishSignIn() {
  const query = new URLSearchParams(location.search)
  if (!query.has('code') && !query.has('error')) return
  /** @type {Fields?} */
  const pending = JSON.parse(sessionStorage.getItem(PENDING) ?? 'null')
  sessionStorage.removeItem(PENDING)
  history.replaceState(null, '', REDIRECT + (pending?.route ?? ''))
  if (!pending || query.get('state') !== pending.state || (query.get('iss') ?? pending.issuer) !== pending.issuer) {
    throw new Error('This page did not begin that sign-in, or has already used it. Sign in again.')
  }
  if (query.has('error')) throw refusal(Object.fromEntries(query))
  const token = await redeem(query.get('code') ?? '', pending)
  const claims = claimsOf(token)
  const issuer = claims.iss === 'accounts.google.com' ? `https://${claims.iss}` : claims.iss // Google uses both
  if (claims.nonce !== pending.nonce || issuer !== pending.issuer) {
    throw new Error('The provider returned a token of another sign-in. Sign in again.')
  }
  return assumeRole(token, pending.role, `${claims.email ?? claims.preferred_username ?? claims.sub}`)
}

/** @param {Fields} response */
const refusal = ({ error, error_description: description }) =>
  new Error(`The provider rejected the sign-in: ${description ?? error ?? 'it returned no ID token'}`)

/** @type {(code: string, pending: Fields) => Promise<string>} */
async function redeem(code, { tokenEndpoint, clientId, verifier }) {
  const response = await post(tokenEndpoint, {
    grant_type: 'authorization_code', code, redirect_uri: REDIRECT, client_id: clientId, code_verifier: verifier,
  }, `Cannot call ${tokenEndpoint}. Check that the provider allows requests from ${location.origin} (CORS).`)
  const body = await response.json().catch(() => ({}))
  if (typeof body.id_token !== 'string') throw refusal(body)
  return body.id_token
}

/** The server verifies the token. @type {(token: string) => Record<string, unknown>} */
const claimsOf = (token) => JSON.parse(new TextDecoder().decode(
  Uint8Array.from(atob(token.split('.')[1].replaceAll('-', '+').replaceAll('_', '/')), (one) => one.charCodeAt(0))))

/** @type {(token: string, role: string, person: string) => Promise<AccessKey>} */
async function assumeRole(token, role, person) {
  const response = await post('/', {
    Action: 'AssumeRoleWithWebIdentity', Version: '2011-06-15', RoleArn: role, WebIdentityToken: token,
    RoleSessionName: person.replace(/[^\w+=,.@-]/g, '-').padEnd(2, '-').slice(0, 64),
  }, `${location.host} is not responding. Check that the server is running, and sign in again.`)
  // The page's policy forbids DOMParser.
  const xml = await response.text()
  /** @type {Fields} */
  const entities = { '&lt;': '<', '&gt;': '>', '&quot;': '"', '&apos;': "'", '&amp;': '&' }
  const text = (/** @type {string} */ name) =>
    xml.match(`<${name}>([^<]*)<`)?.[1].replace(/&\w+;/g, (entity) => entities[entity]) ?? ''
  if (!response.ok) throw new Error(text('Message') || `The server returned the status ${response.status}. Retry.`)
  const key = await makeKey(text('AccessKeyId'), text('SecretAccessKey'), text('SessionToken'))
  return { ...key, label: `${person} as ${roleName(role)}` }
}

/** @param {string} arn */
export const roleName = (arn) => arn.slice(arn.lastIndexOf('/') + 1)
