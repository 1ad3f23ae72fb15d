using ZabbixDR.Engine.Etcd.Transport;
using ZabbixDR.Engine.Nodes.Units;

namespace ZabbixDR.Engine.Etcd.Config;

/// <summary>
/// All settings of a member's next start, in whichever form it has them. Each flag has its variable. If either names a
/// configuration file, etcd ignores all other flags and variables (server/etcdmain/config.go, parse).
/// </summary>
internal sealed class EtcdStartup
{
    /// <summary>The flag that names the configuration file.</summary>
    public const string FileFlag = "config-file";

    private Dictionary<string, string> _settings = new(StringComparer.Ordinal);

    private EtcdStartup(UnitDefinition unit)
    {
        Unit = unit;
        CommandLine = EtcdCommandLine.Of(unit);
        var variables = unit.Variables.Select(variable => (EtcdCommandLine.FlagOf(variable.Key) ?? "", variable.Value));
        foreach (var (name, value) in variables.Concat(CommandLine.Flags))
        {
            _settings[name] = value;
        }

        ConfigFile = PathOf(FileFlag);
    }

    public UnitDefinition Unit { get; }

    /// <summary>The unit's command.</summary>
    public EtcdCommandLine CommandLine { get; }

    /// <summary>The file with all settings; null where the member uses variables and flags.</summary>
    public string? ConfigFile { get; }

    /// <summary>The data directory; null where neither a setting nor the unit gives it a place.</summary>
    public string? DataDirectory => PathOf("data-dir")
        ?? (Unit.WorkingDirectory is null ? null : Absolute($"{this["name"] ?? "default"}.etcd"));

    /// <summary>
    /// The CA, and the certificate with which the member is a client of itself. Its JSON gateway, which Patroni uses,
    /// presents the same one (client/pkg/transport/listener.go).
    /// </summary>
    public EtcdCertificatesOnNode Certificates => new(
        PathOf("trusted-ca-file"),
        PathOf("client-cert-file") ?? PathOf("cert-file"),
        PathOf("client-key-file") ?? PathOf("key-file"));

    /// <summary>A setting, by the name of its flag; null if it is not set.</summary>
    public string? this[string flag] => _settings.GetValueOrDefault(flag) is { Length: > 0 } value ? value : null;

    /// <summary>Reads the settings from a node. The member need not run.</summary>
    /// <exception cref="DrException"><c>EtcdConfigFileUnreadable</c>, and those of <see cref="NodeFiles"/>.</exception>
    public static async Task<EtcdStartup> ReadAsync(INode node, string unit, CancellationToken cancellation)
    {
        var definition = await UnitDefinition.ReadAsync(node, unit, cancellation).ConfigureAwait(false);
        var read = (string path) => NodeFiles.ReadTextAsync(node, path, cancellation, definition.User);
        return await OfAsync(node.Name, definition, read).ConfigureAwait(false);
    }

    /// <summary>Reads the settings that a unit leads to.</summary>
    /// <exception cref="DrException"><c>EtcdConfigFileUnreadable</c>, and those of the reader.</exception>
    public static async Task<EtcdStartup> OfAsync(
        string node, UnitDefinition unit, Func<string, Task<string?>> readFile)
    {
        var startup = new EtcdStartup(unit);
        if (startup.ConfigFile is { } file)
        {
            startup._settings = new EtcdConfigFile(node, file, await readFile(file).ConfigureAwait(false)).Settings();
        }

        return startup;
    }

    /// <summary>A setting that is a path, as an absolute one; null if it is not set.</summary>
    public string? PathOf(string flag) => this[flag] is { } path ? Absolute(path) : null;

    /// <summary>A setting that is a list of URLs.</summary>
    public IEnumerable<Uri> Urls(string flag) => (this[flag] ?? "").Split(',')
        .Select(text => Uri.TryCreate(text.Trim(), UriKind.Absolute, out var url) ? url : null).OfType<Uri>();

    /// <summary>Whether a switch is on, in the words of Go's strconv.ParseBool or of YAML 1.1.</summary>
    public bool IsOn(string flag) => this[flag]?.ToUpperInvariant() is "TRUE" or "T" or "1" or "YES" or "Y" or "ON";

    private string Absolute(string path)
    {
        var whole = path.StartsWith('/') ? path : $"{Unit.WorkingDirectory}/{path}";
        return $"/{string.Join('/', whole.Split('/').Where(part => part is not ("" or ".")))}";
    }
}
