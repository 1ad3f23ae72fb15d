using ZabbixDR.Engine.Nodes.Probes;
using ZabbixDR.Engine.Runs.Locks;

namespace ZabbixDR.Engine.Observation;

/// <summary>What a node answered over SSH.</summary>
/// <param name="State">Whether the login works.</param>
/// <param name="Reason">Why it does not.</param>
internal sealed record NodeReading(DrTopologyNode Node, NodeState State, string? Reason)
{
    public string Name => Node.Name;

    public string Site => Node.Site;

    /// <summary>
    /// Whether the host accepts connections. It may be too slow to let us in. A host also counts as on if its jump host
    /// is on and fails: it must not pass for lost.
    /// </summary>
    public bool IsOn { get; init; }

    /// <summary>Whether the host is on, and the login has not ended in time.</summary>
    public bool IsLate { get; init; }

    /// <inheritdoc cref="DrException.DeadJumpHost"/>
    public string? DeadJumpHost { get; init; }

    /// <summary>The time since it started.</summary>
    public TimeSpan? Uptime { get; init; }

    /// <summary>The name that it gives itself.</summary>
    public string? HostName { get; init; }

    public Fact<DrLock> Lock { get; init; }

    /// <summary>The units of its roles, as far as they could be read.</summary>
    public IReadOnlyList<ServiceReading> Services { get; init; } = [];

    /// <summary>The pooler beside its PostgreSQL. Only <see cref="Diagnosis.ReadDiagnosis"/> reads it.</summary>
    public Fact<ServiceReading> Pooler { get; init; }

    /// <summary>The file systems of its services. Only <see cref="Diagnosis.ReadDiagnosis"/> reads them.</summary>
    public Fact<IReadOnlyList<DiskSpace>> Disks { get; init; }

    /// <summary>Only <see cref="Diagnosis.ReadDiagnosis"/> reads them.</summary>
    public IReadOnlyList<Diagnosis.StopFile> StopFiles { get; init; } = [];

    /// <summary>Only <see cref="Diagnosis.ReadDiagnosis"/> reads them, on the primary.</summary>
    public Diagnosis.WriteBlocks? WriteBlocks { get; init; }

    /// <summary>The data directories that recoveries have kept. They are listed only if their disk is full.</summary>
    public IReadOnlyList<string> KeptData { get; init; } = [];

    /// <summary>The failures of reads whose result then looks like "nothing is wrong", such as an empty list.</summary>
    public IReadOnlyList<DrException> Unread { get; init; } = [];

    /// <summary>How far its clock is ahead. Only <see cref="Diagnosis.ReadDiagnosis"/> reads it.</summary>
    public TimeSpan? Skew { get; init; }

    /// <summary>Its services beside its roles. Only <see cref="Diagnosis.ReadDiagnosis"/> reads them.</summary>
    public Fact<AuxiliaryReading> Companions { get; init; }

    /// <summary>The answers of its frontend. Only <see cref="Diagnosis.ReadDiagnosis"/> reads them.</summary>
    public Fact<FrontendAnswer[]> Frontend { get; init; }

    /// <summary>Those services that its archive has, and that are not enabled or not configured there.</summary>
    public IReadOnlyList<string> LostCompanions => Companions.Value?.Lost ?? [];

    /// <summary>Whether the host is new: one of its services has no data or no configuration.</summary>
    public bool IsBare => Services.Any(service => IsBareFor(service.Role)) || LostCompanions.Count > 0;

    public static async Task<NodeReading> ReadAsync(DrTopology topology, INode node, Deadline deadline)
    {
        // All at once: on a slow network link, each further round trip delays the whole state.
        var login = deadline.AskAsync(node.Name, "Logging in", stop => NodeProbe.LookAsync(node, stop));
        var held = deadline.AskAsync(node.Name, "Reading the lock", stop => NodeLock.ReadAsync(node, stop));
        var units = deadline.AskAsync(
            node.Name, "Asking systemd", stop => ServiceReading.ReadAsync(topology, node, stop));
        var handshake = new AnswerLimits(topology.Access.ConnectTimeout).Handshake;
        var isOn = await deadline.IsOnAsync(node, AnswersAsync(), handshake).ConfigureAwait(false);
        var (seen, failure) = await login.ConfigureAwait(false);
        await Task.WhenAll(held, units).ConfigureAwait(false);
        if (seen is not { State: NodeState.Reachable })
        {
            var reason = seen?.Reason ?? failure!.Message;
            var unread = failure ?? (await held.ConfigureAwait(false)).Unknown;
            return new NodeReading(node.Definition, seen?.State ?? NodeState.Unreachable, reason)
            {
                IsOn = isOn,
                IsLate = isOn && unread is { Kind: DrErrorKind.Timeout, DeadJumpHost: null },
                DeadJumpHost = unread?.DeadJumpHost,
            };
        }

        var services = await units.ConfigureAwait(false);
        return new NodeReading(node.Definition, NodeState.Reachable, null)
        {
            IsOn = true,
            Uptime = seen.Uptime,
            HostName = seen.HostName,
            Lock = await held.ConfigureAwait(false),
            Services = services.Value ?? [],
            Unread = services.Unknown is { } failed ? [failed] : [],
        };

        async Task<bool> AnswersAsync() =>
            (await login.ConfigureAwait(false)).Value is { State: not NodeState.Unreachable }
            || (await held.ConfigureAwait(false)).Unknown is { IsAway: true, MayBeOff: false };
    }

    /// <summary>Whether one of its services has no data or no configuration. Another one may have both.</summary>
    public bool IsBareFor(NodeRole role) => Service(role) is { HasData: false } or { IsConfigured: false };

    /// <summary>The unit of one role; null if it is not known.</summary>
    public ServiceReading? Service(NodeRole role) => Services.FirstOrDefault(service => service.Role == role);

    /// <summary>Whether an address or a host name means this node.</summary>
    public bool IsCalled(string host) => new[] { Node.Address, Name, HostName, HostName?.Split('.')[0] }
        .Contains(host, StringComparer.OrdinalIgnoreCase);

    public override string ToString() => Name;
}
