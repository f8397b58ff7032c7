# breakout.py as an image, for spec.strategy.program.image. It listens on $HOST:$PORT.
# Build it next to taud.py, which taud init writes. It is also in daemon/internal/strategy/python.
FROM debian:13-slim
RUN apt-get update && apt-get install --yes --no-install-recommends python3 && rm -rf /var/lib/apt/lists/*
COPY breakout.py taud.py /
ENV HOST=0.0.0.0 PORT=8000
USER 65532:65532
ENTRYPOINT ["python3", "/breakout.py"]
