# The part of .ci/run that needs no lab: test, and what test --lab can run without one.
name: CI

on:
  push:
    branches: [main]
    tags: ['v*']
  pull_request:

permissions:
  contents: read

env:
  DOTNET_NOLOGO: 1
  DOTNET_CLI_TELEMETRY_OPTOUT: 1

jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@v5
        with:
          global-json-file: global.json
      - name: Build, with the analyzers
        run: dotnet build ZabbixDR.sln
      - name: Test
        run: dotnet run --no-build --project tests/ZabbixDR.Lab -- test --unit
      - name: Pack
        run: dotnet build src/ZabbixDR -t:Package
      - uses: actions/upload-artifact@v4
        with:
          name: package
          path: out/package
          if-no-files-found: error
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: test-results
          path: TestResults
