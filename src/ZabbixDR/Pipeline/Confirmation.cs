using System.Management.Automation.Host;
using System.Reflection;

namespace ZabbixDR.Pipeline;

/// <summary>Tells if PowerShell would ask before a change, and if somebody could answer.</summary>
internal static class Confirmation
{
    private static readonly string[] s_lastOptions =
        ["-f", "-file", "-c", "-command", "-e", "-ec", "-encodedcommand", "-cwa", "-commandwithargs"];

    /// <summary>True if the command would ask, by the rules of ShouldProcess.</summary>
    /// <param name="cmdlet">The command.</param>
    /// <param name="invocation">How it was called.</param>
    /// <param name="variable">Reads a preference variable.</param>
    /// <param name="impact">The impact of one change; null for that of the command.</param>
    public static bool IsNeeded(
        Cmdlet cmdlet, InvocationInfo invocation, Func<string, object?> variable, ConfirmImpact? impact = null)
    {
        var command = cmdlet.GetType().GetCustomAttribute<CmdletAttribute>()!;
        if (!command.SupportsShouldProcess || IsWhatIf(invocation, variable))
        {
            return false;
        }

        return invocation.BoundParameters.TryGetValue("Confirm", out var given)
            ? ((SwitchParameter)given).IsPresent
            : LanguagePrimitives.TryConvertTo<ConfirmImpact>(variable("ConfirmPreference"), out var preference)
                && preference != ConfirmImpact.None
                && (impact ?? (cmdlet as AsyncCmdlet)?.LowerImpact ?? command.ConfirmImpact) >= preference;
    }

    /// <summary>True if nothing may be changed. -WhatIf of a calling function sets the preference variable.</summary>
    /// <param name="invocation">How the command was called.</param>
    /// <param name="variable">Reads a preference variable.</param>
    public static bool IsWhatIf(InvocationInfo invocation, Func<string, object?> variable) =>
        invocation.BoundParameters.TryGetValue("WhatIf", out var given)
            ? ((SwitchParameter)given).IsPresent
            : LanguagePrimitives.IsTrue(variable("WhatIfPreference"));

    /// <summary>
    /// True if a person can answer. PowerShell does not tell: a scheduled pwsh has the same host as a terminal, and
    /// fails when it asks.
    /// </summary>
    /// <param name="host">The session's host.</param>
    public static bool CanBeGiven(PSHost host) => HasScreen(host) && (host.Name != "ConsoleHost" || IsInteractive());

    private static bool IsInteractive() =>
        !Console.IsInputRedirected && !IsNonInteractive(Environment.GetCommandLineArgs());

    // PowerShell wraps the interface of the host. The wrapper throws if the host has none.
    private static bool HasScreen(PSHost host)
    {
        try
        {
            return host.UI?.RawUI?.ForegroundColor is not null;
        }
        catch (Exception error) when (error is HostException or NotImplementedException or NotSupportedException)
        {
            return false;
        }
    }

    // The option can be shortened to -noni. Arguments after a script or command belong to that.
    private static bool IsNonInteractive(IEnumerable<string> arguments) => arguments.Skip(1)
        .TakeWhile(argument => !s_lastOptions.Contains(argument, StringComparer.OrdinalIgnoreCase))
        .TakeWhile(argument => !argument.EndsWith(".ps1", StringComparison.OrdinalIgnoreCase))
        .Any(argument => argument.Length >= 5
            && "-noninteractive".StartsWith(argument, StringComparison.OrdinalIgnoreCase));
}
