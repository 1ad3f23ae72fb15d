using ZabbixDR.Engine.Backups.Mounting;
using ZabbixDR.Engine.Checks;

namespace ZabbixDR.Engine.Status;

/// <summary>The commands that a scenario or a prediction advises.</summary>
internal static class NextCommand
{
    public static CmdletCall Status { get; } = new("Get-DrStatus");

    public static CmdletCall Watch { get; } = Status.With("Watch");

    public static CmdletCall Scenario { get; } = new("Get-DrScenario");

    /// <summary>Asks again, with time for hosts that are slow.</summary>
    public static CmdletCall AskAgain { get; } = Scenario.With("Timeout", TimeSpan.FromSeconds(60));

    public static CmdletCall TestTopology { get; } = new("Test-DrTopology");

    public static CmdletCall Diagnose { get; } = new("Debug-DrDeployment");

    public static CmdletCall ListNodes { get; } = new("Get-DrNode");

    public static AdvisedCommand ListNodeFailures { get; } =
        ListNodes.Into(new CmdletCall("Format-List").On(new CmdletCall.Expression("Name, Address, Reason")));

    public static CmdletCall FullBackup { get; } = new CmdletCall("Invoke-PgBackRestBackup").With("Type", "Full");

    public static CmdletCall RestoreEtcd { get; } = new CmdletCall("Restore-EtcdSnapshot").With("Fresh");

    /// <summary>Lists the archive with more time than a look has.</summary>
    public static CmdletCall CheckTimeline { get; } = Readiness("recovery.timeline");

    /// <summary>Lets the primary accept commits without a synchronous standby.</summary>
    public static CmdletCall AcceptCommits { get; } =
        new CmdletCall("Set-PatroniConfiguration").With("SynchronousModeStrict", CmdletCall.Expression.SwitchOff);

    public static CmdletCall Readiness(string check) => new CmdletCall("Test-DrReadiness").On(check);

    public static CmdletCall TestNode(string node) => new CmdletCall("Test-DrNode").On(node);

    /// <summary>Moves the service to the site of a successor.</summary>
    /// <param name="to">The successor.</param>
    /// <param name="fenced">The sites that must stay off; none where etcd has a quorum.</param>
    public static CmdletCall Failover(FailoverCandidate to, IEnumerable<string> fenced) =>
        new CmdletCall("Invoke-DrFailover").With("To", to.Next.Node.Site).With("Fenced", fenced)
            .With("Force", to.NeedsForce);

    /// <summary>Recovers a server from the archive, up to its end.</summary>
    public static CmdletCall RecoverLatest(string server, IEnumerable<string> fenced) =>
        new CmdletCall("Restore-PgPointInTime").With("Latest").With("Node", server).With("Fenced", fenced);

    public static CmdletCall Unblock(IEnumerable<string> fenced) =>
        new CmdletCall("Unblock-DrService").With("Fenced", fenced);

    public static CmdletCall RepairQuorum(IEnumerable<string> fenced) =>
        new CmdletCall("Repair-EtcdQuorum").With("Fenced", fenced);

    public static CmdletCall RestoreConfiguration(IEnumerable<string> nodes) =>
        new CmdletCall("Restore-DrConfiguration").With("Node", nodes);

    /// <summary>Rebuilds nodes: by the name of their site if they are all of it.</summary>
    public static CmdletCall Rebuild(DeploymentState state, IReadOnlyCollection<NodeReading> nodes)
    {
        var (site, names) = (nodes.First().Site, nodes.Select(node => node.Name).ToList());

        // A restore of files starts no service, such as a web server whose files a rebuild has put in place.
        var lacksOnlyServices = state.Primary is not null && nodes.All(node => node.LostCompanions.Count > 0
            && !node.Node.Roles.Any(node.IsBareFor) && !state.Zabbix.IsUnconfigured(node.Name));
        var restore = new CmdletCall(LayoutAdvice.RepairOf(state.Topology, lacksOnlyServices ? [] : names));
        var isWholeSite = state.Nodes.Where(node => node.Site == site).ToHashSet().SetEquals(nodes);
        return isWholeSite && state.Topology.Layout().HasSites
            ? restore.On(site)
            : restore.With("Node", names);
    }

    /// <summary>Mounts a repository on a node.</summary>
    public static AdvisedCommand Mount(DeploymentState state, string node, RepositorySettings repository) =>
        RepositoryPlace.CanMount(repository)
            ? new CmdletCall("Mount-PgBackRestRepository").On(node).With("Repository", repository.Number)
            : Sudo(state, node, "mount", repository.Mount!);

    /// <summary>Starts or stops the unit of a role on a node.</summary>
    public static ProgramCall Systemctl(DeploymentState state, string node, string verb, NodeRole role)
    {
        var unit = new NodePaths(state.Topology, PlatformLayout.Debian).UnitOf(role)!;
        return Systemctl(state, node, unit, verb);
    }

    public static ProgramCall Systemctl(
        DeploymentState state, string node, string unit, params string[] arguments) =>
        Sudo(state, node, ["systemctl", .. arguments, unit.Replace(".service", "", StringComparison.Ordinal)]) with
        {
            StartedUnit = arguments is ["start" or "restart", ..] ? unit : null,
        };

    /// <summary>Shows the end of a service's log.</summary>
    public static ProgramCall Log(DeploymentState state, string node, ServiceReading service) =>
        service is { LogFile: { } file, IsStopped: false }
            ? Sudo(state, node, "tail", "-n", "50", file)
            : Sudo(state, node, "journalctl", "--no-pager", "-n", "50", "-u", service.Unit);

    /// <summary>Runs sudo on a node. PowerShell removes one level of quotes, and the node's shell the other.</summary>
    public static ProgramCall Sudo(DeploymentState state, string node, params string[] arguments)
    {
        var (definition, access) = (state.Node(node).Node, state.Topology.Access);
        string[] command = access.BecomeMethod == BecomeMethod.None && arguments is not ["-u", ..]
            ? arguments
            : ["sudo", .. arguments];
        var login = access.User is null ? definition.Address : $"{access.User}@{definition.Address}";
        string[] words = definition.IsLocal
            ? command
            : ["ssh", .. SshOptions(definition, access), login, .. command.Select(word => ShellQuoting.Quote([word]))];
        return new(node, words);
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
}
