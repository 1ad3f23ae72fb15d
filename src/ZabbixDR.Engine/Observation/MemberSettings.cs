using System.Net;
using ZabbixDR.Engine.Etcd;
using ZabbixDR.Engine.Patroni.Config;
using ZabbixDR.Engine.Patroni.Documents;

namespace ZabbixDR.Engine.Observation;

/// <summary>What only a member's own patroni.yml says, and that counts when a part is lost.</summary>
internal sealed record MemberSettings
{
    /// <summary>Whether a script may forbid its promotion (Postgresql._pre_promote).</summary>
    public bool HasPrePromote { get; init; }

    /// <summary>The only hosts that it asks for etcd (use_proxies); none if it finds all members by itself.</summary>
    public IReadOnlyList<string> EtcdHosts { get; init; } = [];

    /// <summary>restapi.allowlist: who may send POST /failsafe. If it is empty, everybody may.</summary>
    public IReadOnlyList<string> Allowlist { get; init; } = [];

    public EtcdLogin? EtcdLogin { get; init; }

    /// <summary>Why etcd refuses that login now. Only <see cref="Diagnosis.ReadDiagnosis"/> tries it.</summary>
    public string? EtcdRefusal { get; init; }

    /// <inheritdoc cref="UnsupportedSettings.Find"/>
    public string? Unsupported { get; init; }

    /// <exception cref="DrException">Those of <see cref="PatroniOnNode"/>.</exception>
    public static async Task<MemberSettings> ReadAsync(DrTopology topology, INode node, CancellationToken cancellation)
    {
        if (await new SettingsReader(topology, node, cancellation).PatroniAsync()
            .ConfigureAwait(false) is not { } patroni)
        {
            return new MemberSettings();
        }

        var isFixed = PatroniWords.IsTrue(patroni.Text("etcd3", "use_proxies") ?? patroni.Text("etcd", "use_proxies"));
        var hosts = isFixed ? patroni.File.EtcdHosts : [];
        return new MemberSettings
        {
            HasPrePromote = patroni.Has("postgresql", "pre_promote"),
            EtcdHosts = [.. hosts.Select(host => PatroniFile.HostAndPort(host).Host).OfType<string>()],
            Allowlist = patroni.List("restapi", "allowlist"),
            Unsupported = UnsupportedSettings.Find(section => patroni.Has(section)),
            EtcdLogin = PatroniEtcdLogin.Of(topology, patroni),
        };
    }

    /// <summary>Whether the allowlist is known to admit a node.</summary>
    public bool Admits(NodeReading node) => Allowlist.Count == 0 || Allowlist.Any(entry => node.IsCalled(entry)
        || (IPNetwork.TryParse(entry, out var network) && IPAddress.TryParse(node.Node.Address, out var address)
            && network.Contains(address)));
}
