using System.Text.Json;

namespace ZabbixDR.Lab;

/// <summary>The result of each suite and extended class that has ended, in a file that test --resume reads.</summary>
internal sealed class KeptResults
{
    private static readonly JsonSerializerOptions s_json = new() { IgnoreReadOnlyProperties = true };

    private readonly string _file;
    private readonly SuiteResult[] _earlier;
    private readonly List<SuiteResult> _all;

    /// <param name="file">It need not exist.</param>
    public KeptResults(string file)
    {
        _file = file;
        _earlier = File.Exists(file) ? JsonSerializer.Deserialize<SuiteResult[]>(File.ReadAllText(file), s_json)! : [];
        _all = [.. _earlier];
    }

    /// <summary>Saves a result. The file stays whole if the process is killed meanwhile.</summary>
    public void Add(SuiteResult part)
    {
        lock (_all)
        {
            _all.Add(part);
            File.WriteAllText(_file + ".new", JsonSerializer.Serialize(_all, s_json));
            File.Move(_file + ".new", _file, overwrite: true);
        }
    }

    /// <summary>What earlier runs have of a suite that runs in one piece; null if it must run.</summary>
    public SuiteResult? Find(string suite) =>
        _earlier.LastOrDefault(part => part.Name == suite) is { Failed: 0, Passed: > 0 } last
            ? Kept(suite, last.Tests)
            : null;

    /// <summary>
    /// What earlier runs have of some methods; null if they must run. No theory counts of a process that crashed:
    /// it may lack some of its cases.
    /// </summary>
    public SuiteResult? Find(string suite, IEnumerable<TestMethod> methods)
    {
        var last = new Dictionary<string, (SuiteResult Part, IEnumerable<TestResult> Tests)>();
        foreach (var part in _earlier.Where(part => part.Name == suite))
            foreach (var cases in part.Tests.GroupBy(test => test.Method))
                last[cases.Key] = (part, cases);

        var tests = new List<TestResult>();
        foreach (var name in methods.Select(method => method.Name).Distinct())
        {
            if (!last.TryGetValue(name, out var found)) return null;
            if (found.Tests.Any(test => test.Outcome == TestOutcome.Failed)) return null;
            if (found.Part.IsBroken && found.Tests.Any(test => test.Name != name)) return null;
            tests.AddRange(found.Tests);
        }

        return Kept(suite, tests) is { Passed: > 0 } kept ? kept : null;
    }

    private static SuiteResult Kept(string suite, IReadOnlyList<TestResult> tests) => new(
        suite,
        [.. tests.Select(test => test with { IsKept = true })],
        TimeSpan.FromTicks(tests.Sum(test => test.Duration.Ticks)));
}
