# Explores a system with ten pods. The image caulk contains your program.
apiVersion: v1
kind: Service
metadata:
  name: caulk
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {job-name: caulk}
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
      subdomain: caulk
      restartPolicy: OnFailure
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
              if [ "$JOB_COMPLETION_INDEX" != 0 ]; then exec caulk join caulk-0.caulk:4222; fi
              caulk explore twophase --param managers=12 --machines 10 --max-memory 28GiB
              case $? in
                0|1|3) ;;  # there is a report: do not repeat the search
                *) exit 1 ;;
              esac
