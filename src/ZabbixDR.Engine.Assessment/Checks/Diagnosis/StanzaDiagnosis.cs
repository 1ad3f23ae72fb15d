using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.Checks.Readiness.Backups;
using ZabbixDR.Engine.Observation.Diagnosis;
using ZabbixDR.Engine.PgBackRest.Config;

namespace ZabbixDR.Engine.Checks.Diagnosis;

/// <summary>
/// pgBackRest's configuration on each server, compared with the running server, and the stanza in the repositories,
/// compared with the running database.
/// </summary>
/// <checks commands="Debug-DrDeployment">
/// <check id="stanza">The stanza was not checked (Skipped, Error), or the topology has none (Fail).</check>
/// <check id="stanza.ok">The configuration and the stanza match the running server.</check>
/// <check id="stanza.configuration-doubtful">pgBackRest warns about an option of its configuration.</check>
/// <check id="stanza.configuration-missing">The node has no pgBackRest configuration.</check>
/// <check id="stanza.configuration-refused">pgBackRest rejects its configuration.</check>
/// <check id="stanza.configuration-unreadable">pgBackRest's configuration cannot be read.</check>
/// <check id="stanza.connection-failed">pgBackRest on a repository host cannot connect to a server.</check>
/// <check id="stanza.damaged">The stanza has no readable backup.info.</check>
/// <check id="stanza.data-directory-differs">pg1-path is not the data directory of the server.</check>
/// <check id="stanza.denied">Access to the stanza in the repository is denied.</check>
/// <check id="stanza.missing">The repository does not have the stanza.</check>
/// <check id="stanza.no-standby">backup-standby=y is set, but no standby can be used.</check>
/// <check id="stanza.other-database">The stanza belongs to a database with a different system identifier.</check>
/// <check id="stanza.other-version">The stanza belongs to another major version of PostgreSQL.</check>
/// <check id="stanza.passphrase-wrong">The node's passphrase or keys do not open the repository.</check>
/// <check id="stanza.port-differs">pg1-port is not the port of the server.</check>
/// <check id="stanza.repository-empty">The repository's directory is missing or empty.</check>
/// <check id="stanza.section-missing">The configuration has no section for the stanza.</check>
/// <check id="stanza.server-silent">PostgreSQL does not answer, so the stanza cannot be compared with it.</check>
/// <check id="stanza.socket-differs">pg1-socket-path is not a socket directory of the server.</check>
/// <check id="stanza.stopped">pgbackrest stop is in effect on the node.</check>
/// <check id="stanza.unreadable">The stanza cannot be read for another reason.</check>
/// <check id="stanza.versions-differ">The repositories disagree: one missed a stanza-upgrade.</check>
/// </checks>
internal sealed class StanzaDiagnosis : ICheck
{
    private const string Install = "Run Install-PgBackRestConfiguration.";

    public string Id => "stanza";

    public string Title => "pgBackRest's configuration and stanza match the running servers";

    public string? NotApplicable(DrTopology topology) => topology.PgBackRest is null
        ? "the topology file has no pgbackrest"
        : topology.Postgres is null
        ? "the topology file has no postgres or no patroni"
        : null;

    public async Task<IReadOnlyList<DrCheck>> RunAsync(CheckContext context, CancellationToken cancellation)
    {
        var ofNodes = await CheckContext.OnEachAsync(context.Servers, OnNodeAsync, cancellation).ConfigureAwait(false);
        var ofHosts = await CheckConnectionsAsync(context, cancellation).ConfigureAwait(false);
        return [.. ofNodes, .. ofHosts, .. await CheckRepositoriesAsync(context, cancellation).ConfigureAwait(false)];

        async Task<IReadOnlyList<DrCheck>> OnNodeAsync(INode node, CancellationToken stop)
        {
            var probe = new DiagnosisProbe(this, node);
            return [probe.Complete(await CheckNodeAsync(probe, context, stop).ConfigureAwait(false))];
        }
    }

    private async Task<IEnumerable<DrCheck>> CheckConnectionsAsync(CheckContext context, CancellationToken cancellation)
    {
        var check = new RepositoryHostConnections();
        var results = check.NotApplicable(context.Deployment.Topology) is null
            ? await check.RunAsync(context, cancellation).ConfigureAwait(false)
            : [];
        return results.Where(one => one.Status != CheckStatus.Pass)
            .Select(one => one with { Id = one.Status == CheckStatus.Error ? Id : $"{Id}.connection-failed" });
    }

