// Points the AWS SDK at a database, whatever the developer's shell and AWS profile say.

/** @type {(env: Record<string, string>) => void} */
exports.useEnvironment = (env) => {
  // With a profile, the SDK ignores the access key in the environment.
  for (const name of ['AWS_PROFILE', 'AWS_DEFAULT_PROFILE', 'AWS_SESSION_TOKEN']) delete process.env[name]

  // The default profile may have these settings, which the SDK rejects together with an endpoint.
  Object.assign(process.env, env, { AWS_USE_FIPS_ENDPOINT: 'false', AWS_USE_DUALSTACK_ENDPOINT: 'false' })
}
