namespace ZabbixDR.Engine.Setup;

/// <summary>A PostgreSQL server that runs on a host, as its process describes it.</summary>
/// <param name="Settings">Its settings, with all paths. The unit is null if systemd has not started it.</param>
internal sealed record RunningInstance(PostgresSettings Settings)
{
    // Only the owner of a data directory may read there: root follows no path of another account.
    private const string Owners =
        "grep -lxsE 'postgres|postmaster' /proc/[0-9]*/comm | xargs -r stat -c %U 2>/dev/null | sort -u";

    private static readonly string s_script = NodeScript.Read("list-instances.sh");

    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public static async Task<List<RunningInstance>> ListAsync(INode node, CancellationToken cancellation)
    {
        const string Title = "a script that lists the running PostgreSQL servers";
        var search = new ObservingCommand("sh", "-c", Owners) { User = "root", Title = Title };
        var instances = new List<RunningInstance>();

        // stat prints UNKNOWN for the account of a container.
        var owners = (await node.RunAsync(search, cancellation).ConfigureAwait(false)).Lines;
        foreach (var owner in owners.Where(name => name != "UNKNOWN" && SafeName.Is(name)))
        {
            var list = new ObservingCommand("sh", "-c", s_script) { User = owner, Title = Title };
            instances.AddRange(Parse(owner, (await node.RunAsync(list, cancellation).ConfigureAwait(false)).Lines));
        }

        return [.. instances.OrderBy(one => one.Settings.Port)];
    }

    internal static IEnumerable<RunningInstance> Parse(string owner, IEnumerable<string> lines)
    {
        foreach (var fields in lines.Select(line => Array.ConvertAll(line.Split('\t'), field => SafeText.Of(field))))
        {
            if (fields is [var version, var port, var socket, var unit, var programs, ['/', ..] data]
                && int.TryParse(version, CultureInfo.InvariantCulture, out var major)
                && int.TryParse(port, CultureInfo.InvariantCulture, out var number))
            {
                var settings = new PostgresSettings { Version = major, Port = number, User = owner };
                yield return new(settings with
                {
                    Unit = unit.Length > 0 ? unit : null,
                    DataDirectory = data,
                    BinDirectory = programs,
                    SocketDirectory = socket switch
                    {
                        ['/', ..] => socket,
                        "." => data,
                        _ => settings.SocketDirectory,
                    },
                });
            }
        }
    }

    /// <summary>The settings for the topology file, without the paths that it can derive.</summary>
    /// <param name="layout">The defaults of the host's system.</param>
    /// <param name="config">The directory of postgresql.conf.</param>
    public PostgresSettings ForTopology(PlatformLayout layout, string config)
    {
        // Debian's postgresql.service only groups the instances. Its fence would stop none of them from starting.
        var (version, debian) = (Settings.Version, new DebianCluster($"{Settings.Version}", UnixPath.Name(config)));
        var unit = Settings.Unit ?? (debian.ConfigDirectory == config
            ? $"postgresql@{version}-{debian.Name}.service"
            : $"postgresql-{version}.service");
        return Settings with
        {
            Unit = unit,
            ConfigDirectory = DiscoveredDeployment.UnlessDefault(
                config, DebianCluster.OfUnit(unit)?.ConfigDirectory ?? Settings.DataDirectory!),
            BinDirectory =
                DiscoveredDeployment.UnlessDefault(Settings.BinDirectory, layout.PostgresBinDirectory(version)),
        };
    }
}
