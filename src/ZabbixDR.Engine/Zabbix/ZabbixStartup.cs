using ZabbixDR.Engine.Nodes.Secrets;
using ZabbixDR.Engine.Nodes.Units;

namespace ZabbixDR.Engine.Zabbix;

/// <summary>How a Zabbix server starts next: its unit, and its configuration at a path.</summary>
internal sealed partial record ZabbixStartup(UnitDefinition Unit, string Path, ZabbixServerFile File)
{
    /// <summary>The account that connects to the database. A server that starts as root changes to it.</summary>
    public string Account => Unit.User != "root" || this["AllowRoot"] == "1" ? Unit.User : this["User"] ?? "zabbix";

    public string DatabaseUser => this["DBUser"] ?? Unit.Variables.GetValueOrDefault("PGUSER", Account);

    /// <summary>Whether the database's user and password come from a vault.</summary>
    public bool UsesVault => this["VaultDBPath"] is not null;

    /// <summary>The TCP addresses in DBHost. There is none for a Unix socket.</summary>
    public IReadOnlyList<DatabaseAddress> Databases => File.With(Expand).Databases;

    /// <summary>A parameter; null if it is not set or empty.</summary>
    public string? this[string name] => File.With(Expand).Setting(name) is { Length: > 0 } value ? value : null;

    /// <summary>The login at an address; at the Unix socket for null.</summary>
    public PsqlLogin Login(DatabaseAddress? address)
    {
        var variables = PsqlLogin.OfLibpq(Unit.Variables);
        (string Name, string? Value)[] settings =
        [
            ("PGDATABASE", this["DBName"]), ("PGPASSWORD", this["DBPassword"]), ("PGSSLROOTCERT", this["DBTLSCAFile"]),
            ("PGSSLCERT", this["DBTLSCertFile"]), ("PGSSLKEY", this["DBTLSKeyFile"]),
            ("PGSSLMODE", this["DBTLSConnect"] == "required" ? "require" : this["DBTLSConnect"]?.Replace('_', '-')),
        ];
        foreach (var (name, value) in settings.Where(setting => setting.Value is not null))
        {
            variables[name] = new Secret(value!);
        }

        var port = int.TryParse(this["DBPort"], CultureInfo.InvariantCulture, out var set) ? set : 5432;
        return new PsqlLogin(Account, address?.Address ?? this["DBHost"], address?.Port ?? port, this["DBUser"], "")
        {
            Variables = variables,
        };
    }

    // Zabbix 7.2 and later takes a value of the form ${NAME} from its environment. It skips the line if the variable
    // is not set, so an earlier line or the default applies (src/libs/zbxcfg/cfg.c).
    private string? Expand(string value) => Variable().Match(value) is { Success: true } found
        ? Unit.Variables.GetValueOrDefault(found.Groups[1].Value)?.Trim()
        : value;

    [GeneratedRegex(@"^\$\{([A-Za-z_]\w*)\}$")]
    private static partial Regex Variable();
}