    private static async Task<DrCheck> CheckNodeAsync(
        DiagnosisProbe probe, CheckContext context, CancellationToken cancellation)
    {
        var (node, deployment) = (probe.Node, context.Deployment);
        try
        {
            var configuration = await deployment.SettingsOf(node, cancellation).PgBackRestAsync().ConfigureAwait(false);
            probe.Saw(configuration.Path, $"{configuration.Text.Options.Count} options");
            return CheckSection(deployment, configuration)
                ?? await CheckStoppedAsync(probe, deployment, cancellation).ConfigureAwait(false)
                ?? await CheckAcceptedAsync(probe, deployment, configuration, cancellation).ConfigureAwait(false)
                ?? await CheckServerAsync(probe, deployment, configuration, cancellation).ConfigureAwait(false)
                ?? await CheckStandbyAsync(probe, context, configuration, cancellation).ConfigureAwait(false)
                ?? Verdict.Fine("ok", $"{configuration.Path} matches the running server");
        }
        catch (DrException failure)
        {
            return failure.Id switch
            {
                "ConfigurationMissing" => Verdict.Fault("configuration-missing", failure),
                "ConfigurationUnreadable" => Verdict.Fault("configuration-unreadable", failure),
                "PostgresNotRunning" => Verdict.Fault("server-silent", failure),
                _ => Verdict.Unknown(failure),
            };
        }
    }

    private static DrCheck? CheckSection(DeploymentSession deployment, PgBackRestOnNode configuration)
    {
        var (stanza, stanzas) = (deployment.PgBackRest.Stanza, configuration.File.Stanzas);
        if (stanzas.Contains(stanza))
        {
            return null;
        }

        var others = stanzas.Count == 0 ? "no stanza" : string.Join(", ", stanzas.Select(name => $"[{name}]"));
        return Verdict.Fault(
            "section-missing",
            $"{configuration.Path} has no section [{stanza}]; it has {others}",
            $"Correct pgbackrest.stanza in the topology file if it is wrong. Otherwise: {Install}");
    }

    private static async Task<DrCheck?> CheckStoppedAsync(
        DiagnosisProbe probe, DeploymentSession deployment, CancellationToken cancellation)
    {
        var files = await StopFile.ReadAsync(deployment, probe.Node, cancellation).ConfigureAwait(false);
        probe.Saw("stop files", string.Join(", ", files.Select(file => file.Path)));
        return files is not [var first, ..] ? null : Verdict.Fault(
            "stopped",
            $"somebody ran pgbackrest stop: the file {first.Path} blocks backups and archiving",
            $"Find out why. Then run this as {first.User} on the node: {StopFile.StartOf(files)}");
    }

    private static async Task<DrCheck?> CheckAcceptedAsync(
        DiagnosisProbe probe, DeploymentSession deployment, PgBackRestOnNode configuration,
        CancellationToken cancellation)
    {
        var client = deployment.PgBackRest;
        var reader = client.ConfigurationOn(probe.Node);
        var (complaints, failure) = await DrException.TryAsync(() => reader.ComplaintsAsync(cancellation))
            .ConfigureAwait(false);
        var said = string.Join("; ", complaints ?? []);
        var answer = failure?.Message ?? (said.Length == 0 ? "no error" : said);
        probe.Saw(client.StanzasCommand(probe.Node).ToString(), answer);
        return failure is { Id: "ConfigurationRefused" } ? Verdict.Fault("configuration-refused", failure)
            : said.Length == 0 ? null
            : Verdict.Doubt(
                "configuration-doubtful",
                $"pgBackRest reports about {configuration.Path}: {said}",
                "Correct the option: pgBackRest ignores options that it does not recognize.");
    }

    private static async Task<DrCheck?> CheckServerAsync(
        DiagnosisProbe probe, DeploymentSession deployment, PgBackRestOnNode configuration,
        CancellationToken cancellation)
    {
        var (postgres, stanza) = (deployment.Postgres, deployment.PgBackRest.Stanza);
        var place = await postgres.GetPlaceAsync(probe.Node, cancellation).ConfigureAwait(false);
        probe.Saw("data_directory of the server", place.DataDirectory);
        var settings = await postgres
            .GetSettingsAsync(probe.Node, ["port", "unix_socket_directories"], cancellation).ConfigureAwait(false);
        var (port, sockets) = (settings["port"], settings["unix_socket_directories"]);
        probe.Saw("port and unix_socket_directories of the server", $"{port}, {sockets}");
        return Differs("data-directory-differs", ServerMismatch.OfPath(configuration.File, stanza, place.DataDirectory))
            ?? Differs("port-differs", ServerMismatch.OfPort(configuration.Text, stanza, port))
            ?? Differs("socket-differs", ServerMismatch.OfSocket(configuration.Text, stanza, sockets));

        DrCheck? Differs(string id, ServerMismatch? mismatch) => mismatch is null ? null : Verdict.Fault(
            id,
            $"in {configuration.Path}, {mismatch}",
            $"Correct the postgres section in the topology file if it is wrong. Then: {Install}");
    }

