using ZabbixDR.Engine.PgBackRest.Keeping;

namespace ZabbixDR.Engine.Schedules;

/// <summary>The part of the backup jobs that applies the retention of a repository that keeps backups.</summary>
internal static partial class KeepingJobs
{
    /// <summary>The shell functions.</summary>
    public static string Functions { get; } = $"expiry_program={ShellQuoting.Quote([NodeScript.Read("expiry.awk")])}\n"
        + NodeScript.Read("keeping-jobs.sh");

    /// <summary>The call that expires a repository's sets. The jobs of every release have it in this form.</summary>
    public static string Expire(RepositorySettings repository) => $"expire_unkept {RulesOf(repository)}";

    /// <summary>The retention as one word, such as <c>repo=1,full=2,monthly=12</c>.</summary>
    public static string RulesOf(RepositorySettings repository) =>
        $"repo={repository.Number},{RetentionRecord.LimitsOf(repository)}";

    /// <summary>Reads the rules that a node's installed jobs apply; null if it has no jobs.</summary>
    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public static async Task<IReadOnlyList<string>?> ReadRulesAsync(
        DeploymentSession deployment, INode node, CancellationToken cancellation)
    {
        var path = new JobPrograms(deployment).PathOn(new ScheduledHost(node, [], IsManagement: false));
        var read = new ObservingCommand("sh", "-c", "[ ! -e \"$1\" ] || cat -- \"$1\"", "sh", path)
        {
            IsQuick = true,
            Title = $"cat {path}",
        };
        var program = (await node.RunAsync(read, cancellation).ConfigureAwait(false)).Output;
        return program.Length == 0 ? null : RulesIn(program);
    }

    internal static IReadOnlyList<string> RulesIn(string program) =>
        [.. Rules().Matches(program).Select(match => match.Value).Distinct()];

    [GeneratedRegex("(?<=expire_unkept )repo=[a-z0-9,=]+")]
    private static partial Regex Rules();
}
