using System.CommandLine;
using System.IO.Enumeration;

namespace ZabbixDR.Lab;

/// <summary>The command matrix.</summary>
internal static class MatrixCommand
{
    /// <summary>Draws the sample that CI runs. Its cells need no failover, so they are short.</summary>
    public const int DefaultSeed = 6;

    private static readonly Option<string[]> s_cell = new("--cell")
    {
        Description = "Only the cells with this name, SERVICE/FAULT, which may have *. It can be repeated.",
        DefaultValueFactory = _ => ["*"],
    };

    private static readonly Option<int?> s_sample = new("--sample") { Description = "Only so many cells." };

    private static readonly Option<int> s_seed = new("--seed")
    {
        Description = "Draws the sample.",
        DefaultValueFactory = _ => DefaultSeed,
    };

    private static readonly Option<string?> s_module = new("--module")
    {
        Description = "The folder or the manifest of another build of the module.",
    };

    private static readonly Option<string?> s_report = new("--report")
    {
        Description = "Appends each wrong result to this file, with all that came and the logs of the services.",
    };

    private static readonly Option<string[]> s_with = new("--with")
    {
        Description = "Another running lab of the same generation, which takes some of the cells. It can be repeated.",
    };

    public static Command Create(Option<string> name)
    {
        var command = new Command(
            "matrix", "Causes each fault of each service on a running lab, and checks that the module names it.")
        {
            s_cell, s_sample, s_seed, s_module, s_report, s_with,
        };
        command.SetAction(
            (parsed, cancellation) => RunAsync(TwoSiteLab.Open(parsed.GetValue(name)!), parsed, cancellation));
        return command;
    }

    private static async Task<int> RunAsync(TwoSiteLab lab, ParseResult parsed, CancellationToken cancellation)
    {
        var cells = Select(parsed, lab.Plan.Generation);
        var others = (parsed.GetValue(s_with) ?? []).Except([lab.Plan.Name]).Select(TwoSiteLab.Open).ToList();
        if (others.Find(other => other.Plan.Generation.Name != lab.Plan.Generation.Name) is { } different)
            throw new LabException($"{different.Plan.Name} has another generation than {lab.Plan.Name}");
        ShortLivedRuntime.SetForChildren();
        var phases = Phases.OnConsole();
        if (Prerequisites.FindOnPath("pwsh") is null) throw new LabException("matrix needs pwsh on PATH");
        await Prerequisites.EnsureOlderProgramsAsync(phases, cancellation);
        var module = parsed.GetValue(s_module);
        if (module is null) await phases.RunAsync("module staged", () => Repository.StageModuleAsync(cancellation));
        module = Path.GetFullPath(module ?? Repository.StagedModule);
        if (!Path.Exists(module)) throw new LabException($"there is no module at {module}");
        var results = await MatrixRun.RunAsync([lab, .. others], cells, module, Print, cancellation);
        Console.WriteLine($"\n{Counts(results)}");
        return results.Any(result => result.IsFailure) ? 1 : 0;

        void Print(HalfResult result)
        {
            Console.WriteLine($"{(int)phases.Total.TotalSeconds,5} s {result}");
            if (result.IsFailure && parsed.GetValue(s_report) is { } file)
                File.AppendAllText(file, $"## {result}\n\n```\n{result.Details}\n```\n\n");
        }
    }

    private static FaultCell[] Select(ParseResult parsed, Generation generation)
    {
        FaultCell[] cells = [.. parsed.GetValue(s_cell)!.SelectMany(Matching).Distinct()];
        return parsed.GetValue(s_sample) switch
        {
            null => cells,
            < 1 => throw new LabException("--sample takes at least one cell"),
            var count => FaultTable.Sample(cells, generation, count.Value, parsed.GetValue(s_seed)),
        };

        static List<FaultCell> Matching(string pattern) =>
            FaultTable.Cells.Where(cell => FileSystemName.MatchesSimpleExpression(pattern, $"{cell}")).ToList()
                is [_, ..] found
                ? found
                : throw new LabException($"no cell is '{pattern}'; there are:\n{string.Join('\n', FaultTable.Cells)}");
    }

    private static string Counts(IReadOnlyList<HalfResult> results)
    {
        var tried = results.Where(result => result.Verdict != Verdict.Impossible).ToList();
        var cells = tried.GroupBy(result => result.Cell).ToList();
        return $"{Of("latent")}; {Of("active")}; cells: {cells.Count(cell => !cell.Any(half => half.IsFailure))} "
            + $"of {cells.Count} right; the lab failed in {tried.Count(half => half.Verdict == Verdict.Broken)}";

        string Of(string half) => $"{half}: {tried.Count(one => one.Half == half && !one.IsFailure)} "
            + $"of {tried.Count(one => one.Half == half)} right";
    }
}
