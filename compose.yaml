# Written by `holdfast render compose` from the topology. Do not edit it: render it again.
# Start it with: docker compose up --build
name: holdfast
x-app: &app
  image: localhost/holdfast:dev
  pull_policy: never
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: [no-new-privileges:true]
  init: true
  restart: unless-stopped
  logging:
    driver: json-file
    options:
      max-size: 10m
  stop_grace_period: 135s
  healthcheck:
    test:
      - CMD-SHELL
      - |-
        bash -euc 'exec 3<>/dev/tcp/$$HOST/$$PORT
        printf "GET %s HTTP/1.0\r\nHost: localhost\r\n\r\n" "/ready" >&3
        read -r _ status _ <&3
        [ $$status -lt 400 ]'
    interval: 5s
    timeout: 3s
    start_period: 120s
x-variables: &variables
  HOST: 0.0.0.0
  HOLDFAST_REGISTRY: http://registry:8500
  HOLDFAST_COLLECTOR: http://collector:4318
  DATA_DIR: ""
  HOLDFAST_SECRETS: /secrets
  CLUSTER_KEY: "{secret:cluster-key}"
  HOLDFAST_METRICS_TOKEN: ${HOLDFAST_METRICS_TOKEN:-}
  HOLDFAST_TRUSTED_NETWORK: "true"
x-postgres: &postgres
  image: postgres:17-bookworm
  user: postgres
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: [no-new-privileges:true]
  init: true
  restart: unless-stopped
  logging:
    driver: json-file
    options:
      max-size: 10m
  shm_size: 256m
  stop_signal: SIGINT
  stop_grace_period: 60s
  entrypoint:
    - bash
    - -euc
    - |
      export PGPASSWORD=$$(cat /secrets/postgres-password)
      if [ ! -d "$$PGDATA" ]; then
        rm -rf "$$PGDATA.new"
        if [ "$$NODE" = postgres-1 ] && ! compgen -G '/others/*/cluster' > /dev/null; then
          initdb -D "$$PGDATA.new" -U postgres -E UTF8 -k -A scram-sha-256 --pwfile=/secrets/postgres-password
          echo 'host all,replication all all scram-sha-256' >> "$$PGDATA.new/pg_hba.conf"
        else
          until pg_basebackup -D "$$PGDATA.new" -c fast -d "$$PRIMARY"; do
            echo 'There is no primary to copy yet. If it is lost, promote a replica.'
            sleep 1
          done
          touch "$$PGDATA.new/standby.signal"
        fi
        mv "$$PGDATA.new" "$$PGDATA"
      fi
      exec postgres -c listen_addresses="$$HOST" -c unix_socket_directories=/tmp -c max_connections=500 \
        -c cluster_name="$$NODE" -c primary_conninfo="$$PRIMARY" -c wal_keep_size=1GB \
        -c synchronous_standby_names='ANY 1 (*)'
  healthcheck:
    test: [CMD-SHELL, bash -euc 'pg_isready -qh /tmp -U postgres']
    interval: 5s
    timeout: 3s
    start_period: 120s
  depends_on:
    secrets:
      condition: service_completed_successfully
