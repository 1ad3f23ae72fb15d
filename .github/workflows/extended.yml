# The extended tests that need no lab. They take too long for each change.
name: Extended tests

on:
  schedule:
    - cron: '17 3 * * 0'
  workflow_dispatch:

permissions:
  contents: read

env:
  DOTNET_NOLOGO: 1
  DOTNET_CLI_TELEMETRY_OPTOUT: 1

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@v5
        with:
          global-json-file: global.json
      - name: Build
        run: dotnet build ZabbixDR.sln
      - name: Test
        run: dotnet run --no-build --project tests/ZabbixDR.Lab -- test --unit --all
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: test-results
          path: TestResults
