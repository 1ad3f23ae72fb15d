using System.Collections.ObjectModel;
using System.Management.Automation.Runspaces;
using System.Net;
using System.Security;
using ZabbixDR.Engine.Nodes.Secrets;

namespace ZabbixDR.Sessions;

/// <summary>
/// Reads <c>vault:NAME</c> with Get-Secret of Microsoft.PowerShell.SecretManagement. Each read has its own runspace,
/// because the user's runspace waits for the command that needs the secret, and several workers can read at the same
/// time. Vaults are registered for the user and unlocked for the process (SecretStore), so a vault that the user
/// unlocked is open here too. A runspace without a host cannot ask for a vault's password: this is an error, not a
/// prompt that nobody sees.
/// </summary>
internal sealed class SecretManagementVault : ISecretVault
{
    private const string ModuleName = "Microsoft.PowerShell.SecretManagement";

    /// <inheritdoc/>
    public Secret Read(SecretReference reference, string purpose, CancellationToken cancellation)
    {
        using var runspace = RunspaceFactory.CreateRunspace(InitialSessionState.CreateDefault2());
        runspace.Open();
        try
        {
            Invoke(runspace, new Command("Import-Module") { Parameters = { { "Name", ModuleName } } }, cancellation);
        }
        catch (RuntimeException error)
        {
            throw SecretVaultModuleMissing(reference, purpose, error);
        }

        try
        {
            var command = new Command("Get-Secret") { Parameters = { { "Name", reference.Name } } };
            var output = Invoke(runspace, command, cancellation);
            return output is [var only] && Text(only.BaseObject) is { Length: > 0 } value
                ? new Secret(value)
                : throw SecretVaultUnfit(reference, purpose);
        }
        catch (RuntimeException error)
        {
            throw SecretVaultRefused(reference, purpose, error);
        }
    }

    private static Collection<PSObject> Invoke(Runspace runspace, Command command, CancellationToken cancellation)
    {
        using var shell = PowerShell.Create();
        shell.Runspace = runspace;
        shell.Commands.AddCommand(command);
        using var stop = cancellation.Register(shell.Stop);
        try
        {
            var output = shell.Invoke();
            return shell.Streams.Error is [var first, ..]
                ? throw new RuntimeException($"{first}", first.Exception, first)
                : output;
        }
        catch (PipelineStoppedException error)
        {
            throw new OperationCanceledException("Reading the vault was cancelled.", error, cancellation);
        }
    }

    // The types that Get-Secret returns without -AsPlainText. A hash table is not a single secret.
    private static string? Text(object secret) => secret switch
    {
        SecureString protectedText => new NetworkCredential("", protectedText).Password,
        PSCredential credential => credential.GetNetworkCredential().Password,
        string text => text,
        _ => null,
    };

    /// <error>A secret refers to a vault, and the SecretManagement module cannot be imported.</error>
    private static DrException SecretVaultModuleMissing(
        SecretReference reference, string purpose, RuntimeException cause) => DrException.Of(
        DrErrorKind.Precondition,
        null,
        $"Reading {purpose} from {reference}",
        $"the module {ModuleName} cannot be imported: {cause.Message}",
        $"Install-Module {ModuleName}, Microsoft.PowerShell.SecretStore; "
        + "Register-SecretVault SecretStore -ModuleName Microsoft.PowerShell.SecretStore -DefaultVault; "
        + "or name another location for the secret in the topology file (env:NAME, file:PATH).",
        cause);

    /// <error>Get-Secret failed.</error>
    // Do not pass the cause on: an error record of a vault can contain the parameters of the call.
    private static DrException SecretVaultRefused(
        SecretReference reference, string purpose, RuntimeException cause) => DrException.Of(
        DrErrorKind.Precondition,
        null,
        $"Reading {purpose} from {reference}",
        $"Get-Secret says: {cause.Message}",
        $"Try Get-Secret {reference.Name} in this session. Get-SecretInfo lists the names. "
        + "Unlock a locked vault with its own command (Unlock-SecretStore).");

    /// <error>The secret in the vault is empty or is not text.</error>
    private static DrException SecretVaultUnfit(SecretReference reference, string purpose) => DrException.Of(
        DrErrorKind.Precondition,
        null,
        $"Reading {purpose} from {reference}",
        "Get-Secret returned no text, or an empty one",
        $"Store it as a single secret string: Set-Secret {reference.Name}.");
}
