# A temporary, seeded database for an application's tests. See docs/how-to/test-in-containers.md.
name: dynacluster-test
services:
  dynamodb:
    image: dynacluster
    ports: ["127.0.0.1:8000:8000"]
    volumes: ["../../samples/seed:/seed:ro"]
    environment:
      DYNA_EPHEMERAL: "true"
      DYNA_SEED: /seed
      DYNA_BIND: 0.0.0.0
      DYNA_INSECURE: "true"
      DYNA_PORT: "8000"
      DYNA_ADMIN_PORT: "8003"
