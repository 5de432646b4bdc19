# Adds the region ap-south-1 with one node, and a stretch cluster with a node in each region, for strongly consistent
# tables. exercises/strong.sh connects them; see docs/how-to/strong-tables.md.
#   docker compose -f compose.yaml -f compose.strong.yaml up --detach --wait
x-node: &node
  image: dynacluster
  pull_policy: never # the service us-a builds the image
  command: [--bind, 0.0.0.0, --admin-bind, 0.0.0.0, --insecure]
  mem_limit: 1g
  stop_grace_period: 15s
  extra_hosts: # the nodes of this file advertise their IP addresses, so the others need no entries for them
    us-a: 10.191.0.11
    us-b: 10.191.0.12
    us-c: 10.191.0.13
    eu-a: 10.192.0.11
    eu-b: 10.192.0.12
    eu-c: 10.192.0.13

x-stretch: &stretch
  DYNA_REGION: stretch
  DYNA_STRETCH: us-east-1,eu-west-1,ap-south-1
  DYNA_JOIN: 10.191.0.21:8002,10.192.0.21:8002,10.193.0.21:8002
  DYNA_BOOTSTRAP: "true"
  DYNA_DISK_RESERVE: 268435456

services:
  ap-a:
    <<: *node
    environment:
      DYNA_REGION: ap-south-1
      DYNA_ZONE: ap-south-1a
      DYNA_ADVERTISE: 10.193.0.11
      DYNA_DISK_RESERVE: 268435456
    networks: { ap-south-1: { ipv4_address: 10.193.0.11 } }
    ports: ["127.0.0.1:8301:8000", "127.0.0.1:8311:8003"]
    volumes: ["ap-a:/data"]

  stretch-us:
    <<: *node
    environment: { <<: *stretch, DYNA_ZONE: us-east-1, DYNA_ADVERTISE: 10.191.0.21 }
    networks: { us-east-1: { ipv4_address: 10.191.0.21 } }
    volumes: ["stretch-us:/data"]

  stretch-eu:
    <<: *node
    environment: { <<: *stretch, DYNA_ZONE: eu-west-1, DYNA_ADVERTISE: 10.192.0.21 }
    networks: { eu-west-1: { ipv4_address: 10.192.0.21 } }
    volumes: ["stretch-eu:/data"]

  stretch-ap:
    <<: *node
    environment: { <<: *stretch, DYNA_ZONE: ap-south-1, DYNA_ADVERTISE: 10.193.0.21 }
    networks: { ap-south-1: { ipv4_address: 10.193.0.21 } }
    volumes: ["stretch-ap:/data"]

  wan:
    command: [us-east-1=10.191.0.254/24, eu-west-1=10.192.0.254/24, ap-south-1=10.193.0.254/24]
    networks: { ap-south-1: { ipv4_address: 10.193.0.253 } }

networks:
  ap-south-1:
    driver_opts: { com.docker.network.bridge.enable_ip_masquerade: "false" }
    ipam:
      config: [{ subnet: 10.193.0.0/24, gateway: 10.193.0.1, aux_addresses: { DefaultGatewayIPv4: 10.193.0.254 } }]

volumes: { ap-a: , stretch-us: , stretch-eu: , stretch-ap: }
