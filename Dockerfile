# Two images: docker build --target operator, and docker build --target taud. The target
# demo-exchange is only for `make demo`.
#
# Go runs on the builder's processor and cross-compiles for --platform, so no emulator is needed.
FROM --platform=$BUILDPLATFORM golang:1.26 AS build
WORKDIR /src
ENV GOTOOLCHAIN=local GOFLAGS="-trimpath -buildvcs=false -gcflags=all=-dwarf=false" CGO_ENABLED=0
COPY go.mod go.sum ./
RUN go mod download
COPY . .
ARG TARGETARCH
ENV GOARCH=$TARGETARCH
RUN mkdir /out && go build -ldflags "-s -w" -o /out/ ./daemon/cmd/taud ./controllers/cmd/manager

FROM build AS build-demo-exchange
RUN go build -ldflags "-s -w" -o /out/exchange ./hack/demo/exchange

FROM scratch AS demo-exchange
COPY --from=build-demo-exchange /out/exchange /
USER 65532:65532
ENTRYPOINT ["/exchange"]

FROM scratch AS taud
COPY --from=build /out/taud /
USER 65532:65532
ENTRYPOINT ["/taud"]

FROM scratch AS operator
COPY --from=build /out/manager /
USER 65532:65532
ENTRYPOINT ["/manager"]
