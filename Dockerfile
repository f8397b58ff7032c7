# Two images: docker build --target operator, and docker build --target taud. The target
# demo-exchange is only for `make demo CLUSTER=current`.
#
# Go runs on the builder's processor and cross-compiles for --platform, so no emulator is needed.
FROM --platform=$BUILDPLATFORM golang:1.27 AS build
WORKDIR /src
# An image with an older patch release of Go fetches the version of go.mod.
ENV GOTOOLCHAIN=auto
COPY go.mod go.sum ./
RUN go mod download
COPY . .
RUN --mount=type=cache,target=/var/cache/go GOCACHE=/var/cache/go XDG_CACHE_HOME=/var/cache/go \
    hack/licenses /out/THIRD_PARTY_LICENSES && install -m 0644 LICENSE /out/
ARG TARGETARCH
ENV GOARCH=$TARGETARCH
RUN --mount=type=cache,target=/var/cache/go GOCACHE=/var/cache/go \
    hack/go build -ldflags "-s -w" -o /out/ ./daemon/cmd/taud ./controllers/cmd/manager

FROM build AS build-demo-exchange
RUN --mount=type=cache,target=/var/cache/go GOCACHE=/var/cache/go \
    hack/go build -ldflags "-s -w" -o /out/ ./daemon/test/fake/exchange

FROM scratch AS demo-exchange
COPY --from=build-demo-exchange /out/exchange /
USER 65532:65532
ENTRYPOINT ["/exchange"]

FROM scratch AS taud
COPY --from=build /out/taud /out/LICENSE /out/THIRD_PARTY_LICENSES /
USER 65532:65532
ENTRYPOINT ["/taud"]

FROM scratch AS operator
COPY --from=build /out/manager /out/LICENSE /out/THIRD_PARTY_LICENSES /
USER 65532:65532
ENTRYPOINT ["/manager"]
