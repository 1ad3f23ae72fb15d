using System.Text.Json;

namespace ZabbixDR.Lab;

/// <summary>The result of each suite and extended class that has ended, in a file that test --resume reads.</summary>
internal sealed class KeptResults
{
    private static readonly JsonSerializerOptions s_json = new() { IgnoreReadOnlyProperties = true };

    private readonly string _file;
    private readonly string? _source;
    private readonly SuiteResult[] _earlier = [];
    private readonly List<SuiteResult> _all;

    /// <param name="file">It need not exist.</param>
    /// <param name="source">The <see cref="SourceVersion"/> under test; null if it is unknown.</param>
    public KeptResults(string file, string? source)
    {
        (_file, _source) = (file, source);
        if (File.Exists(file))
        {
            if (File.ReadAllLines(file) is [var tested, var results] && tested == source)
                _earlier = JsonSerializer.Deserialize<SuiteResult[]>(results, s_json)!;
            else
                HasDiscarded = true;
        }

        _all = [.. _earlier];
    }

    /// <summary>Whether the file had results of other code, which do not count.</summary>
    public bool HasDiscarded { get; }

    /// <summary>Saves a result. The file stays whole if the process is killed meanwhile.</summary>
    public void Add(SuiteResult part)
    {
        lock (_all)
        {
            _all.Add(part);
            File.WriteAllLines(_file + ".new", [_source ?? "", JsonSerializer.Serialize(_all, s_json)]);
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
