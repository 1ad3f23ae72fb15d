using ZabbixDR.Engine.Recovery.Copy;
using ZabbixDR.Engine.Recovery.Copy.Space;
using ZabbixDR.Engine.Recovery.ZabbixUndo.Values;

namespace ZabbixDR.Engine.Recovery.ZabbixUndo;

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

    /// <summary>Whether Zabbix's writes to its configuration will wait for seconds, even for a preview.</summary>
    public bool HoldsUpZabbix { get; private set; }

    /// <summary>A result for each transaction, the newest first.</summary>
    public IEnumerable<T> Results => _parts.Select(part => _describe(part, _elapsed));

    /// <summary>Whether values were written that the value cache of a running server does not know.</summary>
    public bool HasAddedValues => _parts.Any(part => part.ValuesAdded > 0);

    /// <summary>Why an undo without configuration has written no value; null for any other.</summary>
    public string? WhyNothing => (_configuration, HasAddedValues, _parts.Sum(part => part.ValuesFound)) switch
    {
        (not null, _, _) or (_, true, _) => null,
        (_, _, 0) => "Nothing came back: the copy has no values that these transactions have affected. Pipe in "
            + "the deletions of the values instead: Find-PgRecoveryTarget -After 1d -Table history*, trends*",
        (_, _, var found) => $"Nothing came back: production already has the {found} values of the copy, except those "
            + "named in a warning.",
    };

    /// <summary>Tells what the undo would write. Values are not compared: that needs the large copy.</summary>
    public async Task<IReadOnlyList<ZabbixUndoPreview>> PreviewAsync(Operation operation, CancellationToken stop) =>
    [
        .. _configuration is null
            ? []
            : await _configuration.PreviewAsync(_plan, operation, stop).ConfigureAwait(false),
        .. _parts.Where(part => part.Values is not null)
            .Select(part => new ZabbixUndoPreview { Transaction = part.Mistake.Xid, Object = "missing values" }),
    ];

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
        return _values.IsNeeded
            && _parts.Any(part => part is { HasConfiguration: true, Result.IsWithoutConfiguration: false });
    }

    /// <summary>Adds the values that production lacks.</summary>
    /// <returns>The error if that failed after the configuration came back, or left rows out; else null.</returns>
    public async Task<DrException?> RestoreValuesAsync(Operation operation, CancellationToken cancellation)
    {
        var clock = ElapsedTimer.StartNew();
        try
        {
            await _values.RunAsync(operation, cancellation).ConfigureAwait(false);
            return _values.FindShortfall();
        }
        catch (DrException failure) when (_configuration is not null)
        {
            return HostErrors.ValuesNotRestored(failure);
        }
        catch (DrException failure)
            when (HasAddedValues && !DiskGuard.HasStopped(failure) && failure.Cause is not Postgres.ServerCrash)
        {
            throw failure.With("The values that were committed stay. Rerun the command to add the rest.");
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
        Func<QuestionPart[], UserQuestion> ask, UndoDowntime downtime, bool mayHaveValues, ElapsedTimer clock,
        CancellationToken cancellation)
    {
        HoldsUpZabbix = downtime.IsNoticeable;
        var copy = _configuration?.Copy ?? await _values.DescribeCopyAsync(cancellation).ConfigureAwait(false);
        _plan = await copy.PlanAsync(cancellation).ConfigureAwait(false);
        var values = _source.Options.SkipsValues
            ? "left out; -ValuesOnly restores them later"
            : $"afterwards, if any are missing: a copy of up to {ByteSize.ToText(_plan.Path.Set.DatabaseSize)}";
        var isSecond = _configuration is not null && (mayHaveValues || _values.IsNeeded);
        var writesValues = _values.IsNeeded || (isSecond && !_source.Options.SkipsValues);
        QuestionPart[] space = writesValues ? [DiskGuard.NotCheckedYet("the values")] : [];
        Question = ask([.. TemporaryCopy.Describe(_plan), new("Values", isSecond ? [values] : []), .. space]);
        if (_source.Options.IsPreview)
        {
            Question = new($"Preview: {Question.Text}", "Make the copy for it?")
            {
                Parts =
                [
                    .. TemporaryCopy.Describe(_plan),
                    new("Writes", "nothing to Zabbix's database"),
                    new("Downtime", HoldsUpZabbix ? [downtime.Text] : []),
                ],
            };
        }

        _elapsed = clock.Elapsed;
        return this;
    }
}
