# This file builds the images of Resources. Each program has a target: tracker, inspector, checker,
# analyzer, observer, web, broker, nats, hub and cli. The target `services` has all programs, for
# Docker Compose, and `all-in-one` is a whole hub. Images that add hosts also contain the trackers
# in deploy/trackers, which the target `trackers` builds.
#
#   docker build --target tracker --tag resources-tracker .

# Each names another image, in place of the stage below. Dependabot reads versions only after FROM.
ARG RABBITMQ_IMAGE=default-rabbitmq
ARG NATS_IMAGE=default-nats

# RabbitMQ can take over the data of only some older versions: docs/internals/brokers.md.
FROM rabbitmq:4.4.2 AS default-rabbitmq
# Only the nats-server binary of this image is used.
FROM nats:2.15.1 AS default-nats


FROM node:26-bookworm-slim AS page
WORKDIR /resources/static
COPY --chmod=755 scripts/image-build.sh /usr/local/bin/
COPY static/package.json static/package-lock.json static/.npmrc ./
RUN --mount=type=cache,id=resources-npm,target=/root/.npm image-build.sh check && npm ci
COPY static ./
COPY docs ../docs
RUN image-build.sh check && npm run build


# The source without deploy/trackers, so that adding trackers there causes no recompilation.
FROM debian:bookworm-slim AS source
COPY . /resources
RUN rm -r /resources/deploy/trackers


# This must be the rust-version in Cargo.toml.
FROM rust:1.100-bookworm AS compiler
# Each build mounts a cache here, with a copy of the source and what was compiled from it.
WORKDIR /resources


FROM compiler AS programs
# `quick` compiles in about half the time; Cargo.toml has both profiles.
ARG RESOURCES_BUILD_PROFILE=release
COPY --from=source /resources /source
COPY --from=page /resources/static/dist /source/static/dist
RUN --mount=type=cache,id=resources-registry,target=/usr/local/cargo/registry \
    --mount=type=cache,id=resources-programs,target=/resources,sharing=locked \
    if [ "$RESOURCES_BUILD_PROFILE" = release ]; then set -- scripts/build.sh; \
        else set -- cargo build --locked --bins --profile "$RESOURCES_BUILD_PROFILE"; fi \
    && bash /source/scripts/image-build.sh run /source "$@" \
    && mkdir /programs \
    && cd "target/$RESOURCES_BUILD_PROFILE" \
    && cp resources resources-tracker resources-inspector resources-checker resources-analyzer \
        resources-observer resources-web /programs/


