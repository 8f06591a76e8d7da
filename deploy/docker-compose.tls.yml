# Gives the broker your own certificate instead of the one it generates:
#
#   echo COMPOSE_FILE=docker-compose.yml:deploy/docker-compose.tls.yml >> .env
#   docker compose up -d --wait
#
# RABBITMQ_TLS_DIR holds ca.pem, cert.pem and key.pem, readable by user 999 of the container.
# See docs/internals/brokers.md#your-own-certificate.

services:
  rabbitmq:
    volumes:
      - ./deploy/rabbitmq-tls.conf:/etc/rabbitmq/conf.d/20-tls.conf:ro,z
      - ${RABBITMQ_TLS_DIR:?name the folder of ca.pem, cert.pem and key.pem}:/etc/rabbitmq/tls:ro,z
