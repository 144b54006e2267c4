# Three silos. A deleted pod has time to let its workers write a checkpoint and hand over before it is killed.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: orleansml
  labels:
    app.kubernetes.io/name: orleansml
spec:
  # These fields are immutable: serviceName, podManagementPolicy, selector, volumeClaimTemplates.
  serviceName: orleansml-silos
  # Applying this file resets the count to three. ../kubernetes-parts/autoscaling removes the field.
  replicas: 3
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      app.kubernetes.io/name: orleansml
  template:
    metadata:
      labels:
        app.kubernetes.io/name: orleansml
        # Orleans' Kubernetes hosting finds the cluster's pods by these two labels.
        orleans/serviceId: orleansml
        orleans/clusterId: orleansml
    spec:
      serviceAccountName: orleansml
      # Must exceed the preStop pause, plus Workers:HandOverTimeoutSeconds, plus 45 s to save grains and close connections.
      terminationGracePeriodSeconds: 120
      # Together with the container's settings below, this meets the "restricted" Pod Security Standard.
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      # Spread the pods so that a node failure affects only one silo.
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: orleansml
      containers:
        - name: silo
          image: orleansml/silo:0.9.0
          args: ["--config", "/etc/orleansml/silo.json"]
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: ["ALL"] }
          ports:
            - { name: http, containerPort: 8080 }
            - { name: grpc, containerPort: 8081 }
            - { name: silo, containerPort: 11111 }
            - { name: orleans, containerPort: 30000 }
          env:
            - name: POD_NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - name: POD_NAMESPACE
              valueFrom: { fieldRef: { fieldPath: metadata.namespace } }
            - name: POD_IP
              valueFrom: { fieldRef: { fieldPath: status.podIP } }
            - name: ORLEANS_SERVICE_ID
              valueFrom: { fieldRef: { fieldPath: "metadata.labels['orleans/serviceId']" } }
            - name: ORLEANS_CLUSTER_ID
              valueFrom: { fieldRef: { fieldPath: "metadata.labels['orleans/clusterId']" } }
            - name: OML_Silo__AdvertisedAddress
              valueFrom: { fieldRef: { fieldPath: status.podIP } }
            # The secret `orleansml` holds the connection string and the SHA-256 digests of the API keys.
            - name: OML_Storage__Database__ConnectionString
              valueFrom: { secretKeyRef: { name: orleansml, key: connection-string } }
            - name: OML_Security__ApiKeys
              valueFrom: { secretKeyRef: { name: orleansml, key: api-key-digests } }
          lifecycle:
            # Requests keep arriving until every node has removed the pod from its endpoints.
            preStop: { exec: { command: ["sleep", "5"] } }
          # A silo is ready once it has joined and can serve, even if the database is down. The probe does no I/O.
          startupProbe:
            httpGet: { path: /health/ready, port: http }
            periodSeconds: 2
            # A silo waits for the database and its migrations. It can safely be restarted during that time.
            failureThreshold: 300
          readinessProbe:
            httpGet: { path: /health/ready, port: http }
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 2
          livenessProbe:
            httpGet: { path: /health/live, port: http }
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 3
          resources:
            requests: { cpu: "2", memory: 4Gi }
            # Half of this is for workers, which the silo stops before the pod would be killed (docs/operations/kubernetes.md#memory).
            limits: { memory: 8Gi }
          volumeMounts:
            - { name: config, mountPath: /etc/orleansml }
            - { name: data, mountPath: /var/lib/orleansml }
            - { name: tmp, mountPath: /tmp }
      volumes:
        - name: config
          configMap: { name: orleansml }
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: ["ReadWriteOnce"]
        resources:
          requests:
            storage: 50Gi
