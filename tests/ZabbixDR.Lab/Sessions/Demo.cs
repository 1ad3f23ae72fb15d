using System.Globalization;

namespace ZabbixDR.Lab;

/// <summary>
/// The module at work on the lab, from nothing: build, stage, bring up, and run scripts that a reader can copy.
/// </summary>
internal static class Demo
{
    public const string DefaultScript = "docs/examples/first-backup.ps1";

    public const string PrepareScript = "docs/examples/prepare.ps1";

    public const string RestoreScript = "docs/examples/restore-table.ps1";

    /// <summary>The table that <see cref="RestoreScript"/> brings back. No Zabbix server reads or writes it.</summary>
    public const string Table = "widget_field";

    /// <summary>Runs the examples, or a script of the user's in their place.</summary>
    public static async Task<int> RunAsync(LabPlan plan, string? script, CancellationToken cancellation)
    {
        if (script is not null && !File.Exists(script)) throw new LabException($"no script {script}");
        MachineCheck.Here.RequireDiskSpace(plan);
        Console.WriteLine($"Building the module, and starting a lab of {plan.Hosts.Count} hosts in {LabHome.Root}.");
        if (!Directory.Exists(LabHome.Saved(plan)))
            Console.WriteLine("The first start downloads and installs the hosts' packages, which takes some minutes.");
        var phases = Phases.OnConsole();
        var staging = phases.RunAsync(
            "module built and staged into out/ZabbixDR", () => Repository.StageModuleAsync(cancellation));
        using var broken = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var upping = Lifecycle.UpAsync(plan, phases, broken.Token);

        // Nobody shall wait minutes for a lab to learn that the module does not build.
        await ((Task)staging).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!staging.IsCompletedSuccessfully) await broken.CancelAsync();
        await Task.WhenAll(staging, upping);
        var lab = await upping;

        Console.WriteLine($"""

            The lab stays up. After dotnet run --project tests/ZabbixDR.Lab -- --name {plan.Name} you can write:
              shell             a prompt with the module, connected to this lab
              status            the hosts and what each says of itself
              kill pg-siteA     cut the leader's power, and see what the module says
              cut A B           cut the line between the sites
              reset             back to the saved state
              down              leave nothing behind

            """);
        string[] arguments = script is null ? ["--examples"] : ["--script", Path.GetFullPath(script)];
        var exitCode = await InsideAsync(lab, arguments, cancellation);
        var ending = exitCode == 0 ? "Done" : "Ended by an error";
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"\n{ending} after {phases.Total.TotalSeconds:0} s. The lab stays up: see the commands shell and down."));
        return exitCode;
    }

    /// <summary>An interactive session: PowerShell itself where the machine has it, else our own small one.</summary>
    public static async Task<int> ShellAsync(TwoSiteLab lab, CancellationToken cancellation)
    {
        if (!File.Exists(Repository.StagedModule))
            await Phases.OnConsole()
                .RunAsync("module built and staged into out/ZabbixDR", () => Repository.StageModuleAsync(cancellation));
        if (Prerequisites.FindOnPath("pwsh") is not { } pwsh) return await InsideAsync(lab, [], cancellation);
        var start = $"Import-Module '{Repository.StagedModule}'; Connect-DrDeployment '{lab.TopologyFile}'";
        return await lab.AsOperator(pwsh, "-NoLogo", "-NoExit", "-Command", start).RunAttachedAsync(cancellation);
    }

    /// <summary>This program again, inside the lab's network and in the operator's folder.</summary>
    private static Task<int> InsideAsync(
        TwoSiteLab lab, IReadOnlyList<string> arguments, CancellationToken cancellation) =>
        (lab.AsOperator([.. ThisProgram.Argv, "session", "--name", lab.Plan.Name, .. arguments]) with
        {
            WorkingDirectory = lab.OperatorFolder,
        })
        .RunAttachedAsync(cancellation);

    /// <summary>What the demo runs there: make the deployment ready, drop a table, and bring it back.</summary>
    public static async Task<int> RunExamplesAsync(TwoSiteLab lab, CancellationToken cancellation)
    {
        DemoTopology.Write(lab);
        Console.WriteLine("# This machine is the management host. The lab's topology file gives it no jobs.");
        using var session = new HostedSession(Repository.StagedModule);
        session.Run($"$null = Connect-DrDeployment '{lab.TopologyFile}' -WarningAction SilentlyContinue");
        if (!Show(PrepareScript) || !Show(DefaultScript)) return 1;

        const string Count = $"SELECT count(*) FROM {Table}";
        var primary = await lab.LeaderAsync(cancellation);
        var rows = await lab.QueryAsync(primary, "zabbix", $"{Count}; DROP TABLE {Table}", cancellation);
        Console.WriteLine($"\n# A mistake on {primary}: DROP TABLE {Table}. All dashboards have lost their settings.");
        if (!Show(RestoreScript)) return 1;

        var restored = await lab.QueryAsync(primary, "zabbix", Count, cancellation);
        Console.WriteLine($"# psql counts {restored} rows in {Table}. Before the mistake, it counted {rows}.");
        return restored == rows ? 0 : 1;

        bool Show(string script) => session.RunShown(Repository.In(script));
    }

    /// <summary>What else runs there: a script, or a prompt that is connected already.</summary>
    public static int RunSession(TwoSiteLab lab, string? script)
    {
        using var session = new HostedSession(Repository.StagedModule);
        if (script is not null) return session.RunShown(script) ? 0 : 1;
        session.Run($"Connect-DrDeployment '{lab.TopologyFile}'");
        return session.Interact();
    }
}
