using ZabbixDR.Lab;

namespace ZabbixDR.Benchmarks;

/// <summary>How long a contributor waits for an answer. It needs no lab.</summary>
internal static class ContributorBenchmark
{
    private const double EditGoal = 0.4;
    private const string Title = "string Title => \"";
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(20);

    /// <summary>Changes the title of one check before each build. The files get their text back afterwards.</summary>
    public static async Task<bool> EditAsync(int rounds, string? other)
    {
        Console.WriteLine($"edit: one check, its build and its test class, {rounds} pairs");
        if (other is null)
        {
            Console.WriteLine("left out: it needs --checkout");
            return true;
        }

        var texts = new[] { other, Repository.Root }.SelectMany(
            root => Directory.GetFiles($"{root}/src", "RestoreProven.cs", SearchOption.AllDirectories))
            .ToDictionary(file => file, File.ReadAllText);
        try
        {
            var duel = new Duel(Test("other", other), Test("this", Repository.Root))
            {
                Prepare = () => WriteAsync($"{Guid.NewGuid():N} "),
            };
            return await CompareAsync(duel, rounds);
        }
        finally
        {
            await WriteAsync("");
        }

        Task WriteAsync(string added) => Task.WhenAll(texts.Select(file =>
            File.WriteAllTextAsync(file.Key, file.Value.Replace(Title, Title + added, StringComparison.Ordinal))));

        static Candidate Test(string name, string root) => new(
            $"{name} checkout",
            ["dotnet", "test", $"{root}/tests/ZabbixDR.Engine.Tests", "--no-restore", "--filter", "RestoreProvenTests"])
        {
            Limit = s_limit,
        };
    }

    private static async Task<bool> CompareAsync(Duel duel, int rounds)
    {
        var pairs = await duel.FightAsync(rounds);
        Duel.Row($"{duel.Base.Name}, s", pairs.Select(pair => pair.Base.Elapsed.TotalSeconds));
        Duel.Row($"{duel.Ours.Name}, s", pairs.Select(pair => pair.Ours.Elapsed.TotalSeconds));
        var ratio = Duel.Row("ratio", pairs.Select(pair => pair.Ours.Elapsed / pair.Base.Elapsed));
        return Duel.Judge($"at most {EditGoal:0.0} (median of the pairs)", ratio <= EditGoal);
    }
}
