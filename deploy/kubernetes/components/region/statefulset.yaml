apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: dynacluster
spec:
  template:
    spec:
      containers:
        - name: dynacluster
          env:
            - { name: DYNA_REGION, value: us-east-1 } # another in each region; fixed by the first start
            - { name: DYNA_INSECURE, $patch: delete } # the port is open to all: without ../tls the start is refused