FROM compiler AS static-programs
RUN apt-get update && apt-get install -y --no-install-recommends python3-venv && rm -r /var/lib/apt/lists/*
RUN [ -d "$(rustc --print sysroot)/lib/rustlib/src" ] \
    || rustup target add x86_64-unknown-linux-musl aarch64-unknown-linux-musl arm-unknown-linux-musleabihf
# Any of amd64, arm64 and armv6; by default all.
ARG RESOURCES_BUILD_ARCH
COPY --from=source /resources /source
RUN --mount=type=cache,id=resources-registry,target=/usr/local/cargo/registry \
    --mount=type=cache,id=resources-static-programs,target=/resources,sharing=locked \
    rm -rf target/trackers \
    && bash /source/scripts/image-build.sh run /source scripts/trackers.sh $RESOURCES_BUILD_ARCH \
    && cp -r target/trackers /trackers


# Running this image copies the static trackers into the directory mounted at /destination, and gives
# them to that directory's owner.
FROM debian:bookworm-slim AS trackers
COPY --from=static-programs /trackers /trackers
WORKDIR /trackers
CMD ["sh", "-ec", "chown -R --reference=/destination . && cp -a --remove-destination * /destination && ls"]


FROM debian:bookworm-slim AS runtime
# The CA certificates that amqps:// connections trust.
COPY --from=programs /etc/ssl/certs/ca-certificates.crt /etc/ssl/certs/
RUN groupadd --gid 10001 resources \
    && useradd --uid 10001 --gid resources --no-create-home --home-dir /nonexistent \
        --shell /usr/sbin/nologin resources \
    && groupadd --gid 10011 resources-page
# Volumes for the dashboard's settings take their group and mode from these directories.
RUN install -d /etc/resources/settings \
    && cd /etc/resources/settings \
    && install -d -g 10004 -m 2770 checks hosts levels machines rules status
USER 10001:10001
WORKDIR /
STOPSIGNAL SIGTERM
LABEL org.opencontainers.image.vendor="Resources" \
    org.opencontainers.image.licenses="MIT OR Apache-2.0"


# docker-compose.yml gives each service its program, user and health check.
FROM runtime AS services
LABEL org.opencontainers.image.title="resources-services" \
    org.opencontainers.image.description="All services of a hub, for Docker Compose"
# New volumes take their owner and mode from these directories.
USER root
RUN groupadd --gid 10003 checker \
    && useradd --uid 10003 --gid checker --no-create-home --home-dir /nonexistent \
        --shell /usr/sbin/nologin checker \
    && install -d -o checker -g checker -m 755 /run/resources-checker \
    && install -d -o checker -g checker -m 700 /var/lib/resources-checker \
    && install -d -m 755 /var/lib/resources-inspector \
    && install -d -o 2 -g 10001 -m 700 /var/lib/resources-tracker \
    && install -d -o 10001 -g 10001 -m 700 /var/lib/resources /var/lib/resources-observer /var/lib/resources-web
# Default settings files, as the Compose file of a release comes without any.
COPY --chmod=644 deploy/packages/*.toml /etc/resources/
COPY --from=programs /programs/ /usr/local/bin/
USER 10001:10001
ENV RESOURCES_HUB_IN_COMPOSE=true
ENTRYPOINT ["resources"]


FROM runtime AS tracker
LABEL org.opencontainers.image.title="resources-tracker" \
    org.opencontainers.image.description="Measures this machine and publishes what it measured"
COPY --from=programs /programs/resources-tracker /usr/local/bin/
# A new volume for --spool-dir takes its owner from this directory.
USER root
RUN install -d -o 10001 -g 10001 -m 700 /var/lib/resources
USER 10001:10001
ENV RESOURCES_HEALTH_FILE=/tmp/health
HEALTHCHECK --interval=10s --timeout=5s --start-period=30s --retries=3 \
    CMD ["resources-tracker", "--health-check"]
ENTRYPOINT ["resources-tracker"]


FROM runtime AS inspector
LABEL org.opencontainers.image.title="resources-inspector" \
    org.opencontainers.image.description="Asks Docker about its containers, for the tracker"
COPY --from=programs /programs/resources-inspector /usr/local/bin/
# The inspector runs as root, which owns Docker's socket. The volume takes its mode from this
# directory, so that the tracker can read it.
USER root
RUN install -d -m 755 /var/lib/resources
# The image has no smartctl, zpool or nvidia-smi.
ENV RESOURCES_TEXTFILE_DIR=/var/lib/resources \
    RESOURCES_INSPECTOR_STATE_DIR=/var/lib/resources \
    RESOURCES_INSPECTOR_EXCLUDE=gpu,journal,smart,zpool
# The inspector has no work to finish, and as PID 1 it would ignore SIGTERM.
STOPSIGNAL SIGKILL
ENTRYPOINT ["resources-inspector"]


FROM runtime AS checker
LABEL org.opencontainers.image.title="resources-checker" \
    org.opencontainers.image.description="Checks whether services answer, for the tracker"
COPY --from=programs /programs/resources-checker /usr/local/bin/
# The checker has its own user, so that the tracker cannot read the secrets of checks below /host.
# Volumes take their owner from these directories: one for the results, and one for the last valid
# checks.
USER root
RUN groupadd --gid 10003 checker \
    && useradd --uid 10003 --gid checker --no-create-home --home-dir /nonexistent \
        --shell /usr/sbin/nologin checker \
    && install -d -o checker -g checker -m 755 /run/resources-checker \
    && install -d -o checker -g checker -m 700 /var/lib/resources
USER 10003:10003
ENV STATE_DIRECTORY=/var/lib/resources
VOLUME /var/lib/resources
ENTRYPOINT ["resources-checker"]


FROM runtime AS analyzer
LABEL org.opencontainers.image.title="resources-analyzer" \
    org.opencontainers.image.description="Takes measures and publishes what they mean"
COPY --from=programs /programs/resources-analyzer /usr/local/bin/
ENV RESOURCES_HEALTH_FILE=/tmp/health
HEALTHCHECK --interval=10s --timeout=5s --start-period=30s --retries=3 \
    CMD ["resources-analyzer", "--health-check"]
ENTRYPOINT ["resources-analyzer"]


FROM runtime AS observer
LABEL org.opencontainers.image.title="resources-observer" \
    org.opencontainers.image.description="Judges all machines by rules and publishes alerts"
COPY --from=programs /programs/resources-observer /usr/local/bin/
# A new volume for the alert state takes its owner from this directory.
USER root
RUN install -d -o 10001 -g 10001 -m 700 /var/lib/resources
USER 10001:10001
ENV RESOURCES_OBSERVER_STATE=/var/lib/resources/alerts.sqlite
VOLUME /var/lib/resources
ENV RESOURCES_HEALTH_FILE=/tmp/health
HEALTHCHECK --interval=10s --timeout=5s --start-period=30s --retries=3 \
    CMD ["resources-observer", "--health-check"]
ENTRYPOINT ["resources-observer"]


FROM runtime AS web
LABEL org.opencontainers.image.title="resources-web" \
    org.opencontainers.image.description="Shows all machines on one page, as it happens"
# `resources` is included for `resources user`, which manages the dashboard's users.
COPY --from=programs /programs/resources-web /programs/resources /usr/local/bin/
# A new volume for history takes its owner from this directory.
USER root
RUN install -d -o 10001 -g 10001 -m 700 /var/lib/resources
USER 10001:10001
ENV STATE_DIRECTORY=/var/lib/resources \
    RESOURCES_HISTORY=/var/lib/resources/history.sqlite \
    RESOURCES_USERS=/var/lib/resources/users.sqlite
VOLUME /var/lib/resources
# Loopback is unreachable from outside a container, so listen on all addresses. Set
# RESOURCES_ALLOW_REMOTE=true where the port is published.
ENV RESOURCES_LISTEN=0.0.0.0:8888
EXPOSE 8888
HEALTHCHECK --interval=10s --timeout=5s --start-period=30s --retries=3 \
    CMD ["resources-web", "--health-check"]
ENTRYPOINT ["resources-web"]


# tini reaps orphaned processes. With -s it also does so when it is not PID 1, as with
# `docker run --init`.
FROM debian:bookworm-slim AS init
RUN apt-get update && apt-get install -y --no-install-recommends tini


FROM $RABBITMQ_IMAGE AS broker
LABEL org.opencontainers.image.title="resources-broker" \
    org.opencontainers.image.description="RabbitMQ with TLS, and the command that adds machines"
# `resources host add` hands out the tracker, the inspector and the checker to new hosts.
COPY --from=programs /programs/resources /programs/resources-tracker /programs/resources-inspector \
    /programs/resources-checker /usr/bin/
COPY deploy/trackers /usr/lib/resources/trackers
# The volume for the dashboard's requests about hosts takes its group and mode from this directory.
RUN install -d /etc/resources/settings && install -d -g 10004 -m 2770 /etc/resources/settings/machines \
    && groupadd --gid 10011 resources-page
# This file would leave the optional management UI without its statistics.
RUN rm -f /etc/rabbitmq/conf.d/*disable_metrics_collector.conf
ENV RESOURCES_HUB_IN_COMPOSE=true
EXPOSE 5670
COPY --from=init /usr/bin/tini /usr/bin/
ENTRYPOINT ["tini", "-s", "--", "resources", "hub", "run", "--", "docker-entrypoint.sh"]
CMD ["rabbitmq-server"]


FROM $NATS_IMAGE AS nats-program


FROM runtime AS nats
LABEL org.opencontainers.image.title="resources-nats" \
    org.opencontainers.image.description="NATS with TLS, and the command that adds machines"
COPY --from=nats-program /nats-server /usr/local/bin/
# `resources host add` hands out the tracker, the inspector and the checker to new hosts.
COPY --from=programs /programs/resources /programs/resources-tracker /programs/resources-inspector \
    /programs/resources-checker /usr/bin/
COPY deploy/trackers /usr/lib/resources/trackers
# Root keeps the key of the certificate authority; the NATS server runs as its own user.
USER root
RUN groupadd --gid 10002 nats \
    && useradd --uid 10002 --gid nats --no-create-home --home-dir /nonexistent \
        --shell /usr/sbin/nologin nats \
    && install -d -o nats -g nats -m 700 /var/lib/resources-nats
ENV RESOURCES_HUB_IN_COMPOSE=true \
    RESOURCES_BROKER_URL_FILE=/etc/resources/nats/services-url
EXPOSE 4222 5670
STOPSIGNAL SIGINT
# The server sends its greeting only once it has read its streams. docker-compose.yml explains the loop.
HEALTHCHECK --interval=5s --timeout=3m --start-period=60s --retries=5 \
    CMD ["bash", "-c", "pauses='15 15 15 15 15 15 15 15'; rm /dev/shm/healthy 2>/dev/null || pauses=0; \
        for pause in $pauses; do sleep $pause; \
        read -rt 3 line </dev/tcp/127.0.0.1/4222 && [[ $line == INFO* ]] || exit 1; done; touch /dev/shm/healthy"]
ENTRYPOINT ["resources", "hub", "run", "--"]
CMD ["nats-server", "-c", "/etc/resources/nats/server.conf"]


FROM runtime AS all-in-one
LABEL org.opencontainers.image.title="resources-all-in-one" \
    org.opencontainers.image.description="A whole hub in one container, with NATS"
# Root keeps the key of the certificate authority, and starts each service as its own user.
USER root
COPY --from=init /usr/bin/tini /usr/bin/
# Users, groups and paths have the same names as in the package, so that a backup can move between
# the two. The ids are fixed, because volumes store them.
RUN for group in settings-analyzer:10012 settings-checker:10013 settings-observer:10014 \
        settings-web:10015 rules:10016; do groupadd --gid "${group#*:}" "resources-${group%:*}" || exit; done \
    && add() { groupadd --gid "$2" "$1" && useradd --uid "$2" --gid "$1" --groups "$3" --no-create-home \
        --home-dir /nonexistent --shell /usr/sbin/nologin "$1"; } \
    && shared=resources-settings \
    && add nats 10002 '' \
    && add resources-checker 10003 $shared-checker \
    && add resources-analyzer 10005 $shared-analyzer \
    && add resources-observer 10006 resources-rules,$shared-observer \
    && add resources-tracker 10007 '' \
    && add resources-web 10008 resources-page,$shared-analyzer,$shared-checker,$shared-observer,$shared-web \
    && for part in analyzer checker nats observer tracker web; do \
        ln -s /data/$part /var/lib/resources-$part || exit; done \
    && rm -r /etc/resources && ln -s /data/config /etc/resources \
    && install -D -m 644 /dev/null /usr/lib/resources/all-in-one
COPY --from=nats-program /nats-server /usr/local/bin/
COPY --from=programs /programs/ /usr/local/bin/
COPY deploy/trackers /usr/lib/resources/trackers
VOLUME /data
EXPOSE 8888
HEALTHCHECK --interval=10s --timeout=5s --start-period=60s --retries=3 CMD ["resources", "hub", "health"]
ENTRYPOINT ["tini", "-s", "--", "resources"]
CMD ["hub", "run"]


FROM runtime AS hub
LABEL org.opencontainers.image.title="resources-hub" \
    org.opencontainers.image.description="Backs up and restores the volumes of Docker Compose"
COPY --from=programs /programs/resources /usr/local/bin/
# Root is needed to read the key of the certificate authority. New volumes take their owner from
# these directories.
USER root
RUN install -d -o 10001 -g 10001 -m 700 /var/lib/resources-observer /var/lib/resources-web
ENV RESOURCES_HUB_IN_COMPOSE=true
ENTRYPOINT ["resources"]


FROM runtime AS cli
LABEL org.opencontainers.image.title="resources" \
    org.opencontainers.image.description="Everything in one program, and tools to send, listen and simulate"
COPY --from=programs /programs/resources /usr/local/bin/
ENTRYPOINT ["resources"]
