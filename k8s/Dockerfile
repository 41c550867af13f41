# SPDX-License-Identifier: Apache-2.0
#
# The image of a node. Build it with k8s/build-image, which makes the three archives; their files have a fixed timestamp
# and owner, so an unchanged archive keeps its layer. Nothing here needs BuildKit, a base image or a network.
FROM scratch

# The C library, a static busybox as the shell, bash for the launcher, the folders.
ADD system.tar /
# The Java runtime.
ADD runtime.tar /
# The distribution: jars, native libraries, launcher, AOT cache.
ADD application.tar /

ENV JAVA_HOME=/opt/meridian/runtime LANG=C.UTF-8 PATH=/opt/meridian/bin:/opt/meridian/runtime/bin:/bin
# Numeric, so that Kubernetes can verify that the user is not root.
USER 10001:10001
WORKDIR /opt/meridian
VOLUME /data
# Redis clients, HTTP clients, the console, Kafka clients (if listen.kafka is set), other nodes, probes and metrics.
EXPOSE 6379 8080 8000 9092 7400 9400
ENTRYPOINT ["/opt/meridian/bin/meridian"]
CMD ["server", "--config", "/etc/meridian/node.yaml"]
