using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.PgBackRest.Config;

namespace ZabbixDR.Engine.Recovery.Steps.Hosts;

/// <summary>
/// A new host has new SSH host keys, so pgBackRest's logins between it and a repository host would be refused. The keys
/// are read over the management host's own connection, which is verified.
/// </summary>
internal sealed record TrustNewHostKeys : RunStep
{
    private static readonly string s_script = NodeScript.Read("known-host.sh");

    /// <summary>The new hosts.</summary>
    public required IReadOnlyList<string> Hosts { get; init; }

    /// <summary>The step; null if no repository has a host, or pgBackRest runs on none of the new hosts.</summary>
    public static TrustNewHostKeys? Plan(DeploymentSession deployment, IEnumerable<INode> hosts)
    {
        var names = RepositoryHost.AllWithPgBackRest(deployment).Intersect(hosts).Select(one => one.Name).ToList();
        var topology = deployment.Topology;
        return names is [] || !topology.Nodes.Any(node => RepositoryHost.IsHost(topology, node)) ? null : new()
        {
            Id = "trust-host-keys",
            What = $"Make pgBackRest's SSH trust the new host keys of {string.Join(", ", names)}",
            Why = "Otherwise ssh rejects the new hosts, and backups and archiving fail.",
            Commands = ["(as pgBackRest's user, where it uses SSH) ssh-keygen -R HOST; add the keys to known_hosts"],
            Idempotent = true,
            Proof = "known_hosts of pgBackRest's user has a key of each new host that it logs in to.",
            Undo = "Not needed: the old keys were those of the lost hosts.",
            TimeLimit = TimeSpan.FromMinutes(5),
            Hosts = names,
        };
    }

    public override IEnumerable<string?> OtherNodes() => Hosts;

    public override async Task<StepState> LookAsync(CancellationToken cancellation) =>
        await VisitAsync(replace: false, cancellation).ConfigureAwait(false) is [_, ..] open
            ? StepState.Incomplete(string.Join("; ", open))
            : StepState.Done("the keys are known");

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        foreach (var failure in await VisitAsync(replace: true, cancellation).ConfigureAwait(false))
        {
            messages?.Report(new(IsWarning: true, $"{failure}."));
        }
    }

    // A repository host that is away must not stop the rebuild of a standby.
    private async Task<List<string>> VisitAsync(bool replace, CancellationToken cancellation)
    {
        var visits = RunNodes.Unfenced([.. RepositoryHost.AllWithPgBackRest(Deployment).Select(node => node.Name)])
            .Select(name => DrException.TryAsync(() => VisitAsync(RunNodes.Observe(name), replace, cancellation)));
        var found = await Task.WhenAll(visits).ConfigureAwait(false);
        return [.. found.SelectMany(one => one.Value ?? [one.Failure!.Finding])];
    }

    private async Task<List<string>> VisitAsync(INode node, bool replace, CancellationToken cancellation)
    {
        var text = (await Deployment.SettingsOf(node, cancellation).PgBackRestAsync().ConfigureAwait(false)).Text;
        var (user, unknown) = (Deployment.PgBackRest.UserOn(node.Definition), new List<string>());
        var options = ServerEntry.In(text, Deployment.PgBackRest.Stanza).Select(one => $"pg{one.Number}-host")
            .Concat(Deployment.Topology.PgBackRest!.Repositories.Select(one => $"repo{one.Number}-host"));
        List<INode> hosts = [.. RunNodes.Unfenced(Hosts).Select(Deployment.Nodes.Get)];
        foreach (var option in options.Where(option => Value($"{option}-type") != "tls"))
        {
            if (Value(option) is not { } name
                || await HostNames.FindAsync(node, name, hosts, cancellation).ConfigureAwait(false) is not { } host)
            {
                continue;
            }

            var list = new ObservingCommand("sh", "-c", "cut -s -d ' ' -f 1,2 /etc/ssh/ssh_host_*_key.pub")
            {
                User = "root",
            };
            var keys = (await host.RunAsync(list, cancellation).ConfigureAwait(false)).Output.Trim();
            string[] words =
                ["-c", s_script, "sh", replace ? "replace" : "", name, Value($"{option}-port") ?? "", keys];
            if (replace)
            {
                var change = new ChangingCommand("sh", words) { User = user, Title = "a change of known_hosts" };
                await RunNodes.Change(node.Name).RunAsync(change, cancellation).ConfigureAwait(false);
            }
            else if (await node.RunAsync(new ObservingCommand("sh", words) { User = user }, cancellation)
                .ConfigureAwait(false) is { Output: "" })
            {
                unknown.Add($"known_hosts of {user} on {node.Name} lacks the new key of {name}");
            }
        }

        return unknown;

        string? Value(string option) => text.InEffect(Deployment.PgBackRest.Stanza, null, option);
    }
}
