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
            - name: POD_IP
              valueFrom: { fieldRef: { fieldPath: status.podIP } }
            - { name: DYNA_DAX_PORT, value: "8111" }
            - { name: DYNA_DAX_ADVERTISE, value: "$(POD_IP):8111" } # for IPv6, put the address in brackets
          ports:
            - { name: dax, containerPort: 8111 }
