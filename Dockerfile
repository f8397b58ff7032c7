# Two images: docker build --target operator, and docker build --target taud. The target pricefeed
# is only for `make demo`.
FROM golang:1.26 AS build
WORKDIR /src
ENV GOTOOLCHAIN=local GOFLAGS="-trimpath -buildvcs=false" CGO_ENABLED=0
COPY go.mod go.sum ./
RUN go mod download
COPY . .
RUN mkdir /out && go build -ldflags "-s -w" -o /out/ ./daemon/cmd/taud ./controllers/cmd/manager

FROM build AS build-pricefeed
RUN go build -ldflags "-s -w" -o /out/pricefeed ./hack/test/e2e/feed

FROM scratch AS pricefeed
COPY --from=build-pricefeed /out/pricefeed /
USER 65532:65532
ENTRYPOINT ["/pricefeed"]

FROM scratch AS taud
COPY --from=build /out/taud /
USER 65532:65532
ENTRYPOINT ["/taud"]

FROM scratch AS operator
COPY --from=build /out/manager /
USER 65532:65532
ENTRYPOINT ["/manager"]
