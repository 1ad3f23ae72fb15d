using ZabbixDR.Engine.Backups.Archiving;
using ZabbixDR.Engine.Patroni.Config;

namespace ZabbixDR.Engine.Checks.Readiness.Repository;

/// <summary>
/// A repository gets its WAL while another one fails. PostgreSQL repeats the oldest segment until all have it, and only
/// pgBackRest's asynchronous process goes on to the next ones.
/// </summary>
internal sealed class AsynchronousArchiving : NodeCheck<ArchivePush>
{
    private const string Expected = "archive-async=y";

    // Its asynchronous process exits at the first error (cmdArchivePushAsync in push.c).
    private static readonly Version s_firstThatStops = new(2, 59);
    private static readonly Version s_fixed = new(2, 60, 2);

    // The fix came while 2.61.0 was in development, so only some builds of that name have it.
    private static readonly Version s_lastDevelopmentThatStops = new(2, 61, 0);

    public override string Id => "repository.archive-async";

    public override string Title => "A repository that fails does not stop archiving to the others";

    public override string Tries =>
        "Reads archive-async, archive_command and the version of pgBackRest on each server.";

    public override string? NotApplicable(DrTopology topology) => Sections.MissingPgBackRest(topology)
        ?? (topology.PgBackRest!.OtherRepositories.Count == 0 ? "there is only one repository" : null);

    public override DrCheck Evaluate(DrTopologyNode node, ArchivePush facts, CheckThresholds limits)
    {
        if (!facts.IsAsynchronous)
        {
            return Verdict.Warn(
                node.Name,
                Expected,
                "archive-async=n",
                "while one repository is failing, the others get no WAL either",
                "Set pgbackrest.archiveAsync to true, and run Install-PgBackRestConfiguration -Merge.");
        }

        return facts.HasTimeLimit ? EvaluateVersion(node.Name, facts.Version) : Verdict.Warn(
            node.Name,
            "an archive_command with a time limit for each repository",
            ShownValue.Of("archive_command", facts.Command ?? "none"),
            "while one repository hangs, the others get no WAL either",
            $"Run Enable-PgWalArchiving.{facts.Caveat}");
    }

    protected override async Task<ArchivePush> ReadAsync(
        CheckContext context, INode node, CancellationToken cancellation)
    {
        var own = await context.Deployment.SettingsOf(node, cancellation).PgBackRestAsync().ConfigureAwait(false);
        var stanza = context.Deployment.PgBackRest.Stanza;
        var setting = own.Text.InEffect(stanza, "archive-push", "archive-async");
        var archiver = await context.Deployment.Postgres.GetArchiverAsync(node, cancellation).ConfigureAwait(false);
        var numbers = context.Deployment.Topology.PgBackRest!.Repositories.Select(one => one.Number);
        var target = new ArchivingTarget(stanza, null) { Repositories = [.. numbers] };
        var version = await node.RunAsync(new ObservingCommand("pgbackrest", "version"), cancellation)
            .ConfigureAwait(false);
        var command = archiver.ArchiveCommand;
        return new ArchivePush(setting == "y", command, target.IsWantedPush(command), version.Output.Trim())
        {
            Caveat = OtherArchiver.Caveat(context.Deployment.Topology, command),
        };
    }

    /// <summary>Evaluates the output of <c>pgbackrest version</c>.</summary>
    internal static DrCheck EvaluateVersion(string node, string said)
    {
        var number = string.Concat(said.Split(' ')[^1].TakeWhile(sign => sign is '.' or (>= '0' and <= '9')));
        if (!Version.TryParse(number, out var version))
        {
            return Verdict.Unknown(node, $"pgBackRest prints no version: {said}", $"Run on {node}: pgbackrest version");
        }

        var isFixed = said.EndsWith("dev", StringComparison.Ordinal)
            ? version > s_lastDevelopmentThatStops
            : version >= s_fixed;
        return version < s_firstThatStops || isFixed
            ? Verdict.Pass(node, Expected, Expected)
            : Verdict.Warn(
                node,
                $"pgBackRest before {s_firstThatStops}, or {s_fixed} or later",
                said,
                $"{said} stops at the first segment that a repository refuses, so the others get no later WAL",
                $"Upgrade pgBackRest to {s_fixed} or later, the same version on all nodes.");
    }

    protected override IReadOnlyList<INode> Nodes(CheckContext context) => context.Servers;
}

internal sealed record ArchivePush(bool IsAsynchronous, string? Command, bool HasTimeLimit, string Version)
{
    /// <summary>The result of <see cref="OtherArchiver.Caveat"/>.</summary>
    public string Caveat { get; init; } = "";
}
