using ZabbixDR.Engine.Configuration.Archive;
using ZabbixDR.Engine.Configuration.Layout;
using ZabbixDR.Engine.Configuration.Packages;
using ZabbixDR.Engine.Configuration.Paths;
using ZabbixDR.Engine.Nodes.Units;
using ZabbixDR.Engine.Recovery.Acceptance;
using ZabbixDR.Engine.Recovery.Steps.Configuration;

namespace ZabbixDR.Engine.Recovery.Steps.Hosts;

/// <summary>Compares what is installed on a new host with what the restored configuration will need.</summary>
internal static partial class HostSoftware
{
    private const string Service = "service";

    private static readonly string s_script = NodeScript.Read("missing-programs.sh");

    /// <summary>Adds to a host what it lacks, and which units of the old host it can start.</summary>
    /// <param name="archived">The old host; null if it is not known.</param>
    /// <param name="libraries">The libraries that the primary uses; null for those in the archive.</param>
    /// <exception cref="DrException">Those of <see cref="INode"/> and <see cref="ArchiveReader"/>.</exception>
    public static async Task<NewHost> CompareAsync(
        DeploymentSession deployment,
        NewHost host,
        ArchivedNode? archived,
        IReadOnlyList<string>? libraries,
        CancellationToken cancellation)
    {
        var old = archived?.Files;
        var units = OldUnits.Of(old, host.Units, deployment.Topology);
        var vital = host.Units.Concat(units.Services.Intersect([AuxiliaryService.PoolerUnit(deployment.Topology)]));
        var files = new RestoredFiles(deployment.Configuration, archived, host.Node);
        units = await WithoutJobsAsync(units, old, files, cancellation).ConfigureAwait(false);
        var repositories = (deployment.Topology.PgBackRest?.Repositories ?? []).Where(one => one.Type.IsFileSystem())
            .Select(one => one.Path);
        var layout = await LayoutToRestore.ReadAsync(host.Node, old, repositories, cancellation).ConfigureAwait(false);
        List<HostNeed> needs =
        [
            .. await ProgramsOfAsync(host.Node, vital, files, cancellation).ConfigureAwait(false),
            .. await OfServerAsync(deployment, host, old, files, cancellation).ConfigureAwait(false),
            .. (host.Node.Definition.Roles.Contains(NodeRole.Postgres) ? libraries ?? [] : [])
                .Select(name => new HostNeed(HostNeed.Library, name, IsRequired: true)),
            .. units.Services.Where(unit => !OldUnits.IsWritten(old, unit))
                .Select(unit => new HostNeed(Service, unit, false)),
            .. HostNeed.Of(old).Where(need => need.Kind != HostNeed.Library
                    || (libraries is null && host.Node.Definition.Roles.Contains(NodeRole.Postgres)))
                .SelectMany(need => WithMountUnits(need, units.Own, files)),
            .. await AccountsOfJobsAsync(files, cancellation).ConfigureAwait(false),
        ];
        var search = FindMissingAsync(host, needs, layout.Links, files, cancellation);
        var facts = NodeFacts.ReadAsync(host.Node, cancellation);
        await Task.WhenAll(search, facts).ConfigureAwait(false);
        var (missing, now) = (await search.ConfigureAwait(false), await facts.ConfigureAwait(false));
        var required = missing.FindAll(need => need.IsRequired && !layout.WorksWithout(need));
        List<string> others = [.. layout.Blocked, .. host.Missing];
        var optional = missing.Except(required).Select(need => $"{need}").ToList();
        var ofServer = host.Node.Definition.Roles.Contains(NodeRole.Postgres) ? old?.Facts?.Packages : null;
        var packages = PackageList.Of(old);
        var lacking = packages.MissingOn(now);
        List<string> absent = [.. missing.Where(one => one.Kind == Service).Select(one => one.Name)];
        List<string> unowned =
            [.. from entry in old?.Entries ?? [] where missing.Exists(one => one.Owns(entry)) select entry.Path];
        return host with
        {
            Packages = lacking,
            Notices = PackageNotice.For(lacking, archived, unowned, absent),
            Missing = [.. required.Select(need => $"the {need}"), .. others],
            LacksOnlyAccounts =
                others.Count == 0 && required.TrueForAll(need => need.Kind is HostNeed.User or HostNeed.Group),
            Optional = optional,
            Layout = layout,
            Move = archived?.Move ?? host.Move,
            OwnUnits = units.Own,
            Services = [.. units.Services.Except(absent)],
            ArchivedFiles =
                [.. (old?.Entries ?? []).Where(one => one.Type == ManifestEntryType.File).Select(one => one.Path)],
            Enabled = now.EnabledUnits,
            Unowned = unowned,
            Zabbix = host.Node.Definition.Roles.Contains(NodeRole.ZabbixServer)
                ? SchemaMismatch.OfPackages(host.Node.Name, old?.Facts?.Packages ?? [], now.Packages)
                : null,
            Differences =
            [
                .. optional,
                .. packages.DifferencesOn(now, generatesLocales: files.Paths.Contains("/etc/locale.gen")),
                .. CollationLibraries.Lost(ofServer ?? [], now.Packages),
                .. units.Others.Except(now.EnabledUnits).Select(unit => $"{unit} enabled"),
            ],
        };
    }

