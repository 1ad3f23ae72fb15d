using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Recovery.Copy;
using ZabbixDR.Engine.Recovery.Host.Values;

namespace ZabbixDR.Engine.Recovery.Host;

/// <summary>An undo that is ready for its question. The configuration comes back first, and then the values.</summary>
/// <typeparam name="T">The result for one transaction.</typeparam>
public sealed class ZabbixUndo<T>
{
    private readonly UndoSource _source;
    private readonly IReadOnlyList<UndoPart> _parts;
    private readonly Func<UndoPart, TimeSpan, T> _describe;
    private readonly UndoConfiguration? _configuration;
    private readonly RestoreValues _values;
    private CopyPlan _plan = null!;
    private TimeSpan _elapsed;

    /// <param name="source">The backups and production.</param>
    /// <param name="parts">The transactions, the newest first.</param>
    /// <param name="describe">Makes the result of one, with the duration of the whole command.</param>
    internal ZabbixUndo(UndoSource source, IReadOnlyList<UndoPart> parts, Func<UndoPart, TimeSpan, T> describe)
    {
        (_source, _parts, _describe) = (source, parts, describe);
        var configured = parts.Where(part => part.HasConfiguration).ToList();
        _configuration = configured.Count > 0 ? new UndoConfiguration(source, configured) : null;
        _values = new RestoreValues(source, parts);
    }

    /// <summary>The one question for all transactions.</summary>
    public UserQuestion Question { get; private set; } = null!;

    /// <summary>A result for each transaction, the newest first.</summary>
    public IEnumerable<T> Results => _parts.Select(part => _describe(part, _elapsed));

    /// <summary>Whether values were written that the value cache of a running server does not know.</summary>
    public bool HasAddedValues => _parts.Any(part => part.ValuesAdded > 0);

    /// <summary>Undoes all transactions in the configuration, or changes nothing.</summary>
    /// <returns>Whether it is back, and values are to follow.</returns>
    /// <exception cref="DrException">Those of <see cref="TemporaryCopy"/>, <see cref="UndoTransaction"/>.</exception>
    public async Task<bool> RestoreConfigurationAsync(Operation operation, CancellationToken cancellation)
    {
        if (_configuration is null)
        {
            return false;
        }

        var clock = ElapsedTimer.StartNew();
        await _configuration.RunAsync(_plan, operation, cancellation).ConfigureAwait(false);
        _elapsed += clock.Elapsed;
        return _values.IsNeeded;
    }

    /// <summary>Adds the values that production lacks.</summary>
    /// <returns>The error if that failed after the configuration came back; otherwise null.</returns>
    public async Task<DrException?> RestoreValuesAsync(Operation operation, CancellationToken cancellation)
    {
        var clock = ElapsedTimer.StartNew();
        try
        {
            await _values.RunAsync(operation, cancellation).ConfigureAwait(false);
            return null;
        }
        catch (DrException failure) when (_configuration is not null)
        {
            return HostErrors.ValuesNotRestored(failure);
        }
        finally
        {
            _elapsed += clock.Elapsed;
            foreach (var part in _parts)
            {
                part.Source ??= _plan;
            }
        }
    }

    /// <summary>Plans the first copy, and makes the question from its description. Changes nothing.</summary>
    internal async Task<ZabbixUndo<T>> PlanAsync(
        Func<QuestionPart[], UserQuestion> ask, bool mayHaveValues, ElapsedTimer clock, CancellationToken cancellation)
    {
        var copy = _configuration?.Copy ?? await _values.DescribeCopyAsync(cancellation).ConfigureAwait(false);
        _plan = await copy.PlanAsync(cancellation).ConfigureAwait(false);
        var values = _source.Options.SkipsValues
            ? "left out; -ValuesOnly brings them later"
            : $"afterwards, if any are missing: a copy of up to {ByteSize.ToText(_plan.Path.Set.DatabaseSize)}";
        var isSecond = _configuration is not null && (mayHaveValues || _values.IsNeeded);
        Question = ask([.. TemporaryCopy.Describe(_plan), new("Values", isSecond ? [values] : [])]);
        _elapsed = clock.Elapsed;
        return this;
    }
}
