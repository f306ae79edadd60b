# syntax=docker/dockerfile:1
FROM golang:1.26 AS build
WORKDIR /src
COPY go.mod go.sum ./
RUN go mod download
COPY . .
# docs/decisions/0012 says what the setting is for.
RUN CGO_ENABLED=0 go build -trimpath -ldflags '-s -w -X runtime.godebugDefault=schedtrace=2000000000' -o /polyreme ./cmd/polyreme && mkdir /data

FROM scratch
COPY --from=build /polyreme /polyreme
COPY --from=build --chown=65532:65532 /data /data
USER 65532:65532
VOLUME /data
EXPOSE 5432 7432 8432
ENTRYPOINT ["/polyreme"]
CMD ["start", "--data", "/data", "--sql-addr", "0.0.0.0:5432", "--peer-addr", "0.0.0.0:7432", "--http-addr", "0.0.0.0:8432"]
