using System.Diagnostics.CodeAnalysis;
using System.Management.Automation.Host;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Runs;
using ZabbixDR.Pipeline.Output;

namespace ZabbixDR.Pipeline;

/// <summary>
/// The base of all cmdlets: it runs an asynchronous body on the pipeline thread. Ctrl+C and a downstream
/// <c>Select-Object -First</c> cancel the body. In both cases the cmdlet waits for its end, so that the commands that
/// it started on nodes are stopped.
/// </summary>
public abstract partial class AsyncCmdlet : PSCmdlet, IDynamicParameters, IDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly Queue<string> _tasks = [];
    private readonly Queue<DrException> _lastFailures = new();
    private readonly List<ChangePermit> _permits = [];
    private PipelineProgress? _progress;
    private int _inputs;
    private object?[] _first = [];

    /// <summary>Runs for each bound pipeline object, or once without a pipeline.</summary>
    protected virtual Task ProcessAsync(CancellationToken cancellation) => Task.CompletedTask;

    /// <summary>
    /// Runs after the last pipeline object. Does not run if no object of the pipeline could be bound.
    /// </summary>
    protected virtual Task EndAsync(CancellationToken cancellation) => Task.CompletedTask;

    /// <summary>True if the command works on the whole cluster. It then accepts at most one pipeline object.</summary>
    protected virtual bool TakesOneInput => false;

    /// <summary>The last object from the pipeline, with the properties that no parameter takes.</summary>
    internal PSObject? Piped { get; set; }

    /// <summary>The advice if <see cref="TakesOneInput"/> refuses a pipeline.</summary>
    protected virtual string SeveralInputsRemedy => "Select the one that you mean, for example with Where-Object.";

    /// <summary>The message for an empty pipeline, where silence could pass for success; null for none.</summary>
    protected virtual string? EmptyPipelineNotice => null;

    /// <summary>Runs at the very end, also after a failure and after Ctrl+C.</summary>
    protected virtual Task CleanAsync() => Task.CompletedTask;

    /// <summary>
    /// Returns the warnings that workers left for the user. They are shown after each of the methods above.
    /// </summary>
    protected virtual IEnumerable<string> Notices() => [];

    /// <inheritdoc/>
    public object? GetDynamicParameters() => MyInvocation.ExpectingInput ? PipelineGuardAttribute.For(this) : null;

    /// <inheritdoc/>
    protected sealed override void ProcessRecord()
    {
        _inputs++;
        if (TakesOneInput)
        {
            _first = BoundValues();
        }
        else
        {
            Run(ProcessAsync);
        }
    }

    /// <summary>
    /// PowerShell also calls this if the pipeline was empty or no object could be bound. The user has then selected
    /// nothing, and this must not mean everything.
    /// </summary>
    protected sealed override void EndProcessing()
    {
        if (_inputs > 0)
        {
            RunEnd();
        }
        else if (EmptyPipelineNotice is { } notice)
        {
            Say(notice);
        }

        // Fail also if there was no question: otherwise a schedule would work for a week and then fail.
        if (_cannotAsk)
        {
            ThrowTerminatingError(RecordOf(NobodyToAnswer(NoScreen, null)));
        }
    }

    private void RunEnd()
    {
        if (TakesOneInput)
        {
            // If a later object could not be bound, PowerShell has reset the parameters to their defaults.
            Run(_inputs == 1 && _first.SequenceEqual(BoundValues()) ? ProcessAsync : _ => throw SeveralInputs());
        }

        Run(EndAsync);
    }

    /// <inheritdoc/>
    protected sealed override void StopProcessing() => _stop.Cancel();

    /// <summary>Creates a progress bar for one piece of work. Disposing it removes the bar.</summary>
    protected PipelineProgress Progress(string activity) => _progress = new(this, activity);

    /// <summary>Removes the bar, which would cover a line of a question. The next report shows it again.</summary>
    internal void HideProgress() => _progress?.Hide();

    /// <summary>Writes a warning. On a screen, its lines break between words.</summary>
    /// <param name="text">The warning.</param>
    public new void WriteWarning(string text) => base.WriteWarning(
        MyInvocation.BoundParameters.ContainsKey("WarningVariable") ? text : Terminal.Fit(Host, text, "WARNING: "));

    /// <summary>Writes a message for -Verbose. On a screen, its lines break between words.</summary>
    /// <param name="text">The message.</param>
    public new void WriteVerbose(string text) => base.WriteVerbose(Terminal.Fit(Host, text, "VERBOSE: "));

    /// <summary>Writes an error. On a screen, its lines break between words.</summary>
    public new void WriteError(ErrorRecord errorRecord) => base.WriteError(ErrorRecords.Fit(errorRecord, this));

    /// <summary>Ends the command with an error. On a screen, its lines break between words.</summary>
    public new void ThrowTerminatingError(ErrorRecord errorRecord) =>
        base.ThrowTerminatingError(ErrorRecords.Fit(errorRecord, this));

    /// <summary>Creates a sink for the messages of tools on the nodes.</summary>
    /// <param name="progress">The bar for messages that tell progress; null for none.</param>
    protected PipelineMessages Messages(PipelineProgress? progress = null) => new(this, progress);

    /// <summary>
    /// Writes a message that is neither an object nor a warning. The host shows it, and <c>6></c> redirects it.
    /// A command to paste must keep its lines.
    /// </summary>
    protected internal void Say(string text, string? source = null, bool keepsLines = false)
    {
        var message = new HostInformationMessage { Message = keepsLines ? text : Terminal.Fit(Host, text) };
        WriteInformation(new InformationRecord(message, source ?? MyInvocation.MyCommand.Name) { Tags = { "PSHOST" } });
    }

    /// <summary>Says what is left to do, once the results of all nodes are written.</summary>
    protected void SayLast(string task) => _tasks.Enqueue(task);

    /// <summary>Writes the error of one item. The other items continue.</summary>
    protected void WriteFailure(DrException failure) => WriteError(RecordOf(failure));

    /// <summary>
    /// Writes errors after the rest of the work. With <c>-ErrorAction Stop</c>, the first error ends the command.
    /// </summary>
    protected void WriteFailuresLast(IEnumerable<DrException> failures)
    {
        foreach (var failure in failures)
        {
            _lastFailures.Enqueue(failure);
        }
    }

    /// <summary>Converts a path of the session to a path of the file system. Null stays null.</summary>
    [return: NotNullIfNotNull(nameof(path))]
    protected string? FileSystemPath(string? path) =>
        path is null ? null : SessionState.Path.GetUnresolvedProviderPathFromPSPath(path);

    /// <inheritdoc/>
    public void Dispose()
    {
        Dispose(disposing: true);
        GC.SuppressFinalize(this);
    }

    /// <summary>Releases what the cmdlet holds.</summary>
    protected virtual void Dispose(bool disposing)
    {
        if (disposing)
        {
            _stop.Cancel();
            PipelinePump.Run(CleanAsync);
            _stop.Dispose();
        }
    }

    private protected ErrorRecord RecordOf(DrException failure) => ErrorRecords.From(ForUser(failure));

    // Only the command knows whether an earlier node, run or pipeline object has already changed something.
    private DrException ForUser(DrException failure) => failure.ForUser(_permits.Exists(one => one.HasChanged));

    private object?[] BoundValues() =>
        [.. MyInvocation.BoundParameters.Keys.Select(name => GetType().GetProperty(name)?.GetValue(this))];

    /// <error>The pipeline has several objects, and the command accepts one.</error>
    private DrException SeveralInputs() => DrException.Refusal(
        DrErrorKind.Precondition,
        null,
        "Reading the pipeline",
        "it contains several objects, and this command accepts only one",
        SeveralInputsRemedy);

    private void Run(Func<CancellationToken, Task> body)
    {
        try
        {
            RunAndWarn(body);
        }
        catch (OperationCanceledException stopped) when (_stop.IsCancellationRequested)
        {
            if (stopped is RunStoppedException)
            {
                var told = stopped.InnerException as DrException;
                WarnOnHost(told is null || ForUser(told) == told ? stopped.Message : ForUser(told).Message);
            }

            throw new PipelineStoppedException();
        }
        catch (DrException failure) when (ErrorRecords.EndsThePipeline(failure))
        {
            ThrowTerminatingError(RecordOf(failure));
        }
        catch (DrException failure)
        {
            WriteError(RecordOf(failure));
        }
        catch (Exception error) when (
            error is not (IContainsErrorRecord or FlowControlException or HaltCommandException))
        {
            var activity = _progress?.Activity ?? $"Running {MyInvocation.MyCommand.Name}";
            ThrowTerminatingError(RecordOf(DrException.Unexpected(activity, error)));
        }
    }

    // If a Select-Object -First has ended the commands before this one, PowerShell does not call StopProcessing on
    // Ctrl+C.
    private void StopIfTold()
    {
        if (Stopping && !_stop.IsCancellationRequested)
        {
            _stop.Cancel();
        }
    }

    // A stopped command can no longer write to a stream, but the host still shows messages.
    private void WarnOnHost(string text)
    {
        try
        {
            Host.UI.WriteWarningLine(Terminal.Fit(Host, text, "WARNING: "));
        }
        catch (Exception error) when (error is HostException or NotImplementedException or InvalidOperationException
            or NotSupportedException)
        {
            // This host shows nothing. Get-DrRun gives the same information.
        }
    }

    // Warnings come before the error. A stopped command cannot write them: the next command of the session does.
    private void RunAndWarn(Func<CancellationToken, Task> body)
    {
        try
        {
            // The permit for an earlier pipeline object may still be in use.
            var work = () => body(_stop.Token);
            PipelinePump.Run(_permits is [] ? () => SettingsCache.DuringAsync(work) : work, StopIfTold);
        }
        finally
        {
            foreach (var notice in _stop.IsCancellationRequested ? [] : Notices())
            {
                WriteWarning(notice);
            }

            while (!_stop.IsCancellationRequested && _tasks.TryDequeue(out var task))
            {
                Say(task);
            }

            while (!_stop.IsCancellationRequested && _lastFailures.TryDequeue(out var failure))
            {
                WriteFailure(failure);
            }
        }
    }
}
