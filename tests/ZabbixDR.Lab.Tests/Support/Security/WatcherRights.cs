namespace ZabbixDR.Lab.Tests;

/// <summary>A login user with the profile observe and nothing else, as an administrator would install it.</summary>
public sealed class WatcherRights(LabFixture fixture) : IAsyncLifetime
{
    public const string User = "nosudo";
    private DrSudoRule? _rule;

    /// <summary>For a topology with copies of snapshots and archives on a node.</summary>
    public static readonly string[] Copies =
    [
        "keepDays: 7",
        "keepDays: 7\n    copies: [etcd-2]\n    nodeDirectory: /srv/etcd-copies",
        "keepDays: 30",
        "keepDays: 30\n  copies: [etcd-2]\n  nodeDirectory: /srv/config-copies",
    ];

    /// <summary>A topology as those who only look have it.</summary>
    public string Topology { get; } = fixture.TopologyWith(
        ["user: zabbixdr", $"user: {User}", "\npostgres:", $"\npostgres:\n  monitorUser: {User}", .. Copies]);

    public DrSudoRule Rule =>
        _rule ??= Assert.Single(fixture.Session.Run("param($t) New-DrSudoRule -Profile Observe -Topology $t", Topology)
            .Require().As<DrSudoRule>());

    public async ValueTask InitializeAsync()
    {
        foreach (var node in Rule.Nodes)
        {
            await fixture.Lab.ExecCheckedAsync(
                node, "sh", "-ec", "umask 337; printf %s \"$2\" >\"$1\"; visudo -cqf \"$1\"", "sh", Rule.Path,
                Rule.Content);
            await fixture.Lab.ExecCheckedAsync(
                node, "sh", "-ec", "install -D -m 755 /dev/null \"$1\"; printf %s \"$2\" >\"$1\"", "sh",
                Rule.ProgramPath!, Rule.Program!);
        }

        const string file = "/run/lock/monitor.sql";
        var leader = await fixture.Lab.LeaderAsync();
        await fixture.Lab.ExecCheckedAsync(
            leader, "sh", "-ec", "printf %s \"$2\" >\"$1\"; chmod 644 \"$1\"", "sh", file, Rule.Sql!);
        await PsqlAsync(leader, "-f", file);
        await PsqlAsync(leader, "-f", file); // an administrator may run it again
        await EditHbaAsync($"s/^\\( *- \\)local all postgres peer/&\\n\\1local all {User} peer/");
        foreach (var host in new[] { "pg-siteA", "pg-siteB" })
        {
            await fixture.Lab.ExecCheckedAsync(
                host, "sh", "-c", $"until runuser -u {User} -- psql -Xw -d postgres -c ''; do sleep 1; done");
        }
    }

    public async ValueTask DisposeAsync()
    {
        await EditHbaAsync($"/local all {User} peer/d");
        foreach (var node in Rule.Nodes)
        {
            await fixture.Lab.ExecCheckedAsync(node, "rm", "-f", Rule.Path, Rule.ProgramPath!);
        }

        await PsqlAsync(
            await fixture.Lab.LeaderAsync(), "-d", "zabbix", "-c", $"DROP OWNED BY {User}", "-c", $"DROP ROLE {User}");
    }

    // The reference deployment asks every local user but postgres for a password.
    private Task EditHbaAsync(string edit) => fixture.Lab.Plan.Generation.IsReference
        ? fixture.Lab.ExecCheckedAsync(
            "pg-siteA", "sh", "-ec",
            "old=$(patronictl show-config); printf '%s\\n' \"$old\" | sed \"$0\" "
                + "| patronictl edit-config -q --force --replace -",
            edit)
        : Task.CompletedTask;

    private async Task PsqlAsync(string leader, params string[] arguments) =>
        await fixture.Lab.ExecCheckedAsync(
            leader, ["runuser", "-u", "postgres", "--", "psql", "-X", "-q", "-v", "ON_ERROR_STOP=1", .. arguments]);
}