    /// <summary>Those of the wanted things that a node lacks. Each is a kind and a name: "library amcheck".</summary>
    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public static async Task<IReadOnlyList<string>> MissingAsync(
        INode node, string? postgresPrograms, IEnumerable<string> wanted, CancellationToken cancellation)
    {
        var missing = new List<string>();
        foreach (var batch in PathBatches.Of(wanted))
        {
            var look = new ObservingCommand("sh", ["-c", s_script, "zabbixdr", postgresPrograms ?? "", .. batch])
            {
                User = "root",
                Title = "a script that looks for missing packages",
            };
            missing.AddRange((await node.RunAsync(look, cancellation).ConfigureAwait(false)).Lines);
        }

        return missing;
    }

    // To start a unit of Type=oneshot is to run a job, which may expire or mirror backups.
    private static async Task<OldUnits> WithoutJobsAsync(
        OldUnits units, ManifestNode? old, RestoredFiles files, CancellationToken cancellation)
    {
        var jobs = new List<string>();
        foreach (var unit in units.Services.Where(unit => OldUnits.IsWritten(old, unit)))
        {
            var file = $"/etc/systemd/system/{AuxiliaryService.FileOf(unit)}";
            var text = await files.ReadAsync(file, cancellation).ConfigureAwait(false) ?? "";
            var isJob = OneShot().IsMatch(text) || OldUnits.IsWritten(old, UnixPath.WithExtension(unit, ".timer"));
            jobs.AddRange(isJob ? [unit] : []);
        }

        return units with { Services = [.. units.Services.Except(jobs)], Others = [.. units.Others, .. jobs] };
    }

    // The account of a cron job or a unit may own no file. Without that account, the job never runs.
    private static async Task<List<HostNeed>> AccountsOfJobsAsync(RestoredFiles files, CancellationToken cancellation)
    {
        var needs = new List<HostNeed>();
        foreach (var path in files.Paths.Where(path => JobFile().IsMatch(path)))
        {
            var text = await files.ReadAsync(path, cancellation).ConfigureAwait(false) ?? "";
            needs.AddRange(
                from match in JobAccount().Matches(text)
                where !text.Contains("DynamicUser=", StringComparison.Ordinal)
                let kind = match.Groups["group"].Success ? HostNeed.Group : HostNeed.User
                select new HostNeed(kind, match.Groups["name"].Value, IsRequired: false, $"of {path}"));
        }

        return needs;
    }

