using ZabbixDR.Engine.Etcd.Config;
using ZabbixDR.Engine.Runs.Waits;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Observation;

/// <summary>The unit of one role on a node.</summary>
/// <param name="Unit">The unit's name.</param>
/// <param name="ActiveState">systemd's ActiveState.</param>
/// <param name="Age">The time since it was last started.</param>
internal sealed record ServiceReading(NodeRole Role, string Unit, string ActiveState, TimeSpan Age)
{
    /// <summary>A start may need this many automatic restarts, while the service waits for the others.</summary>
    public const int UsualRestarts = 2;

    // A service that has been restarted more often counts as up once it has run for this long.
    private static readonly TimeSpan s_stable = TimeSpan.FromSeconds(20);

    private static readonly string s_script = EmbeddedText.Read("service-state.sh");

    /// <summary>How often systemd has restarted it since it was started by hand.</summary>
    public int Restarts { get; init; }

    /// <summary>The value that PGOPTIONS gives synchronous_commit in the unit; null if it gives none.</summary>
    public string? SynchronousCommit { get; init; }

    /// <summary>Whether it has this deployment's configuration; null if that was not read.</summary>
    public bool? IsConfigured { get; init; }

    /// <summary>Whether its data directory has data; null if that was not read.</summary>
    public bool? HasData { get; init; }

    /// <inheritdoc cref="EtcdMemberConfig.HasWalAsync"/>
    public bool? HasWal { get; init; }

    /// <summary>The node's paths; null if they were not read.</summary>
    public NodePaths? Paths { get; init; }

    /// <summary>Its own last error since its last start. It is read where the service may not work.</summary>
    public Fact<ServiceError> Error { get; init; }

    /// <summary>The last error of a service that runs and has logged none lately. It may be of another fault.</summary>
    public ServiceError? EarlierError { get; init; }

    /// <summary>What is wrong with a certificate of its own, where its error does not say; null if unknown.</summary>
    public string? CertificateFault { get; init; }

    /// <summary>The file to which it logs besides the journal; null if none is known.</summary>
    public string? LogFile { get; init; }

    /// <summary>The name of one of its processes that a signal has suspended; null if none is known.</summary>
    public string? Suspended { get; init; }

    /// <summary>Why a pooler did not answer a new connection; null if it did.</summary>
    public string? Silence { get; init; }

    /// <summary>Why other hosts cannot connect to its port; null if that is not known.</summary>
    public string? ClosedPort { get; init; }

    /// <summary>Read for a running Patroni whose server neither leads nor follows; null if it is not known.</summary>
    public Diagnosis.ServerProgress? Progress { get; init; }

    /// <summary>Read for a Zabbix server that may be started next.</summary>
    public Fact<SchemaFit> Fit { get; init; }

    public bool IsStopped => ActiveState is "inactive" or "failed";

    /// <summary>
    /// Whether it is in a restart loop. systemd never calls such a unit failed if its restarts are slow enough, and
    /// calls it active or activating for a moment after each one.
    /// </summary>
    public bool IsLooping { get; init; }

    public bool IsDown => IsStopped || IsLooping;

    /// <summary>Whether a run has blocked it, so that it cannot be started.</summary>
    public bool IsBlocked { get; init; }

    /// <summary>Whether systemd has just restarted it by itself.</summary>
    public bool HasJustRestarted => Restarts > 0 && Age < ZabbixServerLog.CrashLoop;

    /// <summary>Reads the units of all roles of a node.</summary>
    public static Task<IReadOnlyList<ServiceReading>> ReadAsync(
        DrTopology topology, INode node, CancellationToken cancellation)
    {
        // The units have the same names on each platform.
        var paths = new NodePaths(topology, PlatformLayout.Debian);
        var units = node.Definition.Roles.Select(role => (Role: role, Name: paths.UnitOf(role)!))
            .Where(unit => unit.Name is not null).ToList();
        return ReadAsync(node, units, cancellation);
    }

    public static async Task<IReadOnlyList<ServiceReading>> ReadAsync(
        INode node, IReadOnlyList<(NodeRole Role, string Name)> units, CancellationToken cancellation)
    {
        var command = new ObservingCommand("sh", ["-c", s_script, "zabbixdr", .. units.Select(unit => unit.Name)])
        {
            IsQuick = true,
            Title = "a script that prints the state of the services",
        };
        var lines = units.Count == 0 ? [] : (await node.RunAsync(command, cancellation).ConfigureAwait(false)).Lines;
        return [.. units.Zip(lines, (unit, line) => Parse(unit.Role, unit.Name, line.Split(' ')))];
    }

    /// <summary>Adds what the disk has of a service that does not answer.</summary>
    /// <exception cref="DrException">Those of <see cref="NodeFiles"/>.</exception>
    public async Task<ServiceReading> WithDiskAsync(DrTopology topology, INode node, CancellationToken cancellation)
    {
        var paths = await new SettingsReader(topology, node, cancellation).PathsAsync().ConfigureAwait(false);
        if (Role == NodeRole.Postgres)
        {
            var settings = paths.PostgresConfigDirectory is { } own
                ? $"{own}/postgresql.conf"
                : paths.PatroniConfigFile;
            return this with
            {
                IsConfigured = ActiveState == "active"
                    || await ExistsAsync(settings).ConfigureAwait(false),
                HasData = await ExistsAsync($"{paths.PostgresDataDirectory}/global/pg_control").ConfigureAwait(false),
                Paths = paths,
            };
        }

        var (config, failure) = await DrException.TryAsync(() => EtcdMemberConfig.ReadAsync(node, Unit, cancellation))
            .ConfigureAwait(false);
        return config is null
            ? this with { IsConfigured = failure!.Id == "EtcdConfigIncomplete" ? false : null }
            : this with
            {
                IsConfigured = true,
                HasData = await ExistsAsync($"{config.DataDirectory}/member").ConfigureAwait(false),
                HasWal = await config.HasWalAsync(node, cancellation).ConfigureAwait(false),
            };

        async Task<bool> ExistsAsync(string path) =>
            await NodeFiles.StatAsync(node, path, cancellation).ConfigureAwait(false) is not null;
    }

    /// <summary>Reads a line of service-state.sh.</summary>
    internal static ServiceReading Parse(NodeRole role, string unit, string[] fields)
    {
        var restarts = int.Parse(fields[2], CultureInfo.InvariantCulture);
        var service = new ServiceReading(role, unit, fields[0], Seconds(fields[1]))
        {
            Restarts = restarts,
            SynchronousCommit = fields[3] == "-" ? null : fields[3],
            IsBlocked = fields[6] == "blocked",
        };

        // In a container, /proc/uptime may begin later than systemd's clock. A negative age is then not known.
        var isNew = Seconds(fields[5]) is { TotalSeconds: > -2 } age && age < s_stable;
        return service with
        {
            IsLooping = fields[4].StartsWith("auto-restart", StringComparison.Ordinal)
                || (!service.IsStopped && restarts > UsualRestarts && isNew),
        };

        static TimeSpan Seconds(string field) => TimeSpan.FromSeconds(long.Parse(field, CultureInfo.InvariantCulture));
    }
}
