services:
  api:
    image: momus-test-probe:1
    command: [/probe, serve, "${FILE:-{{name}}}"]
    volumes: ["/data"]
