namespace ZabbixDR.Lab.Tests;

/// <summary>
/// A service's account that has turned against its host: each new name in its folders is exchanged for a link
/// to a file of root's, or to a folder of root's, as soon as it is seen. What root would do by such a name
/// would be done to those.
/// </summary>
internal sealed class PlantedLinks : IAsyncDisposable
{
    private const string Canary = "/root/canary";

    // New files give way to links, and so does every other new directory: with all gone at once
    // nothing would ever get far.
    private const string Swapper =
        """
        use strict;
        my ($target, @patterns) = @ARGV;
        my (%known, $count, $started);
        while (1) {
            for my $folder (map { glob } @patterns) {
                opendir(my $names, $folder) or next;
                for my $path (map { "$folder/$_" } grep { !/^\.\.?$/ } readdir $names) {
                    next if $known{$path}++ || !$started || -l $path;
                    next if -d $path && $count++ % 2;
                    my $aside = "$path.gone$$." . $count++;
                    $known{$aside} = 1;
                    rename($path, $aside) and symlink($target . (-d $aside ? "/folder" : "/file"), $path) and syswrite(STDOUT, "$path\n");
                }
            }
            $started = 1;
        }
        """;

    private readonly TwoSiteLab _lab;
    private readonly IReadOnlyList<string> _hosts;
    private readonly string[] _folders;

    private PlantedLinks(TwoSiteLab lab, IReadOnlyList<string> hosts, string[] folders) =>
        (_lab, _hosts, _folders) = (lab, hosts, folders);

    public static async Task<PlantedLinks> BeginAsync(
        TwoSiteLab lab, string user, IReadOnlyList<string> hosts, params string[] folders)
    {
        var links = new PlantedLinks(lab, hosts, folders);
        foreach (var host in hosts)
        {
            // Root's own files are open to nobody; the way to them is, so that a link leads somewhere.
            await lab.ExecCheckedAsync(
                host, "sh", "-ec",
                $"chmod 711 /root; mkdir -p {Canary}/folder; echo canary | tee {Canary}/file >{Canary}/folder/file; "
                    + $"chmod 600 {Canary}/file {Canary}/folder/file");
            await lab.ExecCheckedAsync(
                host,
                [
                    "systemd-run", "--quiet", "--collect", "--unit=zdr-swapper", $"--uid={user}",
                    "--property=StandardOutput=file:/run/zdr-swapped", "perl", "-e",
                    Swapper.Replace("$", "$$", StringComparison.Ordinal), Canary, .. folders,
                ]);
        }

        // It must have seen what was there before.
        await Task.Delay(TimeSpan.FromSeconds(1));
        return links;
    }

    /// <summary>
    /// Ends it, and demands that it found names to exchange, and that nothing was done to what they led to.
    /// </summary>
    public async Task RequireUntouchedAsync()
    {
        var swapped = 0;
        foreach (var host in _hosts)
        {
            await _lab.ExecCheckedAsync(host, "systemctl", "stop", "zdr-swapper");
            var found = (await _lab.ExecCheckedAsync(
                host, "sh", "-c",
                $"cd {Canary}; find . | sort; stat -c '%U:%G %a' file folder folder/file; "
                    + "cat file folder/file")).Output;
            Assert.Equal(
                ".\n./file\n./folder\n./folder/file\nroot:root 600\nroot:root 755\nroot:root 600\ncanary\ncanary\n",
                found);
            swapped += (await _lab.ExecCheckedAsync(host, "cat", "/run/zdr-swapped")).Output.Count(
                letter => letter == '\n');
        }

        Assert.NotEqual(0, swapped);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var host in _hosts)
        {
            await _lab.ExecAsync(
                host, "sh", "-c",
                $"systemctl stop zdr-swapper; for folder in {string.Join(' ', _folders)}; do find \"$folder\" "
                    + $"-maxdepth 1 \\( -lname '{Canary}/*' -o -name '*.gone*' \\) -exec rm -rf -- {{}} +; done; "
                    + $"rm -rf {Canary} /run/zdr-swapped; chmod 700 /root");
        }
    }
}
