namespace ZabbixDR.Lab;

/// <summary>Where the hosts' packages come from, whichever distribution this machine runs.</summary>
internal static class DebianArchive
{
    public const string Keyring = "/usr/share/keyrings/debian-archive-keyring.gpg";

    // With sources and lists of its own, so that the machine's apt stays as it is.
    private const string Download =
        """
        mkdir -p lists/partial
        echo "$0" >sources.list
        set -- -qq -o "Dir::Etc::SourceList=$PWD/sources.list" -o Dir::Etc::SourceParts=/dev/null \
            -o "Dir::Cache=$PWD" -o "Dir::State::Lists=$PWD/lists" -o Dir::State::Status=/dev/null \
            -o APT::Sandbox::User=root
        apt-get "$@" update </dev/null
        xargs apt-get "$@" download
        rm -rf lists archives sources.list ./*.bin
        """;

    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(20);

    /// <summary>The Debian mirror of this machine's apt. Without one, as on Ubuntu, that of debootstrap.</summary>
    public static async Task<string> FindAsync(CancellationToken cancellation)
    {
        var indexes = new ExternalCommand(
            "apt-get", "indextargets", "--format", "$(LABEL) $(REPO_URI)", "Created-By: Packages");
        var known = await indexes.RunCheckedAsync(cancellation);
        if (known.Output.Length == 0)
        {
            await new ExternalCommand("apt-get", "-qq", "update") { Limit = s_limit }.RunCheckedAsync(cancellation);
            known = await indexes.RunCheckedAsync(cancellation);
        }

        return Choose(known.Output, await File.ReadAllLinesAsync(Prerequisites.Debootstrap, cancellation));
    }

    public static string Choose(string indexTargets, string[] debootstrap)
    {
        const string Default = "DEF_MIRROR=";

        // Debian's cloud images have a mirror+file: source, which debootstrap cannot read. A file: or cdrom: source
        // does not exist inside the root tree.
        return indexTargets.Split('\n').Select(line => line.Split(' '))
            .FirstOrDefault(fields => fields is ["Debian", var uri] && uri.Split(':')[0] is "http" or "https")?[1]
            ?? Array.Find(debootstrap, line => line.StartsWith(Default, StringComparison.Ordinal))?[Default.Length..]
                .Trim('"')
            ?? throw new LabException("neither this machine's apt nor debootstrap names a mirror of Debian");
    }

    /// <summary>Replaces the content of a folder with packages of a Debian release.</summary>
    public static async Task DownloadAsync(
        string release, string[] packages, string folder, CancellationToken cancellation)
    {
        var source = $"deb [signed-by={Keyring}] {await FindAsync(cancellation)} {release} main";
        await Files.RemoveAsync(folder, cancellation);
        await new ExternalCommand("sh", "-ec", Download, source)
        {
            Limit = s_limit,
            Input = string.Join(' ', packages),
            WorkingDirectory = Directory.CreateDirectory(folder).FullName,
        }.RunCheckedAsync(cancellation);
    }
}
