using System.Text;
using System.Text.Json;
using ZabbixDR.Engine.Files;

namespace ZabbixDR.Engine.Tests.Recovery.Simulation;

/// <summary>The journals of the management machine; whoever resumes elsewhere does not have them.</summary>
internal sealed class SimulatedJournals(Lifetime life) : ILineFiles
{
    private readonly Dictionary<string, StringBuilder> _journals = new(StringComparer.Ordinal);
    private readonly Dictionary<(string Journal, string? Step), string> _open = [];

    public void Append(string name, string line)
    {
        lock (life.Gate)
        {
            life.Point();
            if (!_journals.TryGetValue(name, out var text))
            {
                _journals[name] = text = new StringBuilder();
            }

            text.Append(line).Append('\n');
            Track(name, line);
            life.Point();
        }
    }

    public IReadOnlyList<(string Name, string Text)> Read() =>
        [.. _journals.Select(journal => (journal.Key, journal.Value.ToString()))];

    public IReadOnlyList<string> Names() => [.. _journals.Keys];

    public Stream Open(string name) => new MemoryStream(Encoding.UTF8.GetBytes(_journals[name].ToString()));

    public string PathOf(string name) => name;

    public bool Has(string name) => _journals.ContainsKey(name);

    /// <summary>
    /// The intents of the steps that have not ended since the lock was last taken, on whichever machine they were
    /// written: a command of an operator who is gone may come late.
    /// </summary>
    public IEnumerable<string> OpenIntents(string name) =>
        _open.Where(step => step.Key.Journal == name).Select(step => step.Value);

    /// <summary>Another machine takes over: its user has no journals.</summary>
    public void Lose() => _journals.Clear();

    private void Track(string name, string line)
    {
        using var json = JsonDocument.Parse(line);
        var step = json.RootElement.TryGetProperty("step", out var id) ? id.GetString() : null;
        if (json.RootElement.GetProperty("event").ValueEquals("Begun"))
        {
            _open[(name, step)] = line;
            return;
        }

        foreach (var key in _open.Keys.Where(key => key.Journal == name && (step ?? key.Step) == key.Step).ToList())
        {
            _open.Remove(key);
        }
    }
}
