namespace ZabbixDR.Engine.Nodes.Secrets;

/// <summary>Reads the secrets that the topology refers to.</summary>
public sealed class SecretReader
{
    private readonly ISecretVault? _vault;

    /// <summary>Creates the reader.</summary>
    /// <param name="vault">Reads <c>vault:</c>; null if there is no vault.</param>
    public SecretReader(ISecretVault? vault) => _vault = vault;

    /// <summary>Reads a secret. Call this only when the secret is needed.</summary>
    /// <param name="reference">The place of the secret.</param>
    /// <param name="purpose">The purpose, for the error: "etcd's password".</param>
    /// <param name="cancellation">Ends the wait for a vault.</param>
    /// <exception cref="DrException">
    /// <c>SecretMissing</c>, <c>SecretExposed</c>, <c>SecretVaultAbsent</c>, and those of the vault.
    /// </exception>
    public Secret Read(SecretReference reference, string purpose, CancellationToken cancellation) =>
        reference.Source switch
        {
            SecretSource.Env => FromEnvironment(reference, purpose),
            SecretSource.File => FromFile(reference, purpose),
            _ => (_vault ?? throw SecretVaultAbsent(reference, purpose)).Read(reference, purpose, cancellation),
        };

    private static Secret FromEnvironment(SecretReference reference, string purpose) =>
        Environment.GetEnvironmentVariable(reference.Name) is { Length: > 0 } value
            ? new Secret(value)
            : throw SecretMissing(reference, purpose, $"the environment variable {reference.Name} is not set", null);

    private static Secret FromFile(SecretReference reference, string purpose)
    {
        try
        {
            using var file = SmallFile.Open(reference.Name);

            // Check the open file, since another file may have its name by now.
            if (PrivateFile.IsExposed(file.SafeFileHandle))
            {
                throw SecretExposed(reference, purpose);
            }

            using var reader = new StreamReader(SmallFile.Read(file));
            return reader.ReadLine() is { Length: > 0 } value
                ? new Secret(value)
                : throw SecretMissing(reference, purpose, "the file's first line is empty", null);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw SecretMissing(reference, purpose, error.Message, error);
        }
    }

    /// <error>A secret is not in the location that the topology names.</error>
    private static DrException SecretMissing(
        SecretReference reference, string purpose, string found, Exception? cause) => DrException.Of(
        DrErrorKind.Precondition,
        null,
        $"Reading {purpose} from {reference}",
        found,
        "Provide the secret there, or set another location in the topology file.",
        cause);

    /// <error>Users other than its owner can read or write the file of a secret.</error>
    private static DrException SecretExposed(SecretReference reference, string purpose) => DrException.Of(
        DrErrorKind.Precondition,
        null,
        $"Reading {purpose} from {reference}",
        PrivateFile.Finding,
        PrivateFile.Remedy(reference.Name));

    /// <error>A secret refers to a vault, and the calling program has none.</error>
    private static DrException SecretVaultAbsent(SecretReference reference, string purpose) => DrException.Of(
        DrErrorKind.Precondition,
        null,
        $"Reading {purpose} from {reference}",
        "this program has no vault",
        "Use env:NAME or file:PATH.");
}
