# A pod that runs no node, for `inspect`, `verify` and `recover` on the volume of a stopped member; see
# docs/operate/forming.md. Set the image and the claim.
apiVersion: v1
kind: Pod
metadata:
  # Without the label of the members, so that the Services and the disruption budget ignore it.
  name: concordat-maintenance
spec:
  automountServiceAccountToken: false
  enableServiceLinks: false
  terminationGracePeriodSeconds: 1
  # As in the StatefulSet, so that the member owns the files that `recover` writes.
  securityContext:
    runAsNonRoot: true
    runAsUser: 10001
    runAsGroup: 10001
    fsGroup: 10001
    fsGroupChangePolicy: OnRootMismatch
    seccompProfile: {type: RuntimeDefault}
  containers:
    - name: concordat
      image: concordat:latest
      imagePullPolicy: IfNotPresent
      command: [sleep, infinity]
      env:
        # Without it, the recovered cluster would admit no other pod.
        - name: CONCORDAT_SECRET_FILE
          value: /etc/concordat/secret
        # At least the members' jvm.heap, because the commands execute the log.
        - name: CONCORDAT_JAVA_OPTIONS
          value: -Xmx512m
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
        - {name: tmp, mountPath: /tmp}
  volumes:
    - name: node
      persistentVolumeClaim: {claimName: node-concordat-2}
    - name: secret
      secret: {secretName: concordat, defaultMode: 0440}
    - name: tmp
      emptyDir: {}
