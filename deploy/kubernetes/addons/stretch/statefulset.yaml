apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: dynacluster
spec:
  replicas: 1 # the load balancer is the node's address
  template:
    spec:
      containers:
        - name: dynacluster
          args: [--bind, 0.0.0.0, --admin-bind, 0.0.0.0, --bootstrap]
          env:
            # These two differ between the regions.
            - { name: DYNA_ZONE, value: us-east-1 }
            - { name: DYNA_ADVERTISE, value: stretch.us.example.com }
            - { name: DYNA_REGION, value: stretch }
            - { name: DYNA_STRETCH, value: "us-east-1,eu-west-1,ap-south-1" }
            - name: DYNA_JOIN
              value: stretch.us.example.com:8002,stretch.eu.example.com:8002,stretch.ap.example.com:8002
            - { name: POD, $patch: delete }
            - { name: ZONE, $patch: delete }
          ports:
            - { containerPort: 8000, $patch: delete }
          readinessProbe:
            httpGet: { port: metrics }