    private static async Task<DrCheck?> CheckStandbyAsync(
        DiagnosisProbe probe, CheckContext context, PgBackRestOnNode configuration, CancellationToken cancellation)
    {
        if (!configuration.File.BacksUpFromStandby)
        {
            return null;
        }

        var state = await context.StateAsync(StateParts.ServerRoles, cancellation).ConfigureAwait(false);
        var hasStandby = state.Servers.Any(server => server.Postgres is { Failure: null, Status.IsInRecovery: true });
        var isNamed = ServerEntry.In(configuration.Text, context.Deployment.PgBackRest.Stanza).Count > 1;
        var reason = hasStandby ? "it names no other server (pg2-host)" : "no standby answers";
        return hasStandby && isNamed ? null : Verdict.Doubt(
            "no-standby",
            $"{configuration.Path} has backup-standby=y, but {reason}: pgbackrest backup fails",
            "Invoke-PgBackRestBackup and the scheduled jobs back up from the primary instead. Provide a standby, "
            + "or set backup-standby to n, or to prefer with pgBackRest 2.54 and later.");
    }

    private async Task<IReadOnlyList<DrCheck>> CheckRepositoriesAsync(
        CheckContext context, CancellationToken cancellation)
    {
        var state = await context.StateAsync(StateParts.ServerRoles, cancellation).ConfigureAwait(false);
        var primary = context.Deployment.Nodes.Get(state.RequireProvenPrimary().Name);
        var (probe, deployment) = (new DiagnosisProbe(this, primary), context.Deployment);
        var cause = context.CauseOn(primary.Name, "storage", "s3");
        try
        {
            var content = await deployment.PgBackRest.ReadAsync(primary, null, cancellation).ConfigureAwait(false);
            var failures = string.Join("; ", content.Failures.Select(failure => failure.Id));
            probe.Saw("pgbackrest info", failures.Length == 0 ? "the stanza is in every repository" : failures);
            return content.Failures.Count > 0
                ? [.. content.Failures.Select(Unreadable)]
                : [probe.Complete(await CheckDatabaseAsync(probe, deployment, cancellation).ConfigureAwait(false))];
        }
        catch (DrException failure)
        {
            return [Unreadable(failure)];
        }

        DrCheck Unreadable(DrException failure) =>
            probe.Complete(Verdict.Fault(IdOf(failure), failure)) with { CausedBy = cause };
    }

    private static async Task<DrCheck> CheckDatabaseAsync(
        DiagnosisProbe probe, DeploymentSession deployment, CancellationToken cancellation)
    {
        var place = await deployment.Postgres.GetPlaceAsync(probe.Node, cancellation).ConfigureAwait(false);
        var stanzas = await deployment.PgBackRest.StanzasAsync(probe.Node, cancellation).ConfigureAwait(false);
        foreach (var stanza in stanzas)
        {
            var (repository, version) = (stanza.Repository, stanza.PostgresVersion);
            probe.Saw($"the database in repository {repository}", $"{stanza.SystemIdentifier}, PostgreSQL {version}");
            switch (StanzaMismatch.Of(stanza, place))
            {
                case { IsOfOtherVersion: true }:
                    return Verdict.Fault(
                        "other-version",
                        $"the stanza in repository {repository} is for PostgreSQL {version}, not {place.Version}",
                        "After a major upgrade, run Initialize-PgBackRestStanza -Upgrade. Then take a full backup.");
                case not null:
                    return Verdict.Fault(
                        "other-database",
                        $"the stanza in repository {repository} belongs to the database {stanza.SystemIdentifier}, "
                        + $"but the system identifier of the server is {place.SystemIdentifier}",
                        InitializeStanza.RemedyForOtherDatabase(stanza, place.Version));
            }
        }

        return Verdict.Fine(
            "ok", $"the stanza {deployment.PgBackRest.Stanza} is in every repository and matches the database");
    }

    private static string IdOf(DrException failure) => (failure.Id, failure.Kind) switch
    {
        ("StanzaMissing", _) => "missing",
        ("RepositoryMissing", _) => "repository-empty",
        ("StanzaIncomplete", _) => "damaged",
        ("RepositoriesDisagree", _) => "versions-differ",
        (_, DrErrorKind.Authentication) => "passphrase-wrong",
        (_, DrErrorKind.Permission) => "denied",
        _ => "unreadable",
    };
}
