namespace ZabbixDR.Lab.Tests;

/// <summary>
/// A file of hosts that a test may change: it is put back as it was, and what was kept beside it goes.
/// </summary>
internal sealed class NodeFileKept : IAsyncDisposable
{
    private readonly TwoSiteLab _lab;
    private readonly string _path;
    private readonly IReadOnlyList<string> _hosts;

    private NodeFileKept(TwoSiteLab lab, string path, IReadOnlyList<string> hosts) =>
        (_lab, _path, _hosts) = (lab, path, hosts);

    private string Kept => $"/run/kept{_path.Replace('/', '-')}";

    public static async Task<NodeFileKept> OfAsync(TwoSiteLab lab, string path, params IReadOnlyList<string> hosts)
    {
        var kept = new NodeFileKept(lab, path, hosts);
        foreach (var host in hosts)
        {
            await lab.ExecCheckedAsync(host, "cp", "-p", path, kept.Kept);
        }

        return kept;
    }

    public async ValueTask DisposeAsync()
    {
        // A directory such as zabbix_server.conf.d belongs to the package.
        // An archive-push keeps the configuration that it began with. With a test's S3 store, which is then stopped, it
        // tries each segment for three minutes, and later tests get no WAL archived. So end that process too.
        const string PutBack =
            """
            stores=$(grep -s '^repo[0-9]*-type=s3' "$1" || true)
            for copy in "$1".*; do [ -d "$copy" ] || rm -f -- "$copy"; done
            mv -f -- "$2" "$1"
            if [ -n "$stores" ]; then pkill -f '^[^ ]*pgbackrest .*archive-push' || true; fi
            """;
        foreach (var host in _hosts)
        {
            await _lab.ExecCheckedAsync(host, "sh", "-ec", PutBack, "sh", _path, Kept);
        }
    }
}
