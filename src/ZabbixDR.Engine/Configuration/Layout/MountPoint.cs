namespace ZabbixDR.Engine.Configuration.Layout;

/// <summary>A mounted file system other than the root.</summary>
internal sealed partial record MountPoint(string Path, string Type)
{
    /// <summary>Whether it depends on a server or a daemon, so that any access to it may hang.</summary>
    public bool IsRemote => Remote().IsMatch(Type);

    /// <summary>Whether its files outlive the host.</summary>
    public bool IsShare => Share().IsMatch(Type);

    /// <summary>Reads the kernel's list, which touches none of them.</summary>
    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public static async Task<IReadOnlyList<MountPoint>> ReadAsync(INode node, CancellationToken cancellation)
    {
        var list = new ObservingCommand("cat", "/proc/self/mounts") { IsSteady = true };
        return
        [
            .. from line in (await node.RunAsync(list, cancellation).ConfigureAwait(false)).Lines
               let fields = line.Split(' ')
               where fields is [_, not "/", _, ..]
               select new MountPoint(fields[1].Replace(@"\040", " ", StringComparison.Ordinal), fields[2]),
        ];
    }

    [GeneratedRegex("^(nfs|cifs|smb|fuse|autofs|ceph|gluster|lustre|9p|virtiofs)")]
    private static partial Regex Remote();

    [GeneratedRegex("^(nfs|cifs|smb|ceph|fuse[.]|autofs)")]
    private static partial Regex Share();
}
