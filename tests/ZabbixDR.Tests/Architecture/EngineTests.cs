using ZabbixDR.Tests.Hosting;

namespace ZabbixDR.Tests.Architecture;

public sealed class EngineTests
{
    [Fact]
    public void The_engine_knows_no_PowerShell()
    {
        Assert.DoesNotContain("System.Management.Automation", Staged.Engine.Assemblies);
        Assert.DoesNotContain("ZabbixDR", Staged.Engine.Assemblies);
    }

    [Fact]
    public void The_model_needs_nothing_but_the_framework() =>
        Assert.All(Staged.Model.Assemblies, name => Assert.True(Staged.IsFramework(name), name));

    [Fact]
    public void The_loader_needs_nothing_but_the_framework_and_PowerShell() =>
        Assert.All(
            Staged.Loader.Assemblies,
            name => Assert.True(Staged.IsFramework(name) || name == "System.Management.Automation", name));

    [Fact]
    public void The_cmdlets_know_the_engine_and_none_of_its_dependencies() =>
        Assert.All(
            Staged.Cmdlets.Assemblies,
            name => Assert.True(
                Staged.IsFramework(name)
                    || name is "System.Management.Automation" or "ZabbixDR.Model" or "ZabbixDR.Engine"
                        or "ZabbixDR.Engine.Assessment",
                name));

    [Fact]
    public void The_models_public_surface_is_made_of_the_framework_and_itself() =>
        Assert.All(
            Staged.Model.PublicTypes.SelectMany(CompiledCode.Surface),
            type => Assert.True(type.Namespace == "ZabbixDR" || Staged.IsFramework(type.Scope.Name), type.FullName));

    [Fact]
    public void In_the_engine_every_arrow_goes_down() =>
        Assert.Empty(Layers.Violations(Staged.Engine, "ZabbixDR.Engine"));

    [Fact]
    public void A_recovery_is_used_by_no_other_and_by_nothing_that_they_share() =>
        Assert.Empty(Layers.AmongRecoveries(Staged.Engine, "ZabbixDR.Engine"));

    [Fact]
    public void No_constant_of_a_recovery_is_used_by_another_or_by_what_they_share()
    {
        var folder = Path.Combine(ModuleSession.RepositoryRoot, "src", "ZabbixDR.Engine", "Recovery");
        var files = Directory.GetFiles(folder, "*.cs", SearchOption.AllDirectories);

        Assert.NotEmpty(files);
        Assert.All(files, file => Assert.Empty(Layers.AmongRecoveries(File.ReadAllLines(file), "ZabbixDR.Engine")));
    }

    [Fact]
    public void Every_folder_of_the_engine_has_its_floor() =>
        Assert.Empty(Layers.Homeless(Staged.Engine, "ZabbixDR.Engine"));

    [Fact]
    public void Only_the_base_cmdlet_makes_permits_to_change() =>
        Assert.Equal(
            ["ZabbixDR.Pipeline.AsyncCmdlet"],
            CallersOf("AfterConsent", Staged.Engine, Staged.Cmdlets));

    [Fact]
    public void No_cmdlet_leaves_the_pipeline_thread() => Assert.Empty(CallersOf("ConfigureAwait", Staged.Cmdlets));

    // The error of a run adds the advice where it holds. The two steps on files get another text in other plans.
    [Fact]
    public void Only_runs_and_recoveries_with_an_undo_advise_Undo_DrRun()
    {
        string[] allowed =
        [
            "Runs", "Runs.Plans", "Runs.Migrations", "Recovery.PointInTime", "Recovery.EtcdRestore.Steps",
            "Recovery.Steps.Configuration",
        ];

        var advising = Staged.Engine.Literals
            .Where(literal => literal.Text.Contains("Undo-DrRun", StringComparison.Ordinal))
            .Select(literal => literal.Namespace["ZabbixDR.Engine.".Length..]);

        Assert.Empty(advising.Except(allowed));
    }

    [Fact]
    public void One_type_reaches_the_private_members_of_the_SSH_library()
    {
        // The code that System.Text.Json generates looks up the members of our own records.
        var reflecting = Staged.Engine.References.Where(use => use.To.Name == "BindingFlags").Select(use => use.From)
            .Where(type => type.BaseType?.Name != "JsonSerializerContext");

        Assert.Equal(["SshNetInternals"], reflecting.Union(Staged.Engine.Accessors).Select(type => type.Name));
    }

    internal static IEnumerable<string> CallersOf(string method, params CompiledCode[] codes) =>
        codes.SelectMany(code => code.References)
            .Where(reference => reference.Member == method).Select(reference => reference.From.FullName).Distinct();
}
