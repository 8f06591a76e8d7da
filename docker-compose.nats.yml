# NATS in place of RabbitMQ. It changes docker-compose.yml, and needs Compose 2.24.4 or newer:
#
#   echo COMPOSE_FILE=docker-compose.yml:docker-compose.nats.yml >> .env
#   docker compose up
#
# .env.example lists its settings.

x-started: &started { condition: service_started }

x-image-and-broker: &image-and-broker
  image: *started
  nats: { condition: service_healthy, restart: true }

services:
  rabbitmq: !reset null

  nats:
    image: resources-nats
    build: { context: ., target: nats, args: ["RESOURCES_BUILD_PROFILE=${RESOURCES_BUILD_PROFILE:-quick}", NATS_IMAGE] }
    pull_policy: never
    restart: unless-stopped
    stop_grace_period: 1m
    security_opt: ["no-new-privileges:true"]
    environment:
      RESOURCES_FLASH_STORAGE:
      # For the tracker, which uses the host's network.
      BROKER_PUBLISHED: ${NATS_BIND:-127.0.0.1}:${NATS_PORT:-4222}
      # For `docker compose exec nats resources …`.
      RESOURCES_HUB_ADDRESS:
      RESOURCES_HUB_BROKER_PORT: ${NATS_PORT:-4222}
      RESOURCES_SETTINGS_DIR: /etc/resources/settings
      # For `resources doctor`.
      RESOURCES_LOCAL_SOCKET: /run/resources-web/api
      RESOURCES_BASE_PATH:
    ports:
      - "${NATS_BIND:-0.0.0.0}:${NATS_PORT:-4222}:4222"
      - "${NATS_BIND:-0.0.0.0}:5670:5670"
    volumes:
      - nats:/var/lib/resources-nats
      - broker-memory:/run/resources/broker
      - nats-logins:/etc/resources/nats
      - broker-url:/etc/resources/broker
      - certificates:/etc/resources/tls
      - machines:/etc/resources/hub
      - settings-machines:/etc/resources/settings/machines
      - web-socket:/run/resources-web:ro
      - spool:/var/lib/resources-tracker
      - ./deploy/trackers:/usr/lib/resources/trackers:ro,z
      - ./textfile:/run/resources/textfile:z
    logging:
      driver: json-file
      options: { max-size: 10m, max-file: "3" }

  resources-analyzer:
    depends_on: !override { <<: *image-and-broker, resources-observer: *started, resources-web: *started }

  resources-observer:
    depends_on: !override { <<: *image-and-broker }

  resources-web:
    depends_on: !override { <<: *image-and-broker }
    environment:
      RESOURCES_ADD_HOST_COMMAND: ${RESOURCES_ADD_HOST_COMMAND-docker compose exec nats resources host add}

  resources-tracker:
    depends_on: !override { <<: *image-and-broker, resources-analyzer: *started }

  hub:
    environment:
      BROKER_TLS_ADDRESS: nats:4222

volumes:
  nats:
