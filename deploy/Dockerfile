# Builds an image with the server and the admin tool dyna. Run these commands from the repository root:
#   docker build -f deploy/Dockerfile -t dynacluster .
#   docker run -p 127.0.0.1:8000:8000 -v dynacluster:/data dynacluster --bind 0.0.0.0 --insecure
# With --target local, it builds the image for tests, which replaces DynamoDB Local's.
FROM mcr.microsoft.com/dotnet/sdk:11.0 AS build
# Native AOT needs a linker.
RUN command -v gcc >/dev/null || { apt-get update && apt-get install -y --no-install-recommends gcc libc6-dev zlib1g-dev; }
# Scheduled scaling actions need time zones, which the runtime image lacks.
RUN test -d /usr/share/zoneinfo/Europe \
    || { apt-get update && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends tzdata; }
WORKDIR /source
COPY Directory.*.props global.json BannedSymbols.txt .editorconfig ./
COPY proto proto
COPY src src
COPY deploy/prometheus/alerts.yaml deploy/prometheus/
ARG RELEASE
RUN for project in Server Cli; do \
      dotnet publish "src/DynaCluster.$project" -c Release --use-current-runtime -p:PublishAot=true \
        -p:CppCompilerAndLinker=gcc -p:RunAnalyzers=false ${RELEASE:+-p:Version=$RELEASE} -o "/publish/$project" || exit 1; \
    done \
    && mkdir -p /image/app /image/data \
    && cp /publish/Server/dynacluster /publish/Server/librocksdb.so /publish/Cli/dyna /image/app/

# Health checks and launchers for DynamoDB Local need a shell, curl and a program named java. They also rely on that
# image's user, its working directory, and on sh being bash.
FROM mcr.microsoft.com/dotnet/runtime-deps:11.0-resolute AS local
RUN { command -v curl >/dev/null \
      || { apt-get update && apt-get install -y --no-install-recommends curl && rm -rf /var/lib/apt/lists/*; }; } \
    && ln -sf bash /bin/sh && ln -s /app/dynacluster /usr/local/bin/java \
    && useradd --non-unique --uid 1000 --no-create-home dynamodblocal \
    && install -d -m 777 -o 1000 /home/dynamodblocal /home/dynamodblocal/data /data
COPY --from=build /image/app /app
COPY --from=build /usr/share/zoneinfo /usr/share/zoneinfo
ENV PATH="/app:$PATH" DYNA_DATA=/data DYNACLUSTER_IN_IMAGE=true DOTNET_GCHeapHardLimitPercent=32
USER 1000
WORKDIR /home/dynamodblocal
EXPOSE 8000
HEALTHCHECK --start-period=60s --start-interval=1s --timeout=10s CMD ["dynacluster", "--health"]
ENTRYPOINT ["dynacluster"]
CMD ["-inMemory", "-sharedDb"]

# The production image has no shell and no package manager. It runs only the server and dyna.
FROM mcr.microsoft.com/dotnet/runtime-deps:11.0-resolute-chiseled
COPY --from=build /image/app /app
COPY --from=build /usr/share/zoneinfo /usr/share/zoneinfo
COPY --from=build --chown=1654:1654 /image/data /data
# A new volume that is mounted at /archive for --archive takes its owner from this empty directory.
COPY --from=build --chown=1654:1654 /image/data /archive
# Compose files for DynamoDB Local work in its home directory, and mount a volume below it.
COPY --from=build --chown=1654:1654 /image/data /home/dynamodblocal
COPY --from=build --chown=1654:1654 /image/data /home/dynamodblocal/data
# The last variable makes local mode listen on all addresses.
ENV PATH="/app:$PATH" DYNA_DATA=/data DYNACLUSTER_IN_IMAGE=true
# Limit the managed heap to half of the memory (the value is hexadecimal: 0x32 is 50 %). RocksDB allocates outside the
# heap, and the total must stay below the container's memory limit.
ENV DOTNET_GCHeapHardLimitPercent=32
USER 1654
WORKDIR /data
VOLUME /data
EXPOSE 8000 8001 8002 8003
HEALTHCHECK --start-period=60s --start-interval=2s --timeout=10s CMD ["dynacluster", "--health"]
ENTRYPOINT ["dynacluster"]
