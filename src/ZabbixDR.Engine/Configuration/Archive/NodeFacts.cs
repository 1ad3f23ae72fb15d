using System.Text.Json.Serialization;
using ZabbixDR.Engine.Configuration.Addresses;
using ZabbixDR.Engine.Configuration.Packages;

namespace ZabbixDR.Engine.Configuration.Archive;

/// <summary>What a rebuild of a host needs to know beside its files.</summary>
/// <param name="System">The operating system, such as <c>Rocky Linux 9.6 (Blue Onyx)</c>.</param>
/// <param name="EnabledUnits">The units that start with the host.</param>
/// <param name="Packages">The installed packages: name, version and architecture.</param>
/// <param name="Users">The users, as in <c>/etc/passwd</c>. It holds no passwords.</param>
/// <param name="Groups">The groups, as in <c>/etc/group</c>.</param>
internal sealed record NodeFacts(
    string HostName,
    string System,
    IReadOnlyList<string> EnabledUnits,
    IReadOnlyList<string> Packages,
    IReadOnlyList<string> Users,
    IReadOnlyList<string> Groups)
{
    private static readonly string s_script = NodeScript.Read("node-facts.sh");

    // The packages of a busy host took more than half a minute.
    private static readonly TimeSpan s_timeLimit = TimeSpan.FromMinutes(1);

    /// <summary>The services' programs in /usr/local/bin: path and version. Null in older archives.</summary>
    public IReadOnlyList<string>? Programs { get; init; }

    /// <summary>Null in format 1.</summary>
    public HostAddresses? Addresses { get; init; }

    /// <summary>Its machine-id(5), which tells a surviving host from a new one. Null in older archives.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? MachineId { get; init; }

    /// <summary>Such as <c>Europe/Berlin</c>. Null before format 4, and if the host does not name it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? TimeZone { get; init; }

    /// <summary>The locales other than C. Null before format 4.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Locales { get; init; }

    /// <summary>Null before format 4, and if the package manager did not answer.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public PackageOrigins? Origins { get; init; }

    /// <summary>Reads the facts.</summary>
    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public static async Task<NodeFacts> ReadAsync(INode node, CancellationToken cancellation)
    {
        var command = new ObservingCommand("sh", "-c", s_script)
        {
            Title = "a script that lists packages, units, users and groups",
            TimeLimit = s_timeLimit,
        };
        var result = await node.RunAsync(command, cancellation).ConfigureAwait(false);
        var facts = result.Lines.Select(line => line.Split(' ', 2)).Where(fact => fact.Length == 2)
            .ToLookup(fact => fact[0], fact => fact[1], StringComparer.Ordinal);
        return new NodeFacts(
            facts["host"].FirstOrDefault() ?? "",
            facts["system"].FirstOrDefault() ?? "",
            [.. facts["unit"]],
            [.. facts["package"]],
            [.. facts["user"]],
            [.. facts["group"]])
        {
            Programs = [.. facts["program"]],
            MachineId = facts["machine"].FirstOrDefault(id => id.Length > 0),
            TimeZone = facts["zone"].FirstOrDefault(zone => zone.Length > 0),
            Locales = [.. facts["locale"]],
            Origins = await PackageOrigins.ReadAsync(node, facts["package"], cancellation).ConfigureAwait(false),
            Addresses = await HostAddresses.ReadAsync(node, cancellation).ConfigureAwait(false),
        };
    }
}
