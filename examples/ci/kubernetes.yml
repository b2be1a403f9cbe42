# Explores a system with ten pods, and a NATS server. The image caulk contains your program.
# The connections have no TLS, so this is for a cluster whose network and pods you trust.
apiVersion: v1
kind: Service
metadata:
  name: caulk-nats
spec:
  selector: {app: caulk-nats}
  ports:
    - port: 4222
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: caulk-nats
spec:
  selector:
    matchLabels: {app: caulk-nats}
  template:
    metadata:
      labels: {app: caulk-nats}
    spec:
      containers:
        - name: nats
          image: nats:alpine
          readinessProbe:
            tcpSocket: {port: 4222}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: caulk
spec:
  completions: 10
  parallelism: 10
  completionMode: Indexed
  template:
    spec:
      restartPolicy: OnFailure
      initContainers:
        - name: wait-for-nats  # caulk exits if the server is not running yet
          image: busybox
          command: [sh, -c, "until nc -z -w 1 caulk-nats 4222; do sleep 1; done"]
      containers:
        - name: caulk
          image: registry.example.org/caulk
          env:
            - name: CAULK_SECRET
              valueFrom: {secretKeyRef: {name: caulk, key: secret}}
          resources:
            requests: {cpu: "8", memory: 30Gi}
            limits: {memory: 32Gi}
          command: [sh, -c]
          args:
            - |
              if [ "$JOB_COMPLETION_INDEX" != 0 ]; then
                exec caulk join --nats nats://caulk-nats:4222 --private-network
              fi
              caulk explore twophase --param managers=12 --machines 10 --max-memory 28GiB \
                --nats nats://caulk-nats:4222 --private-network
              case $? in
                0|1|3) ;;  # there is a report: do not repeat the search
                *) exit 1 ;;
              esac
