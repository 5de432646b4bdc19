apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: dynacluster
spec:
  serviceName: dynacluster-nodes
  replicas: 3 # before you lower this, read docs/how-to/kubernetes.md#shrink
  podManagementPolicy: Parallel # with OrderedReady, the first pod would wait for a quorum of pods that never start
  minReadySeconds: 10
  persistentVolumeClaimRetentionPolicy: { whenDeleted: Retain, whenScaled: Retain }
  selector:
    matchLabels: { app.kubernetes.io/name: dynacluster }
  template:
    metadata:
      labels: { app.kubernetes.io/name: dynacluster }
    spec:
      enableServiceLinks: false # a Service named dyna would add unknown DYNA_… variables, which the server rejects
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        runAsUser: 1654
        runAsGroup: 1654
        fsGroup: 1654
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app.kubernetes.io/name: dynacluster }
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app.kubernetes.io/name: dynacluster }
      containers:
        - name: dynacluster
          image: dynacluster
          args:
            - --bind
            - 0.0.0.0
            - --admin-bind
            - 0.0.0.0
            - --advertise
            - $(POD).dynacluster-nodes
            - --zone # the server rejects an empty --zone, whereas an empty DYNA_ZONE would put all nodes in one zone
            - $(ZONE)
            - --bootstrap
            - --join
            - dynacluster-0.dynacluster-nodes:8002,dynacluster-1.dynacluster-nodes:8002,dynacluster-2.dynacluster-nodes:8002
          env:
            - name: POD
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - name: ZONE # each pod is its own zone, so there are three replicas even if the machines have no zones
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - name: DYNA_SITE # volumes that are cloned into another namespace wait for a confirmation
              valueFrom: { fieldRef: { fieldPath: metadata.namespace } }
            - { name: DYNA_GROUPS, value: "4" } # the initial number; do not change it when groups split
            - { name: DYNA_INSECURE, value: "true" }
          ports:
            - { name: dynamodb, containerPort: 8000 }
            - { name: grpc, containerPort: 8001 }
            - { name: node, containerPort: 8002 }
            - { name: metrics, containerPort: 8003 }
          # No liveness probe: a node that cannot continue exits by itself.
          readinessProbe:
            httpGet: { path: /readyz, port: dynamodb }
            periodSeconds: 2
            timeoutSeconds: 2
          lifecycle:
            preStop: { sleep: { seconds: 3 } } # lets Services remove the pod's endpoint before it receives SIGTERM
          terminationMessagePolicy: FallbackToLogsOnError
          # The image limits the heap to half of the memory. There is no CPU limit: a throttled leader loses its leadership.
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
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 10Gi }
