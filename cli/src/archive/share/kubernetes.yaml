# Three nodes that form a cluster by themselves; see docs/operate/forming.md. Set the image, then:
#   kubectl create secret generic concordat --from-literal=secret="$(openssl rand -hex 32)"
#   kubectl apply -f kubernetes.yaml
apiVersion: v1
kind: Service
metadata:
  name: concordat
spec:
  clusterIP: None
  # Nodes must find each other before they are ready.
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: concordat}
  ports:
    - {name: peers, port: 7400}
    - {name: clients, port: 7401}
    - {name: http, port: 7402}
    - {name: etcd, port: 7403}
---
# For etcd's clients and Envoy. It answers once the cluster has the service etcd, and leads only to ready pods.
apiVersion: v1
kind: Service
metadata:
  name: concordat-etcd
spec:
  selector: {app.kubernetes.io/name: concordat}
  ports:
    - {name: etcd, port: 2379, targetPort: etcd}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: concordat
spec:
  maxUnavailable: 1
  # No unhealthyPodEvictionPolicy: a pod that is not ready may still vote. So a drain waits while there is no quorum.
  selector:
    matchLabels: {app.kubernetes.io/name: concordat}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: concordat
spec:
  serviceName: concordat
  # Change it here and not with `kubectl scale`, which the next `kubectl apply` would undo. Further pods join by
  # themselves while the secret is valid. Run `concordat member remove` before you lower it.
  replicas: 3
  # Otherwise the first pod would wait for ever for the other founders.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app.kubernetes.io/name: concordat}
  template:
    metadata:
      labels: {app.kubernetes.io/name: concordat}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 300
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app.kubernetes.io/name: concordat}
      containers:
        - name: concordat
          # Built from the Containerfile of the archive.
          image: concordat:latest
          imagePullPolicy: IfNotPresent
          args: [node, /node]
          env:
            - name: POD
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: POD_IP
              valueFrom: {fieldRef: {fieldPath: status.podIP}}
            - name: NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            # The founders. The list stays as it is when replicas changes.
            - name: CONCORDAT_PEERS
              value: >-
                concordat-0=concordat-0.concordat.$(NAMESPACE).svc:7400,
                concordat-1=concordat-1.concordat.$(NAMESPACE).svc:7400,
                concordat-2=concordat-2.concordat.$(NAMESPACE).svc:7400
            - name: CONCORDAT_SELF
              value: $(POD)=$(POD).concordat.$(NAMESPACE).svc:7400
            - name: CONCORDAT_SECRET_FILE
              value: /etc/concordat/secret
            # `kubectl port-forward` needs the ports on 0.0.0.0.
            - name: CONCORDAT_SETTINGS
              value: >-
                listen=$(POD_IP) http.enabled=true http.listen=0.0.0.0 jvm.heap=512MiB
                etcd.listen=0.0.0.0 etcd.certificate=/etc/concordat-etcd/tls.crt etcd.key=/etc/concordat-etcd/tls.key
                etcd.client-ca=/etc/concordat-etcd/ca.crt
            # Commands in `kubectl exec` keep files there that they can fetch again. /tmp ends with the pod, so copy
            # the key of a new administrator out of it before you revoke the secret or switch to pbft.
            - name: XDG_STATE_HOME
              value: /tmp
          ports:
            - {name: peers, containerPort: 7400}
            - {name: clients, containerPort: 7401}
            - {name: http, containerPort: 7402}
            - {name: etcd, containerPort: 7403}
          # The HTTP port opens when the node has a cluster. It waits an hour for the other founders.
          startupProbe:
            httpGet: {path: /livez, port: http}
            periodSeconds: 2
            failureThreshold: 1800
          livenessProbe:
            httpGet: {path: /livez, port: http}
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: http}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 2
          resources:
            requests: {cpu: 500m, memory: 1536Mi}
            limits: {memory: 1536Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: node, mountPath: /node}
            - {name: secret, mountPath: /etc/concordat, readOnly: true}
            - {name: etcd-tls, mountPath: /etc/concordat-etcd, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: secret
          secret: {secretName: concordat, defaultMode: 0440}
        # Needed only with the service etcd. A renewed certificate needs no restart.
        - name: etcd-tls
          secret: {secretName: concordat-etcd, defaultMode: 0440, optional: true}
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: node
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 10Gi}