    // The links are not there yet, so each path is looked for behind them.
    private static async Task<List<HostNeed>> FindMissingAsync(
        NewHost host, List<HostNeed> needs, PathTree links, RestoredFiles files, CancellationToken cancellation)
    {
        var restored = files.Paths.ToHashSet(StringComparer.Ordinal);
        var wanted = HostNeed.Merge(needs.Select(need => need with { Name = links.Resolve(need.Name) }))
            .Where(need => !restored.Contains(need.Name)).ToList();
        var programs = links.Resolve(host.Paths.PostgresBinDirectory ?? "");
        var missing = await MissingAsync(host.Node, programs, wanted.Select(Question), cancellation)
            .ConfigureAwait(false);
        return
        [
            .. wanted.Where(need => missing.Contains(Question(need)))
                .DistinctBy(need => need.Kind == HostNeed.File ? $"{HostNeed.Program} {need.Name}" : Question(need)),
        ];

        static string Question(HostNeed need) => $"{need.Kind} {need.Name}";
    }

    // The run starts a mount unit after the files are restored. That would hide those below it, so it must come first.
    private static IEnumerable<HostNeed> WithMountUnits(HostNeed need, IReadOnlyList<string> units, RestoredFiles files)
    {
        var mounted = units.Where(unit => UnixPath.Extension(unit) is ".mount" or ".automount")
            .Select(unit => $"/{UnixPath.Stem(unit)}".Replace('-', '/').Replace(@"\x", "%", StringComparison.Ordinal))
            .Select(Uri.UnescapeDataString);
        if (need.Kind != HostNeed.Mount || !mounted.Contains(need.Name))
        {
            return [need];
        }

        var isLocal = !new MountPoint(need.Name, need.Detail ?? "").IsRemote;
        return isLocal && files.Paths.Any(path => UnixPath.IsIn(path, need.Name))
            ? [need with { IsRequired = true }]
            : [];
    }

    private static async Task<List<HostNeed>> ProgramsOfAsync(
        INode node, IEnumerable<string> units, RestoredFiles files, CancellationToken cancellation)
    {
        var needed = new List<HostNeed>();
        foreach (var unit in units)
        {
            var definition = await UnitDefinition.ReadAsync(
                node, unit, files.Paths, path => files.ReadAsync(path, cancellation), cancellation)
                .ConfigureAwait(false);
            needed.Add(definition.Command is [var program, ..]
                ? new(HostNeed.Program, program, IsRequired: true)
                : new(Service, unit, IsRequired: true));
        }

        return needed;
    }

    private static async Task<IEnumerable<HostNeed>> OfServerAsync(
        DeploymentSession deployment, NewHost host, ManifestNode? old, RestoredFiles files,
        CancellationToken cancellation)
    {
        if (!host.Node.Definition.Roles.Contains(NodeRole.Postgres))
        {
            return [];
        }

        // The comparison of the settings reports a file that cannot be read.
        var source = deployment.SettingsOf(host.Node, cancellation, files);
        var (patroni, _) = await DrException.TryAsync(source.PatroniAsync).ConfigureAwait(false);
        string?[] programs = [host.Paths.PostgresBinDirectory, Folder("bin_dir")];

        // An archive that followed no references has Patroni's file, and not the folder that it names.
        var lacksSettings = old is { References: null } && Folder("config_dir") is { } settings
            && settings != host.Paths.PostgresDataDirectory && !files.Paths.Contains($"{settings}/postgresql.conf");
        return programs.OfType<string>().Select(folder => $"{folder}/postgres").Append("pgbackrest")
            .Select(program => new HostNeed(HostNeed.Program, program, IsRequired: true))
            .Concat(lacksSettings ? [new("config_dir", Folder("config_dir")!, IsRequired: true)] : []);

        string? Folder(string key) => patroni?.Text("postgresql", key) is ['/', ..] path ? path.TrimEnd('/') : null;
    }

    [GeneratedRegex(@"/etc/(crontab|cron\.d/[\w-]+|.+\.service(\.d/.+\.conf)?)$")]
    private static partial Regex JobFile();

    [GeneratedRegex(
        @"^[ \t]*(User=|(?<group>Group=)|(@\w+|[\d*]\S*([ \t]+\S+){4})[ \t]+)(?<name>[A-Za-z_][\w.-]*)(?!\S)",
        RegexOptions.Multiline)]
    private static partial Regex JobAccount();

    [GeneratedRegex(@"^\s*Type\s*=\s*oneshot", RegexOptions.Multiline)]
    private static partial Regex OneShot();
}
