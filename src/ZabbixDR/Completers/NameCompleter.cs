using System.Collections;
using System.Management.Automation.Language;
using ZabbixDR.Engine.Topology;
using ZabbixDR.Sessions;

namespace ZabbixDR.Completers;

/// <summary>Completes names from what this machine knows already. It asks no node.</summary>
public abstract class NameCompleter : IArgumentCompleter
{
    /// <inheritdoc/>
    public IEnumerable<CompletionResult> CompleteArgument(
        string commandName,
        string parameterName,
        string wordToComplete,
        CommandAst commandAst,
        IDictionary fakeBoundParameters)
    {
        var word = wordToComplete.Trim('\'', '"');
        var topology = fakeBoundParameters["Topology"] is { } given ? Read(given) : DeploymentStore.Current?.Topology;
        var results =
            from choice in Choices(topology)
            where choice.Name.StartsWith(word, StringComparison.OrdinalIgnoreCase)
            let text = choice.Name.Any(char.IsWhiteSpace) ? $"'{choice.Name}'" : choice.Name
            select new CompletionResult(text, choice.Name, CompletionResultType.ParameterValue, choice.Tip);
        var found = results.ToList();

        // PowerShell completes files only after null.
        return found.Count == 0 && IsPath ? null! : found;
    }

    /// <summary>True if the parameter also accepts any other file.</summary>
    protected virtual bool IsPath => false;

    /// <summary>Returns the names, each with a description.</summary>
    /// <param name="topology">The topology in -Topology or of the session; null if there is none.</param>
    protected abstract IEnumerable<(string Name, string Tip)> Choices(DrTopology? topology);

    // PowerShell ignores an exception here, and then completes nothing.
    private static DrTopology? Read(object given)
    {
        const string Resolve = "$ExecutionContext.SessionState.Path.GetUnresolvedProviderPathFromPSPath($args[0])";
        var path = new TargetNameAttribute(TargetKind.Topology).Transform(null!, given);
        using var shell = PowerShell.Create(RunspaceMode.CurrentRunspace);
        return TopologyReader.Read(shell.AddScript(Resolve).AddArgument(path).Invoke<string>()[0]).Topology;
    }
}
