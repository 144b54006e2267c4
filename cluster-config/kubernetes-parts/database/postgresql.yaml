apiVersion: v1
kind: Service
metadata:
  name: orleansml-database
  labels:
    app.kubernetes.io/name: orleansml-database
spec:
  clusterIP: None
  selector:
    app.kubernetes.io/name: orleansml-database
  ports:
    - { name: postgresql, port: 5432, targetPort: postgresql }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: orleansml-database
  labels:
    app.kubernetes.io/name: orleansml-database
spec:
  serviceName: orleansml-database
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: orleansml-database
  template:
    metadata:
      labels:
        app.kubernetes.io/name: orleansml-database
    spec:
      automountServiceAccountToken: false
      # The image's own user `postgres`.
      securityContext:
        runAsNonRoot: true
        runAsUser: 999
        runAsGroup: 999
        fsGroup: 999
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: postgresql
          image: postgres:17
          args: ["-c", "max_connections=300"]
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: ["ALL"] }
          ports:
            - { name: postgresql, containerPort: 5432 }
          env:
            - { name: POSTGRES_USER, value: oml }
            - { name: POSTGRES_DB, value: oml }
            - name: POSTGRES_PASSWORD
              valueFrom: { secretKeyRef: { name: orleansml, key: database-password } }
            # A subfolder, because initdb needs an empty folder and a new volume may contain lost+found.
            - { name: PGDATA, value: /var/lib/postgresql/data/pgdata }
          readinessProbe:
            exec: { command: ["pg_isready", "-U", "oml", "-h", "127.0.0.1"] }
            periodSeconds: 5
          resources:
            requests: { cpu: 250m, memory: 512Mi }
            limits: { memory: 2Gi }
          volumeMounts:
            - { name: data, mountPath: /var/lib/postgresql/data }
            - { name: run, mountPath: /var/run/postgresql }
            - { name: tmp, mountPath: /tmp }
      volumes:
        - name: run
          emptyDir: {}
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: ["ReadWriteOnce"]
        resources:
          requests:
            storage: 10Gi
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: orleansml-database
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: orleansml-database
  policyTypes: ["Ingress"]
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: orleansml
      ports:
        - { port: 5432 }
