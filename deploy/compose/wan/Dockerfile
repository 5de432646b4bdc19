# Builds the router between the lab's regions: chaos/DynaCluster.Wan and the system tools that it needs.
FROM mcr.microsoft.com/dotnet/sdk:11.0 AS build
WORKDIR /source
COPY Directory.*.props global.json BannedSymbols.txt .editorconfig ./
COPY chaos/DynaCluster.Wan chaos/DynaCluster.Wan
RUN dotnet publish chaos/DynaCluster.Wan -c Release --use-current-runtime --no-self-contained -o /app

FROM mcr.microsoft.com/dotnet/aspnet:11.0
RUN apt-get update && apt-get install -y --no-install-recommends iproute2 && rm -rf /var/lib/apt/lists/*
COPY --from=build /app /app
COPY deploy/compose/wan/start /app/start
ENV PATH="/app:$PATH"
ENTRYPOINT ["start"]
