# The Compose form of `npm start -- --lab`. WARNING: any program on this machine, and any container on this
# network, can read and change data without a key or token. Publish ports on 127.0.0.1 only.
# Start it with: docker compose -f compose.yaml -f compose.lab.yaml up --build
x-lab: &lab
  HOLDFAST_LAB: container
  AUTH: lab
  TRIP_AFTER_FAILURES: "1"
services:
  gateway:
    environment: *lab
  registry:
    environment:
      <<: *lab
      REGISTER_ALLOW: ${REGISTER_ALLOW:-}
    ports: [127.0.0.1:8500:8500]
  echo-a-1:
    ports: [127.0.0.1:8080:8080]
  echo-b-1:
    ports: [127.0.0.1:8081:8081]
  kvs-1:
    environment: *lab
    ports: [127.0.0.1:8090:8090]
  kvs-2:
    environment: *lab
    ports: [127.0.0.1:8091:8090]
  kvs-3:
    environment: *lab
    ports: [127.0.0.1:8092:8090]
  toystore-1:
    environment: *lab
    ports: [127.0.0.1:8100:8100]
  toystore-catalog-1:
    environment: *lab
    ports: [127.0.0.1:8101:8101]
  toystore-order-1:
    environment: *lab
    ports: [127.0.0.1:8111:8111]
  toystore-order-2:
    environment: *lab
    ports: [127.0.0.1:8112:8111]
  toystore-order-3:
    environment: *lab
    ports: [127.0.0.1:8113:8111]
  authen-1:
    environment: *lab
    ports: [127.0.0.1:8200:8200]
  authen-2:
    environment: *lab
    ports: [127.0.0.1:8201:8200]
  chat-1:
    environment: *lab
    ports: [127.0.0.1:8210:8210]
  chat-2:
    environment: *lab
    ports: [127.0.0.1:8211:8210]
  chat-3:
    environment: *lab
    ports: [127.0.0.1:8212:8210]
  booking-1:
    environment: *lab
    ports: [127.0.0.1:8220:8220]
  booking-2:
    environment: *lab
    ports: [127.0.0.1:8221:8220]
  analytics-1:
    environment: *lab
    ports: [127.0.0.1:8230:8230]
