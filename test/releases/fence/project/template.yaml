services:
  client:
    image: momus-test-probe:1
    command: [/probe, serve, /data/file]
    volumes:
      - ./template:/opt/antithesis/test/v1/main:ro
      # The oldest containers can write to this directory.
      - { type: tmpfs, target: /data, read_only: true }
