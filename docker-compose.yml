# A hub on one host: a broker, the services, and a tracker and a checker for this host.
#
#   docker compose up          starts it, and prints the dashboard's URL
#   ./open-hub.sh ADDRESS      opens it to your network, with HTTPS and sign-in
#
# .env.example lists the settings, and docs/compose.md is the guide.

name: resources

x-image: &image
  image: resources-services
  pull_policy: never
  depends_on: [image]

x-started: &started { condition: service_started }

x-image-and-broker: &image-and-broker
  image: *started
  # Without `restart`, services that outlive their broker's container turn unhealthy, and fail `up --wait`.
  rabbitmq: { condition: service_healthy, restart: true }

# Docker takes far more CPU to start a health check than the check itself needs. So after a success, one
# run repeats the check in its arguments for two minutes, and ends at the first failure.
x-repeat-check: &repeat-check >-
  pauses='15 15 15 15 15 15 15 15'; rm /dev/shm/healthy 2>/dev/null || pauses=0;
  for pause in $$pauses; do sleep $$pause; timeout 5 "$$0" "$$@" || exit 1; done; touch /dev/shm/healthy

x-healthcheck: &healthcheck { interval: 5s, timeout: 3m, start_period: 30s, retries: 6 }

x-service: &service
  <<: *image
  restart: unless-stopped
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  logging: &logging
    driver: json-file
    options: { max-size: 10m, max-file: "3" }

# Each settings-… volume holds one kind of the settings made in the dashboard:
# docs/reference/settings.md. Only the web server and the service that applies them mount it, and this
# group owns it.
x-settings-group: &settings-group "10004"

