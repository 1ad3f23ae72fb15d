namespace ZabbixDR.Engine.Nodes.Processes;

/// <summary>A running program on a node. Disposing it before its end aborts it.</summary>
internal interface INodeProcess : IAsyncDisposable
{
    /// <summary>Standard output. Read it to the end at full speed: the SSH channel has no back-pressure.</summary>
    Stream Output { get; }

    /// <summary>Copies standard output to its end, as fast as the transport can.</summary>
    Task CopyOutputAsync(Stream destination, CancellationToken cancellation) =>
        Output.CopyToAsync(destination, cancellation);

    /// <summary>Standard error. Read it to the end, like <see cref="Output"/>.</summary>
    Stream Error { get; }

    /// <summary>Standard input. Disposing it closes the program's input.</summary>
    Stream Input { get; }

    /// <summary>Completes when the program ends.</summary>
    Task<ProcessEnd> Ended { get; }

    /// <summary>
    /// Closes the program's streams and channel without waiting for its end. Whether the program ends is up to itself,
    /// or to <see cref="Lifeline"/>.
    /// </summary>
    void Abort();
}
