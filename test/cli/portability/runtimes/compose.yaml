services:
  box:
    image: momus-test-portable:1
    command: counter 1
    volumes: ["./data:/data", "./probe:/probe", "kept:/kept"]
volumes:
  kept:
