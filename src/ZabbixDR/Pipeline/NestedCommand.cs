using System.Reflection;

namespace ZabbixDR.Pipeline;

/// <summary>Runs another cmdlet of the module in the same session, after the user has consented to it.</summary>
internal static class NestedCommand
{
    // Without the preference, a terminating error would end only its statement, and the script would succeed.
    // Without the redirections, the host would show the messages itself, past the streams of the calling cmdlet.
    private const string Script =
        "param($command, $arguments) $ErrorActionPreference = 'Stop'; & $command @arguments 3>&1 6>&1";

    [ThreadStatic]
    private static bool s_isRunning;

    /// <summary>Whether the cmdlet on this thread is a nested one.</summary>
    public static bool IsRunning => s_isRunning;

    /// <summary>Runs it. It prompts only for a loss of backups. Its first error ends it.</summary>
    /// <param name="name">The cmdlet.</param>
    /// <param name="parameters">Its arguments.</param>
    /// <param name="warn">Receives its warnings.</param>
    /// <param name="inform">Receives its messages for the host.</param>
    /// <exception cref="RuntimeException">The cmdlet has failed.</exception>
    public static List<object> Run(
        string name, Dictionary<string, object> parameters, Action<string> warn, Action<string> inform)
    {
        // By name, PowerShell could find a function of the user, or nothing after an import with a prefix.
        var (type, cmdlet) = typeof(NestedCommand).Assembly.GetExportedTypes()
            .Select(type => (Type: type, Cmdlet: type.GetCustomAttribute<CmdletAttribute>()))
            .Single(one => $"{one.Cmdlet?.VerbName}-{one.Cmdlet?.NounName}" == name);
        var arguments = new Dictionary<string, object>(parameters)
        {
            ["ErrorAction"] = ActionPreference.Stop,
            ["WarningAction"] = ActionPreference.Continue,
        };
        if (cmdlet!.SupportsShouldProcess)
        {
            (arguments["Confirm"], arguments["WhatIf"]) = (false, false);
        }

        using var shell = PowerShell.Create(RunspaceMode.CurrentRunspace);
        shell.AddScript(Script, useLocalScope: true).AddArgument(new CmdletInfo(name, type)).AddArgument(arguments);
        var results = new List<object>();
        try
        {
            s_isRunning = true;
            shell.Invoke(input: null, output: results);

            // After Ctrl+C, Invoke returns as if the cmdlet had finished.
            return shell.InvocationStateInfo.State == PSInvocationState.Completed
                ? [.. results.Select(Unwrap)]
                : throw new PipelineStoppedException();
        }
        finally
        {
            s_isRunning = false;
            results.Select(Unwrap).OfType<WarningRecord>().ToList().ForEach(record => warn(record.Message));
            results.Select(Unwrap).OfType<InformationRecord>().ToList().ForEach(record => inform($"{record}"));
        }

        static object Unwrap(object result) => result is PSObject wrapped ? wrapped.BaseObject : result;
    }
}
