namespace ZabbixDR.Lab.Tests;

/// <summary>Runs a member of etcd on a host that has another role, on a lab with etcd's package.</summary>
internal static class AddedEtcdMembers
{
    /// <summary>Adds a voter with the settings of etcd-1, and waits until it has started.</summary>
    public static async Task AddEtcdMemberAsync(this TwoSiteLab lab, string host, string name)
    {
        var (first, address) = (lab.Plan.FirstMember, lab.Plan.Host(host).Address);
        using var authority = CertificateAuthority.Open(lab.Paths.CertificateAuthority);
        var pair = authority.IssueServer(name, address);
        var settings = (await File.ReadAllTextAsync(lab.HostFile(first.Name, lab.HostPaths.EtcdFile)))
            .Replace($"//{first.Address}:", $"//{address}:", StringComparison.Ordinal).Split('\n');
        var added = await AddAsync(lab, name, address);

        await lab.ExecCheckedAsync(
            host, "sh", "-ec", "cp $0 $0.package; install -d -o etcd -m 0750 /etc/etcd/pki", lab.HostPaths.EtcdFile);
        await WriteAsync("/etc/etcd/pki/ca.crt", authority.Pair.Certificate);
        await WriteAsync("/etc/etcd/pki/server.crt", pair.Certificate);
        await WriteAsync("/etc/etcd/pki/server.key", pair.Key);
        await WriteAsync(
            lab.HostPaths.EtcdFile, string.Join('\n', added.UnionBy(settings, line => line.Split('=')[0])));
        await lab.ExecCheckedAsync(host, "systemctl", "start", "etcd");

        Task WriteAsync(string path, string text) =>
            lab.ExecCheckedAsync(host, ["sh", "-ec", "cat >$0", path], input: text);
    }

    /// <summary>Removes the host's member, if it has one, and all its files.</summary>
    public static async Task RemoveEtcdMemberAsync(this TwoSiteLab lab, string host)
    {
        const string Remove =
            """
            id=$(etcdctl member list | grep -F "//$0:" | cut -d, -f1)
            [ -z "$id" ] || etcdctl member remove "$id"
            """;
        await ChangeMembersAsync(lab, "sh", "-ec", Remove, lab.Plan.Host(host).Address);
        await lab.ExecCheckedAsync(
            host,
            "sh",
            "-ec",
            "systemctl stop etcd; rm -rf /etc/etcd/pki $1; [ ! -e $0.package ] || mv $0.package $0",
            lab.HostPaths.EtcdFile,
            lab.HostPaths.EtcdData);
    }

    // etcdctl prints the variables with which the member must start.
    private static async Task<IEnumerable<string>> AddAsync(TwoSiteLab lab, string name, string address) =>
        (await ChangeMembersAsync(lab, "etcdctl", "member", "add", name, $"--peer-urls=https://{address}:2380"))
        .Split('\n').Where(line => line.StartsWith("ETCD_", StringComparison.Ordinal));

    // etcd refuses a change until all members have been connected for 5 s.
    private static async Task<string> ChangeMembersAsync(TwoSiteLab lab, params string[] command)
    {
        var output = "";
        await Wait.UntilAsync("etcd to change its members", TimeSpan.FromMinutes(1), async stop =>
        {
            var outcome = await lab.ExecAsync(lab.Plan.FirstMember.Name, command, cancellation: stop);
            output = outcome.Output;
            return outcome.Succeeded ? null : outcome.Error;
        }, default);
        return output;
    }
}
