# Adds a node without data to the region us-east-1, as a cache tier for SDKs and DAX clients; see docs/how-to/cache.md.
#   docker compose -f compose.yaml -f compose.cache.yaml up --detach --wait
services:
  us-cache:
    image: dynacluster
    pull_policy: never # the service us-a builds the image
    command: [--bind, 0.0.0.0, --admin-bind, 0.0.0.0, --insecure]
    hostname: us-cache
    mem_limit: 1g
    stop_grace_period: 20s # DAX clients get 6 s to disconnect
    environment:
      DYNA_REGION: us-east-1
      DYNA_ZONE: us-east-1a
      DYNA_JOIN: us-a:8002,us-b:8002,us-c:8002
      DYNA_ROLES: router
      DYNA_CACHE: 128MiB
      DYNA_DAX_PORT: 8111
      DYNA_DAX_ADVERTISE: 127.0.0.1:8119
    depends_on: [us-a]
    networks: { us-east-1: { ipv4_address: 10.191.0.14 } }
    ports: ["127.0.0.1:8104:8000", "127.0.0.1:8114:8003", "127.0.0.1:8119:8111"]
    volumes: ["us-cache:/data"]

volumes: { us-cache: }
