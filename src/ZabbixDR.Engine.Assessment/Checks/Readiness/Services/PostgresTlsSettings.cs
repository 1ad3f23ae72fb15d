using System.Text.Json.Nodes;
using ZabbixDR.Engine.Backups.Archiving;
using ZabbixDR.Engine.Nodes.Probes;
using ZabbixDR.Engine.Patroni.Config;
using ZabbixDR.Engine.Patroni.Documents;

namespace ZabbixDR.Engine.Checks.Readiness.Services;

/// <summary>The TLS settings of PostgreSQL at its next start, as a primary and as a standby.</summary>
/// <param name="settings">The settings in the server's files.</param>
/// <param name="own">Patroni's file; null without Patroni.</param>
/// <param name="dynamic">Patroni's dynamic configuration; null if it is not known.</param>
internal sealed class PostgresTlsSettings(
    IReadOnlyDictionary<string, string> settings, PatroniOnNode? own, JsonObject? dynamic)
{
    public bool IsOn => Roles.Any();

    /// <summary>The path of pg_hosts.conf; null unless ssl_sni is on.</summary>
    public string? HostsFile => Roles.Any(UsesSni) ? settings.GetValueOrDefault("hosts_file") : null;

    private IEnumerable<string> Roles =>
        DynamicArchiving.RoleSections.Where(role => PatroniWords.IsTrue(Setting(role, "ssl")));

    /// <summary>The files that the settings name, unless entries in pg_hosts.conf replace them (be_tls_init).</summary>
    /// <param name="hosts">The text of <see cref="HostsFile"/>.</param>
    public CertificateFile[] Files(string? hosts)
    {
        var hasHosts = (hosts ?? "").Split('\n').Any(line => line.Trim() is [not '#', ..]);
        return [.. Roles.Where(role => !(hasHosts && UsesSni(role))).SelectMany(FilesOf).Distinct()];
    }

    private CertificateFile[] FilesOf(string role) =>
    [
        new("server certificate", PathOf(role, "ssl_cert_file"), PathOf(role, "ssl_key_file")),
        CertificateFile.Authority(PathOf(role, "ssl_ca_file")),
    ];

    private bool UsesSni(string role) => PatroniWords.IsTrue(Setting(role, "ssl_sni"));

    private string? PathOf(string role, string name) => Setting(role, name) is [not '/', ..] relative
        ? $"{settings["data_directory"]}/{relative}"
        : Setting(role, name);

    // Patroni writes its parameters into the server's file when it starts. That file may have those of the other role.
    private string? Setting(string role, string name) => OfRole(role, name)
        ?? own?.Text("postgresql", "parameters", name)
        ?? (DynamicArchiving.RoleSections.Any(any => OfRole(any, name) is not null) ? Shared("parameters", name) : null)
        ?? settings.GetValueOrDefault(name);

    // A role's section in the file replaces the whole dynamic one (_build_effective_configuration in config.py).
    private string? OfRole(string role, string name) =>
        own?.Has("postgresql", role) is true ? own.Text("postgresql", role, name) : Shared(role, name);

    private string? Shared(string section, string name) =>
        ((dynamic?["postgresql"] as JsonObject)?[section] as JsonObject)?[name]?.ToString();
}