services:
  # Runs no container. It builds the one image of all services except the broker.
  image:
    image: resources-services
    build: { context: ., target: services, args: [&profile "RESOURCES_BUILD_PROFILE=${RESOURCES_BUILD_PROFILE:-quick}"] }
    pull_policy: never
    deploy: { replicas: 0 }

  rabbitmq:
    image: resources-broker
    build: { context: ., target: broker, args: [*profile, RABBITMQ_IMAGE] }
    pull_policy: never
    # RabbitMQ derives the node's name, and so its data directory, from this.
    hostname: rabbitmq
    restart: unless-stopped
    stop_grace_period: 1m
    environment:
      # Without these, the hub generates the services' credentials.
      RABBITMQ_USER:
      RABBITMQ_PASSWORD:
      RABBITMQ_ENABLED_PLUGINS: ${RABBITMQ_MANAGEMENT_PORT:+rabbitmq_management}
      RESOURCES_FLASH_STORAGE:
      # Without this limit on open files, RabbitMQ reserves memory for as many as the system allows,
      # which can be a billion.
      RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS: +Q 65536
      # For the tracker, which uses the host's network.
      BROKER_PUBLISHED: ${RABBITMQ_BIND:-127.0.0.1}:${RABBITMQ_PORT:-5672}
      # For `docker compose exec rabbitmq resources …`.
      RESOURCES_HUB_ADDRESS:
      RESOURCES_HUB_BROKER_PORT: ${RABBITMQ_TLS_PORT:-5671}
      RESOURCES_SETTINGS_DIR: /etc/resources/settings
      # For `resources doctor`.
      RESOURCES_LOCAL_SOCKET: /run/resources-web/api
      RESOURCES_BASE_PATH:
    ports:
      - "${RABBITMQ_TLS_BIND:-0.0.0.0}:${RABBITMQ_TLS_PORT:-5671}:5671"
      - "${RABBITMQ_TLS_BIND:-0.0.0.0}:5670:5670"
      - "${RABBITMQ_BIND:-127.0.0.1}:${RABBITMQ_PORT:-5672}:5672"
      - "127.0.0.1:${RABBITMQ_MANAGEMENT_PORT:-}:15672"
    volumes:
      - rabbitmq:/var/lib/rabbitmq
      - broker-memory:/run/resources/broker
      - broker-url:/etc/resources/broker
      - certificates:/etc/resources/tls
      - machines:/etc/resources/hub
      - settings-machines:/etc/resources/settings/machines
      - web-socket:/run/resources-web:ro
      # Gives the files of an older version's tracker to its present user.
      - spool:/var/lib/resources-tracker
      # Filled by the service `trackers`.
      - ./deploy/trackers:/usr/lib/resources/trackers:ro,z
      # Only to give the directory to the owner of the clone.
      - ./textfile:/run/resources/textfile:z
    # rabbitmq-diagnostics would take half a second of CPU each time, which the dashboard would show.
    healthcheck: { <<: *healthcheck, test: [CMD, sh, -c, *repeat-check, resources, hub, health], start_period: 60s }
    logging: *logging

  resources-analyzer:
    <<: *service
    entrypoint: [resources-analyzer]
    healthcheck: { <<: *healthcheck, test: [CMD, sh, -c, *repeat-check, resources-analyzer, --health-check] }
    # Services stop in the order in which samples pass them. So the tracker's last sample is stored
    # before a broker with the flash storage setting forgets it.
    depends_on: { <<: *image-and-broker, resources-observer: *started, resources-web: *started }
    environment:
      RESOURCES_BROKER_URL_FILE: /etc/resources/broker/url
      RESOURCES_LOG: ${RESOURCES_LOG:-info}
      RESOURCES_HEALTH_FILE: /tmp/health
      RESOURCES_BATCH_INTERVAL:
      RESOURCES_HOSTS_FILE: /etc/resources/hosts.toml
      RESOURCES_SETTINGS_DIR: /etc/resources/settings
      # Within the network of these services only.
      RESOURCES_METRICS_LISTEN: 0.0.0.0:9464
    group_add: [*settings-group]
    volumes:
      - broker-url:/etc/resources/broker:ro
      - ${RESOURCES_HOSTS_FILE:-./deploy/hosts.toml}:/etc/resources/hosts.toml:ro,z
      - settings-hosts:/etc/resources/settings/hosts
      - settings-levels:/etc/resources/settings/levels
      # Only the broker can read it. This mount keeps its content while the broker restarts.
      - broker-memory:/run/resources/broker:ro

  resources-observer:
    <<: *service
    entrypoint: [resources-observer]
    healthcheck: { <<: *healthcheck, test: [CMD, sh, -c, *repeat-check, resources-observer, --health-check] }
    depends_on: *image-and-broker
    environment:
      RESOURCES_BROKER_URL_FILE: /etc/resources/broker/url
      RESOURCES_RULES: /etc/resources/rules.toml
      RESOURCES_OBSERVER_STATE: /var/lib/resources/alerts.sqlite
      TZ:
      # For the links in notifications. open-hub.sh sets it.
      RESOURCES_HUB_URL:
      RESOURCES_HEALTH_FILE: /tmp/health
      RESOURCES_SETTINGS_DIR: /etc/resources/settings
      RESOURCES_LOG: ${RESOURCES_LOG:-info}
      RESOURCES_METRICS_LISTEN: 0.0.0.0:9464
    group_add: [*settings-group]
    volumes:
      - broker-url:/etc/resources/broker:ro
      - ${RESOURCES_RULES_FILE:-./deploy/rules.toml}:/etc/resources/rules.toml:ro,z
      - settings-rules:/etc/resources/settings/rules
      - alerts:/var/lib/resources
      # For the alert about their expiry. It can read no key.
      - certificates:/etc/resources/tls:ro

  resources-web:
    <<: *service
    entrypoint: [resources-web]
    healthcheck: { <<: *healthcheck, test: [CMD, sh, -c, *repeat-check, resources-web, --health-check] }
    depends_on: *image-and-broker
    environment:
      RESOURCES_BROKER_URL_FILE: /etc/resources/broker/url
      RESOURCES_LOG: ${RESOURCES_LOG:-info}
      STATE_DIRECTORY: /var/lib/resources
      RESOURCES_HISTORY: /var/lib/resources/history.sqlite
      RESOURCES_HISTORY_KEEP_RAW:
      RESOURCES_HISTORY_KEEP_10S:
      RESOURCES_HISTORY_KEEP_1M:
      RESOURCES_HISTORY_KEEP_1H:
      RESOURCES_HISTORY_MAX_SIZE:
      RESOURCES_USERS: /var/lib/resources/users.sqlite
      RESOURCES_LISTEN: 0.0.0.0:8888
      RESOURCES_LOCAL_SOCKET: /run/resources-web/api
      # Every client is remote to a container. The published address below decides who can reach the
      # dashboard.
      RESOURCES_ALLOW_REMOTE: "true"
      RESOURCES_PUBLISHED_ON: ${RESOURCES_WEB_BIND:-127.0.0.1}
      RESOURCES_PUBLISHED_PORT: ${RESOURCES_WEB_PORT:-8888}
      RESOURCES_HUB_IN_COMPOSE: "true"
      RESOURCES_TLS_CERTIFICATE:
      RESOURCES_TLS_KEY:
      RESOURCES_BASE_PATH:
      RESOURCES_LOGIN:
      RESOURCES_SETTINGS_DIR: /etc/resources/settings
      RESOURCES_EDITING:
      RESOURCES_OIDC_ISSUER:
      RESOURCES_OIDC_CLIENT_ID:
      RESOURCES_OIDC_CLIENT_SECRET:
      RESOURCES_OIDC_CLIENT_SECRET_FILE:
      RESOURCES_OIDC_PAGE_URL:
      RESOURCES_OIDC_LABEL:
      RESOURCES_OIDC_SCOPES:
      RESOURCES_OIDC_GROUPS_CLAIM:
      RESOURCES_OIDC_ADMIN_GROUPS:
      RESOURCES_OIDC_OPERATOR_GROUPS:
      RESOURCES_OIDC_VIEWER_GROUPS:
      RESOURCES_OIDC_CA_FILE:
      # Prometheus uses the last name.
      RESOURCES_ALLOWED_HOST: ${RESOURCES_ALLOWED_HOST:-localhost},resources-web
      RESOURCES_ALLOWED_ORIGIN:
      RESOURCES_TRUSTED_PROXY:
      RESOURCES_USER_HEADER:
      RESOURCES_STATUS_PAGE: /etc/resources/status.toml
      RESOURCES_STATUS_LISTEN:
      RESOURCES_RELAY:
      RESOURCES_RELAY_MAX_CONNECTIONS:
      RESOURCES_RELAY_MAX_PER_ADDRESS:
      RESOURCES_ADD_HOST_COMMAND: ${RESOURCES_ADD_HOST_COMMAND-docker compose exec rabbitmq resources host add}
    ulimits: { nofile: 16384 }
    # The second group can read the dashboard's private key, and no other one.
    group_add: [*settings-group, "10011"]
    volumes:
      - broker-url:/etc/resources/broker:ro
      - certificates:/etc/resources/tls:ro
      - ${RESOURCES_STATUS_FILE:-./deploy/status.toml}:/etc/resources/status.toml:ro,z
      - settings-checks:/etc/resources/settings/checks
      - settings-hosts:/etc/resources/settings/hosts
      - settings-levels:/etc/resources/settings/levels
      - settings-machines:/etc/resources/settings/machines
      - settings-rules:/etc/resources/settings/rules
      - settings-status:/etc/resources/settings/status
      - history:/var/lib/resources
      - web-socket:/run/resources-web
    ports:
      - "${RESOURCES_WEB_BIND:-127.0.0.1}:${RESOURCES_WEB_PORT:-8888}:8888"

  # Monitors the host, not the container. It shares the host's network (to see its interfaces and reach
  # the broker's published port), hostname and processes, and sees its disks read-only below /host. It
  # runs as an unprivileged user without capabilities, so it can open neither Docker's socket nor a
  # disk.
  resources-tracker:
    <<: *service
    entrypoint: [resources-tracker]
    healthcheck: { <<: *healthcheck, test: [CMD, sh, -c, *repeat-check, resources-tracker, --health-check] }
    depends_on: { <<: *image-and-broker, resources-analyzer: *started }
    # D-Bus reports failed services only to a user that the host knows. Every distribution has user 2,
    # as `bin` or `daemon`. `nobody` would share the broker's password with the host's other such processes.
    user: "2:10001"
    # Docker's AppArmor profile keeps containers from D-Bus, and SELinux from the host's files.
    security_opt: ["no-new-privileges:true", "apparmor=unconfined", "label:disable"]
    network_mode: host
    uts: host
    pid: host
    environment:
      RESOURCES_BROKER_URL_FILE: /etc/resources/broker/url-on-host
      RESOURCES_HOST:
      RESOURCES_LABELS:
      RESOURCES_HOST_ROOT: /host
      RESOURCES_HEALTH_FILE: /tmp/health
      RESOURCES_INSPECTOR_DIR: /var/lib/resources-inspector/inspector
      RESOURCES_SPOOL_DIR: /var/lib/resources-tracker
      RESOURCES_COLLECTORS_INCLUDE:
      RESOURCES_COLLECTORS_EXCLUDE:
      RESOURCES_DISKS_EXCLUDE:
      RESOURCES_NETWORKS_EXCLUDE:
      RESOURCES_SERVICES_WANTED:
      RESOURCES_NUT_ADDRESS:
      RESOURCES_TRAFFIC_QUOTA:
      RESOURCES_TRAFFIC_DIRECTION:
      RESOURCES_TRAFFIC_DAY:
      RESOURCES_TRAFFIC_INTERFACES:
      RESOURCES_SCRAPE:
      RESOURCES_SCRAPE_INTERVAL:
      RESOURCES_METRICS_LISTEN:
      RESOURCES_INTERVAL: ${RESOURCES_INTERVAL:-1s}
      RESOURCES_LOG: ${RESOURCES_LOG:-info}
    volumes:
      - broker-url:/etc/resources/broker:ro
      # Docker also propagates disks that are mounted later, where the system allows it.
      - /:/host:ro
      # The directory for the output of scripts. Docker creates it.
      - ${RESOURCES_TEXTFILE_DIR:-./textfile}:/var/lib/resources-textfile:ro
      - inspector:/var/lib/resources-inspector:ro
      - checker-memory:/run/resources-checker:ro
      # Unconfirmed samples, and the traffic of this month.
      - spool:/var/lib/resources-tracker

  # Asks Docker for the names, health and exits of its containers, and writes them to a volume for the
  # tracker. Access to Docker's socket is equivalent to root on the host, so this service has no
  # network.
  inspector:
    <<: *service
    entrypoint: [resources-inspector]
    # Root owns the socket.
    user: root
    # It has no work to finish, and as the first process it would ignore SIGTERM.
    stop_signal: SIGKILL
    network_mode: none
    # SELinux keeps containers from the socket.
    security_opt: ["no-new-privileges:true", "label:disable"]
    environment:
      RESOURCES_TEXTFILE_DIR: /var/lib/resources-inspector
      RESOURCES_INSPECTOR_STATE_DIR: /var/lib/resources-inspector
      # The image has no smartctl, zpool or nvidia-smi.
      RESOURCES_INSPECTOR_EXCLUDE: gpu,journal,smart,zpool
      RESOURCES_LOG: ${RESOURCES_LOG:-info}
    volumes:
      - ${DOCKER_SOCKET:-/var/run/docker.sock}:/run/docker.sock:ro
      - inspector:/var/lib/resources-inspector

  # Runs the checks, and writes the results to a volume for the tracker. It uses the host's network, so
  # `localhost` is the host, and IPv6 works if the host has it. The host must allow ping:
  # docs/reference/checker.md.
  resources-checker:
    <<: *service
    entrypoint: [resources-checker]
    # Its own user, so that the tracker cannot read the secrets of checks below /host.
    user: "10003:10003"
    network_mode: host
    environment:
      STATE_DIRECTORY: /var/lib/resources-checker
      RESOURCES_CHECKS: /etc/resources/checks.toml
      RESOURCES_SETTINGS_DIR: /etc/resources/settings
      RESOURCES_LOG: ${RESOURCES_LOG:-info}
    ulimits: { nofile: 16384 }
    group_add: [*settings-group]
    volumes:
      - ${RESOURCES_CHECKS_FILE:-./deploy/checks.toml}:/etc/resources/checks.toml:ro,z
      - settings-checks:/etc/resources/settings/checks
      - checker-memory:/run/resources-checker
      # The last valid checks, for a start while the checks file has an error.
      - last-checks:/var/lib/resources-checker

  # Runs only for open-hub.sh, and for `backup` and `restore`: docs/backup.md.
  hub:
    <<: *image
    # Root reads the key of the certificate authority.
    user: root
    profiles: [tools]
    # For SELinux, `z` would relabel this whole directory, which may be somebody's home.
    security_opt: ["no-new-privileges:true", "label:disable"]
    environment:
      RESOURCES_BROKER_URL_FILE: /etc/resources/broker/url
      RESOURCES_HUB_IN_COMPOSE: "true"
      BROKER_TLS_ADDRESS: rabbitmq:5671
      # The settings that `setup` keeps or changes.
      RESOURCES_WEB_BIND:
      RESOURCES_WEB_PORT:
      RESOURCES_ALLOWED_HOST:
      RESOURCES_TRUSTED_PROXY:
      RESOURCES_TLS_CERTIFICATE:
      RESOURCES_BASE_PATH:
      RESOURCES_RELAY:
      RESOURCES_RULES_FILE: ${RESOURCES_RULES_FILE:-./deploy/rules.toml}
      RESOURCES_CHECKS_FILE: ${RESOURCES_CHECKS_FILE:-./deploy/checks.toml}
      RESOURCES_HOSTS_FILE: ${RESOURCES_HOSTS_FILE:-./deploy/hosts.toml}
      RESOURCES_STATUS_FILE: ${RESOURCES_STATUS_FILE:-./deploy/status.toml}
    volumes:
      - .:/compose
      - broker-url:/etc/resources/broker:ro
      - certificates:/etc/resources/tls
      - machines:/etc/resources/hub
      # Also here, as a restore comes before the .env that chooses NATS.
      - nats-logins:/etc/resources/nats
      - settings-checks:/etc/resources/settings/checks
      - settings-hosts:/etc/resources/settings/hosts
      - settings-levels:/etc/resources/settings/levels
      - settings-rules:/etc/resources/settings/rules
      - settings-status:/etc/resources/settings/status
      - history:/var/lib/resources-web
      - alerts:/var/lib/resources-observer
    # Docker would keep a copy of a backup that goes to standard output.
    logging: { driver: none }

  # `docker compose run --rm --build trackers` builds the trackers for other processors: docs/systems.md.
  trackers:
    image: resources-trackers
    build: { context: ., target: trackers, args: [RESOURCES_BUILD_ARCH] }
    pull_policy: never
    profiles: [build]
    network_mode: none
    volumes:
      - ./deploy/trackers:/destination:z

  # `docker compose build all-in-one` builds the hub in one container: docs/docker.md.
  all-in-one:
    image: resources-all-in-one
    build: { context: ., target: all-in-one, args: [*profile, NATS_IMAGE] }
    profiles: [build]
    deploy: { replicas: 0 }

  # Metrics and traces: docs/grafana.md.
  prometheus:
    image: prom/prometheus:v3.13.5
    profiles: [observability]
    restart: unless-stopped
    # Prometheus cannot scrape the web server without the token file, which is empty while the dashboard
    # has no users.
    entrypoint: [sh, -c, 'umask 077; touch /prometheus/token; exec /bin/prometheus "$$@"', sh]
    command: [--config.file=/etc/prometheus/prometheus.yml, --storage.tsdb.retention.time=7d]
    extra_hosts: ["host.docker.internal:host-gateway"]
    ports:
      - "127.0.0.1:${PROMETHEUS_PORT:-9090}:9090"
    volumes:
      - ./deploy/observability/prometheus.yml:/etc/prometheus/prometheus.yml:ro,z
      - ./deploy/observability/rules.yml:/etc/prometheus/rules.yml:ro,z
      - prometheus:/prometheus
    logging: *logging

  grafana:
    image: grafana/grafana:13.4.0
    profiles: [observability]
    restart: unless-stopped
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_AUTH_ANONYMOUS_ORG_ROLE: Viewer
      GF_AUTH_DISABLE_LOGIN_FORM: "true"
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /var/lib/grafana/dashboards/resources.json
    ports:
      - "127.0.0.1:${GRAFANA_PORT:-3000}:3000"
    volumes:
      - ./deploy/observability/grafana/provisioning:/etc/grafana/provisioning:ro,z
      - ./deploy/observability/grafana/dashboards:/var/lib/grafana/dashboards:ro,z
    logging: *logging

volumes:
  prometheus:
  rabbitmq:
  # Empty without RESOURCES_FLASH_STORAGE.
  broker-memory:
    driver_opts: { type: tmpfs, device: tmpfs, o: "size=768m,mode=0700" }
  # The broker's container writes the services' URLs here, with their password.
  broker-url:
  certificates:
  machines:
  nats-logins:
  history:
  # The web server's socket, on which root in the broker's container reads the API without a token.
  web-socket:
    driver_opts: { type: tmpfs, device: tmpfs, o: "size=64k,mode=0700,uid=10001,gid=10001" }
  alerts:
  inspector:
  # The checker rewrites its results every 10 s, which would wear out a disk.
  checker-memory:
    driver_opts: { type: tmpfs, device: tmpfs, o: "size=4m,mode=0755,uid=10003,gid=10003" }
  last-checks:
  spool:
  settings-checks:
  settings-hosts:
  settings-levels:
  settings-machines:
  settings-rules:
  settings-status:
