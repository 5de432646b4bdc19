apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: dynacluster-cache
spec:
  serviceName: dynacluster-cache-nodes
  replicas: 2
  podManagementPolicy: Parallel
  minReadySeconds: 10 # DAX clients find a node again before the next one stops
  selector:
    matchLabels: { app.kubernetes.io/name: dynacluster-cache }
  template:
    metadata:
      labels: { app.kubernetes.io/name: dynacluster-cache }
    spec:
      enableServiceLinks: false
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        runAsUser: 1654
        runAsGroup: 1654
        fsGroup: 1654
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: dynacluster
          image: dynacluster
          args:
            - --bind=0.0.0.0
            - --admin-bind=0.0.0.0
            - --advertise=$(POD).dynacluster-cache-nodes
            - --roles=router
            - --join=dynacluster-0.dynacluster-nodes:8002,dynacluster-1.dynacluster-nodes:8002,dynacluster-2.dynacluster-nodes:8002
          env:
            - name: POD
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - name: POD_IP
              valueFrom: { fieldRef: { fieldPath: status.podIP } }
            - { name: DYNA_INSECURE, value: "true" }
            - { name: DYNA_CACHE, value: 512MiB } # at most a quarter of the memory limit
            - { name: DYNA_DAX_PORT, value: "8111" }
            - { name: DYNA_DAX_ADVERTISE, value: "$(POD_IP):8111" } # for IPv6, put the address in brackets
          ports:
            - { name: dynamodb, containerPort: 8000 }
            - { name: grpc, containerPort: 8001 }
            - { name: node, containerPort: 8002 }
            - { name: metrics, containerPort: 8003 }
            - { name: dax, containerPort: 8111 }
          readinessProbe:
            httpGet: { path: /readyz, port: dynamodb }
            periodSeconds: 2
            timeoutSeconds: 2
          lifecycle:
            preStop: { sleep: { seconds: 3 } }
          terminationMessagePolicy: FallbackToLogsOnError
          resources:
            requests: { cpu: 500m, memory: 2Gi }
            limits: { memory: 2Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: tmp, mountPath: /tmp }
      volumes:
        - { name: tmp, emptyDir: {} }
  volumeClaimTemplates: # the node's identity and its audit log
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 2Gi }
