namespace ZabbixDR.Lab;

/// <summary>Runs the program of a suite, on the network of a lab if there is one, and keeps its output.</summary>
internal sealed class SuiteProcess(TestOptions options, CancellationToken cancellation)
{
    public static string ResultsFolder => Repository.In("TestResults");

    /// <summary>Where the classes of lab tests are marked that one of the labs has taken.</summary>
    public static string TakenFolder => Path.Combine(ResultsFolder, "taken");

    // The limit of one process: a suite, or one class of the extended suite.
    private TimeSpan Limit => options.Size switch
    {
        TestSize.Regular => TimeSpan.FromMinutes(65),
        TestSize.Extended => TimeSpan.FromHours(3),
        _ => TimeSpan.FromHours(8),
    };

    /// <summary>
    /// Prepares the folder of results. What runs of another kind have kept stays, so that a single test can be tried
    /// between a long run and its resume.
    /// </summary>
    public async Task<KeptResults> OpenResultsAsync()
    {
        const string Extension = ".kept";
        var own = Path.Combine(ResultsFolder, options.Kind + Extension);
        var folder = Directory.CreateDirectory(ResultsFolder);
        foreach (var inner in folder.GetDirectories()) inner.Delete(recursive: true);
        foreach (var file in folder.GetFiles())
            if (!options.Resume && (file.Extension != Extension || file.FullName == own)) file.Delete();
        Directory.CreateDirectory(TakenFolder);
        return new KeptResults(own, await ReadSourceVersionAsync());
    }

    /// <summary>The reason to give where a program ended badly and no test says why.</summary>
    public static string Ended(string title, CommandOutcome outcome) =>
        $"ended with exit code {outcome.ExitCode}; see TestResults/{title}.log";

    /// <param name="title">The name of its log file.</param>
    /// <param name="lab">Its lab, or null.</param>
    /// <param name="argv">The program and its arguments.</param>
    /// <param name="isShared">Whether it passes by the classes that another lab has taken.</param>
    public async Task<CommandOutcome> RunAsync(string title, TwoSiteLab? lab, IReadOnlyList<string> argv, bool isShared)
    {
        // Linux shares the processors among sessions, and each service of a host has one. In a common session the
        // tests of all labs would get one share, and see everything late. So each has its own.
        var command = (lab?.AsOperator(["setsid", .. argv]) ?? new ExternalCommand(argv)) with
        {
            Limit = Limit,
            WorkingDirectory = Repository.Root,
            Variables = new Dictionary<string, string>
            {
                ["ZABBIXDR_TEST_SIZE"] = $"{options.Size}",
                ["ZABBIXDR_ETCD_CERTIFICATE"] = options.ByCertificate ? "1" : "",
                ["ZABBIXDR_LAB"] = lab?.Plan.Name ?? "",
                ["ZABBIXDR_LAB_TOPOLOGY"] = lab?.TopologyFile ?? "",
                ["ZABBIXDR_LAB_TAKEN"] = isShared ? TakenFolder : "",
            },
        };
        var outcome = await command.RunAsync(cancellation);
        await File.WriteAllTextAsync(
            Path.Combine(ResultsFolder, title + ".log"), outcome.Output + outcome.Error, cancellation);
        return outcome;
    }

    // Null outside a clone: the tests run, but nothing can be resumed.
    private async Task<string?> ReadSourceVersionAsync()
    {
        if (Prerequisites.FindOnPath("git") is null) return null;
        var commit = await GitAsync("rev-parse", "HEAD");
        var files = await GitAsync("ls-files", "-z", "--cached", "--others", "--exclude-standard");
        return commit.Succeeded && files.Succeeded
            ? SourceVersion.Of(commit.Output.Trim(), Repository.Root, files.Output.Split('\0'))
            : null;

        Task<CommandOutcome> GitAsync(params string[] arguments) =>
            new ExternalCommand(["git", "-C", Repository.Root, .. arguments]).RunAsync(cancellation);
    }
}