x-redis: &redis
  image: redis:7.2-bookworm
  user: redis
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: [no-new-privileges:true]
  init: true
  restart: unless-stopped
  logging:
    driver: json-file
    options:
      max-size: 10m
  entrypoint:
    - bash
    - -euc
    - |
      cd /data
      slots=(- 0-5460 5461-10922 10923-16383)
      if [ ! -f nodes.conf ]; then
        for n in 1 2 3 4 5 6; do
          until getent ahostsv4 redis-$$n > /dev/null; do sleep 1; done
          shard=$$(( (n - 1) % 3 + 1 )) me=
          if [ "$$NODE" = redis-$$n ]; then me=myself,; fi
          if [ $$n = $$shard ]; then role="master - 0 0 $$n connected $${slots[n]}"
          else role="slave $$(printf %040d $$shard) 0 0 $$shard connected"; fi
          echo "$$(printf %040d $$n) :6379@16379 $$me$$role"
        done > nodes.new
        echo 'vars currentEpoch 3 lastVoteEpoch 0' >> nodes.new
        mv nodes.new nodes.conf
      fi
      for n in 1 2 3 4 5 6; do
        read -r ip _ < <(getent ahostsv4 redis-$$n) || continue
        sed -i -E "/^$$(printf %040d $$n) /{s/ [^ @]*@[0-9]+/ $$ip:6379@16379/;s/,noaddr//}" nodes.conf
      done
      exec redis-server - <<CONF
      bind $$HOST
      dir /data
      requirepass $$(cat /secrets/*redis-password)
      masterauth $$(cat /secrets/*redis-password)
      save ""
      bind-source-addr $$HOST
      maxmemory 128mb
      maxmemory-policy allkeys-lru
      repl-diskless-sync-delay 0
      cluster-enabled yes
      cluster-node-timeout 2000
      cluster-require-full-coverage no
      cluster-replica-validity-factor 0
      CONF
  healthcheck:
    test:
      - CMD-SHELL
      - |-
        bash -euc 'export REDISCLI_AUTH=$$(cat /secrets/*redis-password)
        redis-cli -h "$$HOST" cluster info | grep -q cluster_state:ok'
    interval: 5s
    timeout: 3s
    start_period: 120s
  depends_on:
    secrets:
      condition: service_completed_successfully
services:
  secrets:
    build: "."
    image: localhost/holdfast:dev
    pull_policy: never
    read_only: true
    tmpfs: [/tmp]
    cap_drop: [ALL]
    security_opt: [no-new-privileges:true]
    init: true
    restart: "no"
    logging:
      driver: json-file
      options:
        max-size: 10m
    user: "0:0"
    cap_add: [CHOWN, DAC_OVERRIDE, FOWNER]
    network_mode: none
    command: [holdfast, secrets]
    environment:
      DATA_DIR: /data
      HOLDFAST_SHARES: |
        /shares/registry cluster-key
        /shares/registry registry-redis-password
        /shares/echo-a cluster-key
        /shares/echo-b cluster-key
        /shares/kvs cluster-key
        /shares/toystore-catalog cluster-key
        /shares/toystore-order cluster-key
        /shares/toystore cluster-key
        /shares/authen cluster-key
        /shares/authen database-password.authen
        /shares/chat cluster-key
        /shares/chat database-password.chat
        /shares/chat redis-password
        /shares/booking cluster-key
        /shares/booking database-password.booking
        /shares/analytics cluster-key
        /shares/gateway cluster-key
        /shares/gateway database-password.gateway
        /shares/collector cluster-key
        /shares/console cluster-key
        /shares/postgres.cluster postgres-password
        /shares/postgres.cluster database-password.authen
        /shares/postgres.cluster database-password.chat
        /shares/postgres.cluster database-password.booking
        /shares/postgres.cluster database-password.gateway
        /shares/redis.registry registry-redis-password
        /shares/redis.cluster redis-password
    healthcheck:
      disable: true
    volumes:
      - secrets:/data
      - secrets-registry:/shares/registry
      - secrets-echo-a:/shares/echo-a
      - secrets-echo-b:/shares/echo-b
      - secrets-kvs:/shares/kvs
      - secrets-toystore-catalog:/shares/toystore-catalog
      - secrets-toystore-order:/shares/toystore-order
      - secrets-toystore:/shares/toystore
      - secrets-authen:/shares/authen
      - secrets-chat:/shares/chat
      - secrets-booking:/shares/booking
      - secrets-analytics:/shares/analytics
      - secrets-gateway:/shares/gateway
      - secrets-collector:/shares/collector
      - secrets-console:/shares/console
      - secrets-postgres.cluster:/shares/postgres.cluster
      - secrets-redis.registry:/shares/redis.registry
      - secrets-redis.cluster:/shares/redis.cluster
  registry:
    <<: *app
    command: [holdfast, run, registry]
    volumes: [secrets-registry:/secrets:ro]
    depends_on:
      secrets:
        condition: service_completed_successfully
      registry-redis:
        condition: service_healthy
    environment:
      <<: *variables
      PORT: "8500"
      HOLDFAST_REGISTRY_REDIS_URL: redis://:{secret:registry-redis-password}@registry-redis:6379
  echo-a-1:
    <<: *app
    command: [holdfast, run, echo-a-1]
    volumes: [secrets-echo-a:/secrets:ro]
    depends_on:
      secrets:
        condition: service_completed_successfully
      registry:
        condition: service_healthy
      collector:
        condition: service_healthy
    environment:
      <<: *variables
      PORT: "8080"
  echo-a-2:
    <<: *app
    command: [holdfast, run, echo-a-2]
    volumes: [secrets-echo-a:/secrets:ro]
    depends_on:
      secrets:
        condition: service_completed_successfully
      registry:
        condition: service_healthy
      collector:
        condition: service_healthy
    environment:
      <<: *variables
      PORT: "8080"
  echo-b-1:
    <<: *app
    command: [holdfast, run, echo-b-1]
    volumes: [secrets-echo-b:/secrets:ro]
    depends_on:
      secrets:
        condition: service_completed_successfully
      registry:
        condition: service_healthy
      collector:
        condition: service_healthy
    environment:
      <<: *variables
      PORT: "8081"
  kvs-1:
    <<: *app
    command: [holdfast, run, kvs-1]
    volumes: [secrets-kvs:/secrets:ro, kvs-1:/data]
    depends_on:
      secrets:
        condition: service_completed_successfully
      registry:
        condition: service_healthy
      collector:
        condition: service_healthy
    environment:
      <<: *variables
      PORT: "8090"
      DATA_DIR: /data
      HOLDFAST_ADVERTISE_HOST: kvs-1
      HOLDFAST_PEERS: kvs-1:8090,kvs-2:8090,kvs-3:8090
  kvs-2:
    <<: *app
    command: [holdfast, run, kvs-2]
    volumes: [secrets-kvs:/secrets:ro, kvs-2:/data]
    depends_on:
      secrets:
        condition: service_completed_successfully
      registry:
        condition: service_healthy
      collector:
        condition: service_healthy
    environment:
      <<: *variables
      PORT: "8090"
      DATA_DIR: /data
      HOLDFAST_ADVERTISE_HOST: kvs-2
      HOLDFAST_PEERS: kvs-1:8090,kvs-2:8090,kvs-3:8090
  kvs-3:
    <<: *app
    command: [holdfast, run, kvs-3]
    volumes: [secrets-kvs:/secrets:ro, kvs-3:/data]
    depends_on:
      secrets:
        condition: service_completed_successfully
      registry:
        condition: service_healthy
      collector:
        condition: service_healthy
    environment:
      <<: *variables
      PORT: "8090"
      DATA_DIR: /data
      HOLDFAST_ADVERTISE_HOST: kvs-3
      HOLDFAST_PEERS: kvs-1:8090,kvs-2:8090,kvs-3:8090
  toystore-catalog-1:
    <<: *app
    command: [holdfast, run, toystore-catalog-1]
    volumes: [secrets-toystore-catalog:/secrets:ro, toystore-catalog-1:/data]
    depends_on:
      secrets:
        condition: service_completed_successfully
      registry:
        condition: service_healthy
      collector:
        condition: service_healthy
    environment:
      <<: *variables
      PORT: "8101"
      DATA_DIR: /data
  toystore-order-1:
    <<: *app
    command: [holdfast, run, toystore-order-1]
    volumes: [secrets-toystore-order:/secrets:ro, toystore-order-1:/data]
    depends_on:
      secrets:
        condition: service_completed_successfully
      registry:
        condition: service_healthy
      collector:
        condition: service_healthy
    environment:
      <<: *variables
      PORT: "8111"
      DATA_DIR: /data
      HOLDFAST_ADVERTISE_HOST: toystore-order-1
      HOLDFAST_PEERS: toystore-order-1:8111,toystore-order-2:8111,toystore-order-3:8111
  toystore-order-2:
    <<: *app
    command: [holdfast, run, toystore-order-2]
    volumes: [secrets-toystore-order:/secrets:ro, toystore-order-2:/data]
    depends_on:
      secrets:
        condition: service_completed_successfully
      registry:
        condition: service_healthy
      collector:
        condition: service_healthy
    environment:
      <<: *variables
      PORT: "8111"
      DATA_DIR: /data
      HOLDFAST_ADVERTISE_HOST: toystore-order-2
      HOLDFAST_PEERS: toystore-order-1:8111,toystore-order-2:8111,toystore-order-3:8111
  toystore-order-3:
    <<: *app
    command: [holdfast, run, toystore-order-3]
    volumes: [secrets-toystore-order:/secrets:ro, toystore-order-3:/data]
    depends_on:
      secrets:
        condition: service_completed_successfully
      registry:
        condition: service_healthy
      collector:
        condition: service_healthy
    environment:
      <<: *variables
      PORT: "8111"
      DATA_DIR: /data
      HOLDFAST_ADVERTISE_HOST: toystore-order-3
      HOLDFAST_PEERS: toystore-order-1:8111,toystore-order-2:8111,toystore-order-3:8111
  toystore-1:
    <<: *app
    command: [holdfast, run, toystore-1]
    volumes: [secrets-toystore:/secrets:ro]
    depends_on:
      secrets:
        condition: service_completed_successfully
      registry:
        condition: service_healthy
      collector:
        condition: service_healthy
    environment:
      <<: *variables
      PORT: "8100"
  authen-1:
    <<: *app
    command: [holdfast, run, authen-1]
    volumes: [secrets-authen:/secrets:ro]
    depends_on:
      secrets:
        condition: service_completed_successfully
      postgres-setup:
        condition: service_completed_successfully
      registry:
        condition: service_healthy
      collector:
        condition: service_healthy
    environment:
      <<: *variables
      PORT: "8200"
      HOLDFAST_POSTGRES: postgres://app_authen:{secret:database-password.authen}@postgres-1:5432,postgres-2:5432,postgres-3:5432/authen
  authen-2:
    <<: *app
    command: [holdfast, run, authen-2]
    volumes: [secrets-authen:/secrets:ro]
    depends_on:
      secrets:
        condition: service_completed_successfully
      postgres-setup:
        condition: service_completed_successfully
      registry:
        condition: service_healthy
      collector:
        condition: service_healthy
    environment:
      <<: *variables
      PORT: "8200"
      HOLDFAST_POSTGRES: postgres://app_authen:{secret:database-password.authen}@postgres-1:5432,postgres-2:5432,postgres-3:5432/authen
  chat-1:
    <<: *app
    command: [holdfast, run, chat-1]
    volumes: [secrets-chat:/secrets:ro]
    depends_on:
      secrets:
        condition: service_completed_successfully
      postgres-setup:
        condition: service_completed_successfully
      registry:
        condition: service_healthy
      collector:
        condition: service_healthy
      redis-1:
        condition: service_healthy
      redis-2:
        condition: service_healthy
      redis-3:
        condition: service_healthy
      redis-4:
        condition: service_healthy
      redis-5:
        condition: service_healthy
      redis-6:
        condition: service_healthy
    environment:
      <<: *variables
      PORT: "8210"
      HOLDFAST_POSTGRES: postgres://app_chat:{secret:database-password.chat}@postgres-1:5432,postgres-2:5432,postgres-3:5432/chat
      HOLDFAST_REDIS: redis://:{secret:redis-password}@redis-1:6379,redis://:{secret:redis-password}@redis-2:6379,redis://:{secret:redis-password}@redis-3:6379,redis://:{secret:redis-password}@redis-4:6379,redis://:{secret:redis-password}@redis-5:6379,redis://:{secret:redis-password}@redis-6:6379
  chat-2:
    <<: *app
    command: [holdfast, run, chat-2]
    volumes: [secrets-chat:/secrets:ro]
    depends_on:
      secrets:
        condition: service_completed_successfully
      postgres-setup:
        condition: service_completed_successfully
      registry:
        condition: service_healthy
      collector:
        condition: service_healthy
      redis-1:
        condition: service_healthy
      redis-2:
        condition: service_healthy
      redis-3:
        condition: service_healthy
      redis-4:
        condition: service_healthy
      redis-5:
        condition: service_healthy
      redis-6:
        condition: service_healthy
    environment:
      <<: *variables
      PORT: "8210"
      HOLDFAST_POSTGRES: postgres://app_chat:{secret:database-password.chat}@postgres-1:5432,postgres-2:5432,postgres-3:5432/chat
      HOLDFAST_REDIS: redis://:{secret:redis-password}@redis-1:6379,redis://:{secret:redis-password}@redis-2:6379,redis://:{secret:redis-password}@redis-3:6379,redis://:{secret:redis-password}@redis-4:6379,redis://:{secret:redis-password}@redis-5:6379,redis://:{secret:redis-password}@redis-6:6379
  chat-3:
    <<: *app
    command: [holdfast, run, chat-3]
    volumes: [secrets-chat:/secrets:ro]
    depends_on:
      secrets:
        condition: service_completed_successfully
      postgres-setup:
        condition: service_completed_successfully
      registry:
        condition: service_healthy
      collector:
        condition: service_healthy
      redis-1:
        condition: service_healthy
      redis-2:
        condition: service_healthy
      redis-3:
        condition: service_healthy
      redis-4:
        condition: service_healthy
      redis-5:
        condition: service_healthy
      redis-6:
        condition: service_healthy
    environment:
      <<: *variables
      PORT: "8210"
      HOLDFAST_POSTGRES: postgres://app_chat:{secret:database-password.chat}@postgres-1:5432,postgres-2:5432,postgres-3:5432/chat
      HOLDFAST_REDIS: redis://:{secret:redis-password}@redis-1:6379,redis://:{secret:redis-password}@redis-2:6379,redis://:{secret:redis-password}@redis-3:6379,redis://:{secret:redis-password}@redis-4:6379,redis://:{secret:redis-password}@redis-5:6379,redis://:{secret:redis-password}@redis-6:6379
  booking-1:
    <<: *app
    command: [holdfast, run, booking-1]
    volumes: [secrets-booking:/secrets:ro]
    depends_on:
      secrets:
        condition: service_completed_successfully
      postgres-setup:
        condition: service_completed_successfully
      registry:
        condition: service_healthy
      collector:
        condition: service_healthy
    environment:
      <<: *variables
      PORT: "8220"
      HOLDFAST_POSTGRES: postgres://app_booking:{secret:database-password.booking}@postgres-1:5432,postgres-2:5432,postgres-3:5432/booking
  booking-2:
    <<: *app
    command: [holdfast, run, booking-2]
    volumes: [secrets-booking:/secrets:ro]
    depends_on:
      secrets:
        condition: service_completed_successfully
      postgres-setup:
        condition: service_completed_successfully
      registry:
        condition: service_healthy
      collector:
        condition: service_healthy
    environment:
      <<: *variables
      PORT: "8220"
      HOLDFAST_POSTGRES: postgres://app_booking:{secret:database-password.booking}@postgres-1:5432,postgres-2:5432,postgres-3:5432/booking
  analytics-1:
    <<: *app
    command: [holdfast, run, analytics-1]
    volumes: [secrets-analytics:/secrets:ro, analytics-1:/data]
    depends_on:
      secrets:
        condition: service_completed_successfully
      registry:
        condition: service_healthy
      collector:
        condition: service_healthy
    environment:
      <<: *variables
      PORT: "8230"
      DATA_DIR: /data
  gateway:
    <<: *app
    command: [holdfast, run, gateway]
    ports: [127.0.0.1:8000:8000]
    volumes: [secrets-gateway:/secrets:ro]
    depends_on:
      secrets:
        condition: service_completed_successfully
      postgres-setup:
        condition: service_completed_successfully
      registry:
        condition: service_healthy
      collector:
        condition: service_healthy
    environment:
      <<: *variables
      PORT: "8000"
      HOLDFAST_SYSTEMS: echo,kvs,toystore,barbershop
      DATABASE_URL: postgres://app_gateway:{secret:database-password.gateway}@postgres-1:5432,postgres-2:5432,postgres-3:5432/gateway
  collector:
    <<: *app
    command: [holdfast, run, collector]
    volumes: [secrets-collector:/secrets:ro, collector:/data]
    depends_on:
      secrets:
        condition: service_completed_successfully
    environment:
      <<: *variables
      PORT: "4318"
      DATA_DIR: /data
      LOGSTASH_URL: http://logstash.:8080
      LOGSTASH_OPTIONAL: "true"
  console:
    <<: *app
    command: [holdfast, run, console]
    ports: [127.0.0.1:8600:8600]
    volumes: [secrets-console:/secrets:ro]
    depends_on:
      secrets:
        condition: service_completed_successfully
      registry:
        condition: service_healthy
      collector:
        condition: service_healthy
    environment:
      <<: *variables
      PORT: "8600"
  postgres-1:
    <<: *postgres
    environment:
      HOST: 0.0.0.0
      PGDATA: /var/lib/postgresql/data/cluster
      PRIMARY: postgres://postgres@postgres-1:5432,postgres-2:5432,postgres-3:5432/postgres?target_session_attrs=primary&connect_timeout=3&tcp_user_timeout=5000&keepalives_idle=2&keepalives_interval=1
      NODE: postgres-1
    volumes:
      - postgres-1:/var/lib/postgresql/data
      - secrets-postgres.cluster:/secrets:ro
      - postgres-2:/others/postgres-2:ro
      - postgres-3:/others/postgres-3:ro
  postgres-2:
    <<: *postgres
    environment:
      HOST: 0.0.0.0
      PGDATA: /var/lib/postgresql/data/cluster
      PRIMARY: postgres://postgres@postgres-1:5432,postgres-2:5432,postgres-3:5432/postgres?target_session_attrs=primary&connect_timeout=3&tcp_user_timeout=5000&keepalives_idle=2&keepalives_interval=1
      NODE: postgres-2
    volumes:
      - postgres-2:/var/lib/postgresql/data
      - secrets-postgres.cluster:/secrets:ro
  postgres-3:
    <<: *postgres
    environment:
      HOST: 0.0.0.0
      PGDATA: /var/lib/postgresql/data/cluster
      PRIMARY: postgres://postgres@postgres-1:5432,postgres-2:5432,postgres-3:5432/postgres?target_session_attrs=primary&connect_timeout=3&tcp_user_timeout=5000&keepalives_idle=2&keepalives_interval=1
      NODE: postgres-3
    volumes:
      - postgres-3:/var/lib/postgresql/data
      - secrets-postgres.cluster:/secrets:ro
  postgres-setup:
    <<: *postgres
    restart: "no"
    entrypoint:
      - bash
      - -euc
      - |
        export PGPASSWORD=$$(cat /secrets/postgres-password)
        sql() {
          psql -q -v ON_ERROR_STOP=1 -v name=$$name -v role=app_$$name -d "$${PRIMARY/postgres\?/$$1?}"
        }
        names="authen chat booking gateway"
        earlier=$$(psql -Atd "$$PRIMARY" \
          -c "SELECT datname FROM pg_database WHERE datdba = to_regrole('app')")
        for name in $$earlier $$names; do sql postgres <<'SQL'
        SET client_min_messages = warning;
        SELECT format('CREATE ROLE %I IN ROLE pg_read_all_stats', :'role')
          WHERE to_regrole(quote_ident(:'role')) IS NULL \gexec
        SELECT format('CREATE DATABASE %I', :'name')
          WHERE :'name' NOT IN (SELECT datname FROM pg_database) \gexec
        ALTER DATABASE :"name" OWNER TO :"role";
        REVOKE ALL ON DATABASE :"name", postgres, template1 FROM PUBLIC;
        SELECT format('GRANT %I TO app', :'role'), 'ALTER ROLE app PASSWORD NULL'
          WHERE to_regrole('app') IS NOT NULL \gexec
        SQL
        done
        for name in $$names; do sql $$name <<'SQL'
        \set password `cat /secrets/database-password.:name`
        ALTER ROLE :"role" LOGIN PASSWORD :'password';
        SELECT format('REASSIGN OWNED BY app TO %I', :'role') WHERE to_regrole('app') IS NOT NULL \gexec
        SQL
        done
    healthcheck:
      disable: true
    environment:
      PRIMARY: postgres://postgres@postgres-1:5432,postgres-2:5432,postgres-3:5432/postgres?target_session_attrs=primary&connect_timeout=3&tcp_user_timeout=5000&keepalives_idle=2&keepalives_interval=1
    volumes: [secrets-postgres.cluster:/secrets:ro]
    depends_on:
      postgres-1:
        condition: service_healthy
      postgres-2:
        condition: service_healthy
      postgres-3:
        condition: service_healthy
  registry-redis:
    image: redis:7.2-bookworm
    user: redis
    read_only: true
    tmpfs: [/tmp]
    cap_drop: [ALL]
    security_opt: [no-new-privileges:true]
    init: true
    restart: unless-stopped
    logging:
      driver: json-file
      options:
        max-size: 10m
    entrypoint:
      - bash
      - -euc
      - |
        exec redis-server - <<CONF
        bind $$HOST
        dir /data
        requirepass $$(cat /secrets/*redis-password)
        masterauth $$(cat /secrets/*redis-password)
        save ""
        appendonly yes
        CONF
    healthcheck:
      test:
        - CMD-SHELL
        - |-
          bash -euc 'export REDISCLI_AUTH=$$(cat /secrets/*redis-password)
          redis-cli -h "$$HOST" ping | grep -q PONG'
      interval: 5s
      timeout: 3s
      start_period: 120s
    depends_on:
      secrets:
        condition: service_completed_successfully
    environment:
      HOST: 0.0.0.0
      NODE: registry-redis
    volumes: [registry-redis:/data, secrets-redis.registry:/secrets:ro]
  redis-1:
    <<: *redis
    environment:
      HOST: 0.0.0.0
      NODE: redis-1
    volumes: [redis-1:/data, secrets-redis.cluster:/secrets:ro]
  redis-2:
    <<: *redis
    environment:
      HOST: 0.0.0.0
      NODE: redis-2
    volumes: [redis-2:/data, secrets-redis.cluster:/secrets:ro]
  redis-3:
    <<: *redis
    environment:
      HOST: 0.0.0.0
      NODE: redis-3
    volumes: [redis-3:/data, secrets-redis.cluster:/secrets:ro]
  redis-4:
    <<: *redis
    environment:
      HOST: 0.0.0.0
      NODE: redis-4
    volumes: [redis-4:/data, secrets-redis.cluster:/secrets:ro]
  redis-5:
    <<: *redis
    environment:
      HOST: 0.0.0.0
      NODE: redis-5
    volumes: [redis-5:/data, secrets-redis.cluster:/secrets:ro]
  redis-6:
    <<: *redis
    environment:
      HOST: 0.0.0.0
      NODE: redis-6
    volumes: [redis-6:/data, secrets-redis.cluster:/secrets:ro]
  elasticsearch:
    image: docker.elastic.co/elasticsearch/elasticsearch:8.19.4
    profiles: [elk]
    restart: unless-stopped
    environment:
      discovery.type: single-node
      xpack.security.enabled: "false"
      ES_JAVA_OPTS: -Xms512m -Xmx512m
    volumes: [elasticsearch:/usr/share/elasticsearch/data]
    healthcheck:
      test:
        - CMD-SHELL
        - bash -euc 'curl -sf -o /dev/null "http://localhost:9200/_cluster/health?wait_for_status=yellow&timeout=2s"'
      interval: 5s
      timeout: 3s
      start_period: 120s
  kibana:
    image: docker.elastic.co/kibana/kibana:8.19.4
    profiles: [elk]
    restart: unless-stopped
    environment:
      ELASTICSEARCH_HOSTS: http://elasticsearch:9200
    ports: [127.0.0.1:5601:5601]
    healthcheck:
      test:
        - CMD-SHELL
        - bash -euc 'curl -sf -o /dev/null "http://localhost:5601/api/status"'
      interval: 5s
      timeout: 3s
      start_period: 300s
  elk-setup:
    image: docker.elastic.co/elasticsearch/elasticsearch:8.19.4
    profiles: [elk]
    restart: "no"
    entrypoint:
      - bash
      - -euc
      - |
        cd /elk
        send() { curl -sS --fail-with-body --retry 120 --retry-delay 5 --retry-all-errors "$$@"; echo; }
        json='content-type: application/json'
        send -X PUT -H "$$json" -d @retention-policy.json http://elasticsearch:9200/_ilm/policy/holdfast-logs
        send -X PUT -H "$$json" -d @index-template.json http://elasticsearch:9200/_index_template/holdfast-logs
    volumes: [./deploy/elk:/elk:ro]
  kibana-setup:
    image: docker.elastic.co/elasticsearch/elasticsearch:8.19.4
    profiles: [elk]
    restart: "no"
    entrypoint:
      - bash
      - -euc
      - |
        cd /elk
        send() { curl -sS --fail-with-body --retry 120 --retry-delay 5 --retry-all-errors "$$@"; echo; }
        send -H 'kbn-xsrf: true' -F file=@kibana-dashboard.ndjson \
          'http://kibana:5601/api/saved_objects/_import?overwrite=true'
    volumes: [./deploy/elk:/elk:ro]
  logstash:
    image: docker.elastic.co/logstash/logstash:8.19.4
    profiles: [elk]
    restart: unless-stopped
    entrypoint:
      - bash
      - -euc
      - |
        until curl -sf -o /dev/null http://elasticsearch:9200/_index_template/holdfast-logs; do sleep 2; done
        exec /usr/local/bin/docker-entrypoint
    environment:
      LS_JAVA_OPTS: -Xms256m -Xmx256m
      QUEUE_TYPE: persisted
      DEAD_LETTER_QUEUE_ENABLE: "true"
    volumes:
      - ./deploy/elk/logstash.conf:/usr/share/logstash/pipeline/logstash.conf:ro
      - logstash:/usr/share/logstash/data
volumes:
  secrets: {}
  secrets-registry: {}
  secrets-echo-a: {}
  secrets-echo-b: {}
  secrets-kvs: {}
  secrets-toystore-catalog: {}
  secrets-toystore-order: {}
  secrets-toystore: {}
  secrets-authen: {}
  secrets-chat: {}
  secrets-booking: {}
  secrets-analytics: {}
  secrets-gateway: {}
  secrets-collector: {}
  secrets-console: {}
  secrets-postgres.cluster: {}
  secrets-redis.registry: {}
  secrets-redis.cluster: {}
  kvs-1: {}
  kvs-2: {}
  kvs-3: {}
  toystore-catalog-1: {}
  toystore-order-1: {}
  toystore-order-2: {}
  toystore-order-3: {}
  analytics-1: {}
  collector: {}
  postgres-1: {}
  postgres-2: {}
  postgres-3: {}
  registry-redis: {}
  redis-1: {}
  redis-2: {}
  redis-3: {}
  redis-4: {}
  redis-5: {}
  redis-6: {}
  elasticsearch: {}
  logstash: {}
