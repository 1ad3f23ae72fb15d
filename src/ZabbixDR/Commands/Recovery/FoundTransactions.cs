using ZabbixDR.Pipeline;
using ZabbixDR.Pipeline.Output;

namespace ZabbixDR.Commands.Recovery;

/// <summary>
/// Writes the results of a search. A policy compresses each chunk in a transaction of its own, and these would push the
/// mistake off the screen. So they are only counted, but only if no script can receive the results.
/// </summary>
/// <param name="cmdlet">The search.</param>
internal sealed class FoundTransactions(AsyncCmdlet cmdlet)
{
    private readonly bool _isOnlyShown = cmdlet.Host.Name == "ConsoleHost" && Terminal.IsScreen(cmdlet.Host)
        && Terminal.IsTypedAlone(cmdlet.MyInvocation);

    private int _hidden;

    public void Write(PgWalTransaction transaction)
    {
        if (_isOnlyShown && transaction is { Housekeeping: PgHousekeeping.Compression, IsPartial: false })
        {
            _hidden++;
        }
        else
        {
            cmdlet.WriteObject(transaction);
        }
    }

    /// <summary>Writes the last results, and says how many of all were left out.</summary>
    public void Finish(IEnumerable<PgWalTransaction> rest)
    {
        foreach (var transaction in rest)
        {
            Write(transaction);
        }

        if (_hidden > 0)
        {
            cmdlet.Say($"Transactions that only compressed or decompressed chunks are not shown: {_hidden}. "
                + "To see them, add | Format-Table to the command.");
        }
    }
}
