using System.Globalization;
using ZabbixDR.Engine.Backups.Mounting;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Topology;

namespace ZabbixDR.Engine.Status;

/// <summary>The commands that a scenario or a prediction names, as they are typed in PowerShell.</summary>
internal static class NextCommand
{
    public const string Watch = "Get-DrStatus -Watch";

    /// <summary>Asks again, with time for hosts that are slow.</summary>
    public const string AskAgain = "Get-DrScenario -Timeout 60s";

    public const string FullBackup = "Invoke-PgBackRestBackup -Type Full";

    /// <summary>Lists the archive with more time than a look has.</summary>
    public const string CheckTimeline = "Test-DrReadiness recovery.timeline";

    /// <summary>Lets the primary accept commits without a synchronous standby.</summary>
    public const string AcceptCommits = "Set-PatroniConfiguration -SynchronousModeStrict:$false";

    /// <summary>Moves the service to the site of a successor.</summary>
    /// <param name="to">The successor.</param>
    /// <param name="fenced">The sites that must stay off; none where etcd has a quorum.</param>
    public static string Failover(FailoverCandidate to, IEnumerable<string> fenced) =>
        $"Invoke-DrFailover -To {Names(to.Next.Node.Site)}{Fenced(fenced)}{(to.NeedsForce ? " -Force" : "")}";

    /// <summary>Recovers a server from the archive, up to its end.</summary>
    public static string RecoverLatest(string server, IEnumerable<string> fenced) =>
        $"Restore-PgPointInTime -Latest -Node {Names(server)}{Fenced(fenced)}";

    public static string Unblock(IEnumerable<string> fenced) => $"Unblock-DrService{Fenced(fenced)}";

    public static string RepairQuorum(IEnumerable<string> fenced) => $"Repair-EtcdQuorum{Fenced(fenced)}";

    /// <summary>Rebuilds nodes: by the name of their site if they are all of it.</summary>
    public static string Rebuild(DeploymentState state, IReadOnlyCollection<NodeReading> nodes)
    {
        var site = nodes.First().Site;
        return state.Nodes.Where(node => node.Site == site).ToHashSet().SetEquals(nodes)
            ? $"Restore-DrSite {Names(site)}"
            : $"Restore-DrSite -Node {Names([.. nodes.Select(node => node.Name)])}";
    }

    /// <summary>Mounts a repository on a node.</summary>
    public static string Mount(DeploymentState state, string node, RepositorySettings repository) =>
        RepositoryPlace.CanMount(repository)
            ? $"Mount-PgBackRestRepository {Names(node)} -Repository {repository.Number}"
            : Sudo(state, node, "mount", repository.Mount!);

    /// <summary>Starts or stops the unit of a role on a node.</summary>
    public static string Systemctl(DeploymentState state, string node, string verb, NodeRole role)
    {
        var unit = new NodePaths(state.Topology, PlatformLayout.Debian).UnitOf(role)!;
        return Systemctl(state, node, unit, verb);
    }

    public static string Systemctl(DeploymentState state, string node, string unit, params string[] arguments) =>
        Sudo(state, node, ["systemctl", .. arguments, unit.Replace(".service", "", StringComparison.Ordinal)]);

    /// <summary>Shows the end of a service's log.</summary>
    public static string Log(DeploymentState state, string node, ServiceReading service) =>
        service is { LogFile: { } file, IsStopped: false }
            ? Sudo(state, node, "tail", "-n", "50", file)
            : Sudo(state, node, "journalctl", "--no-pager", "-n", "50", "-u", service.Unit);

    /// <summary>Runs sudo on a node. PowerShell removes one level of quotes, and the node's shell the other.</summary>
    public static string Sudo(DeploymentState state, string node, params string[] arguments)
    {
        var (definition, access) = (state.Node(node).Node, state.Topology.Access);
        string[] command = access.BecomeMethod == BecomeMethod.None && arguments is not ["-u", ..]
            ? arguments
            : ["sudo", .. arguments];
        var login = access.User is null ? definition.Address : $"{access.User}@{definition.Address}";
        string[] words = definition.IsLocal
            ? command
            : ["ssh", .. SshOptions(definition, access), login, .. command.Select(word => ShellQuoting.Quote([word]))];
        return string.Join(' ', words.Select(Word));
    }

    // ssh must log in as the module does. It expands % in these paths, and splits the value of an option at spaces.
    private static IEnumerable<string> SshOptions(DrTopologyNode node, AccessSettings access)
    {
        var hosts = access.KnownHostsFile?.Replace("%", "%%", StringComparison.Ordinal);
        (string Option, string? Value)[] options =
        [
            ("-F", access.SshConfigFile),
            ("-i", access.IdentityFile),
            ("-o", hosts is null ? null : $"UserKnownHostsFile={(hosts.Contains(' ') ? $"\"{hosts}\"" : hosts)}"),
            ("-p", node.SshPort?.ToString(CultureInfo.InvariantCulture)),
        ];
        var words = options.Where(one => one.Value is not null).SelectMany(one => new[] { one.Option, one.Value! });

        // sudo asks for its password only at a terminal.
        return access.BecomePassword is null ? words : words.Append("-t");
    }

    /// <summary>Names as the value of a parameter.</summary>
    public static string Names(params IEnumerable<string> names) => string.Join(',', names.Select(Name));

    private static string Fenced(IEnumerable<string> names) =>
        Names(names) is { Length: > 0 } text ? $" -Fenced {text}" : "";

    // PowerShell would read 1e3 or 01 as a number, and -a as a parameter.
    private static string Name(string name) =>
        name is [var first, ..] && char.IsAsciiLetter(first) ? Word(name) : Quoted(name);

    private static string Word(string word) =>
        word.All(letter => char.IsAsciiLetterOrDigit(letter) || "._-@/:=".Contains(letter, StringComparison.Ordinal))
            ? word
            : Quoted(word);

    private static string Quoted(string text) => $"'{text.Replace("'", "''", StringComparison.Ordinal)}'";
}
