namespace ZabbixDR.Pipeline.Output;

/// <summary>
/// Shows messages of tools while they work: warnings and notices, and the others with -Verbose.
/// Any thread may report.
/// </summary>
public sealed class PipelineMessages : IProgress<OperationMessage>
{
    private readonly AsyncCmdlet _cmdlet;
    private readonly PipelineProgress? _progress;
    private readonly SynchronizationContext _pipeline;

    internal PipelineMessages(AsyncCmdlet cmdlet, PipelineProgress? progress)
    {
        _cmdlet = cmdlet;
        _progress = progress;
        _pipeline = SynchronizationContext.Current
            ?? throw new InvalidOperationException("Create this object on the pipeline thread.");
    }

    /// <inheritdoc/>
    public void Report(OperationMessage value)
    {
        if (value.Progress is { } progress)
        {
            _progress?.Report(progress);
        }

        _pipeline.Post(_ => Show(value), null);
    }

    private void Show(OperationMessage message)
    {
        if (message.IsWarning)
        {
            _cmdlet.WriteWarning(message.Text);
        }
        else if (message.IsNotice)
        {
            _cmdlet.Say(message.Text);
        }
        else
        {
            _cmdlet.WriteVerbose(message.Text);
        }
    }
}
