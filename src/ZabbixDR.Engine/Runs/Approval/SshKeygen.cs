using System.ComponentModel;
using System.Diagnostics;

namespace ZabbixDR.Engine.Runs.Approval;

/// <summary>Makes and verifies SSH signatures (PROTOCOL.sshsig of OpenSSH) with ssh-keygen.</summary>
internal static class SshKeygen
{
    // A signature for any other purpose is not accepted.
    private const string Namespace = "plan@zabbixdr";
    private const string Program = "ssh-keygen";

    /// <summary>Signs. ssh-keygen itself asks for a passphrase, on the terminal or with SSH_ASKPASS.</summary>
    /// <exception cref="DrException"><c>SigningFailed</c>, <c>SshKeygenMissing</c>.</exception>
    public static async Task<string> SignAsync(string keyFile, byte[] message, CancellationToken cancellation)
    {
        var (code, output, error) = await RunAsync(message, ["sign", "-f", keyFile, "-n", Namespace], cancellation)
            .ConfigureAwait(false);
        return code == 0 ? output.ReplaceLineEndings("\n") : throw SigningFailed(keyFile, error);
    }

    /// <summary>The principals that the allowed signers file has for the key of a signature.</summary>
    public static async Task<string[]> FindPrincipalsAsync(
        string allowedSigners, string signature, CancellationToken cancellation)
    {
        var (code, output, _) = await RunOnAsync(signature, [], ["find-principals", "-f", allowedSigners], cancellation)
            .ConfigureAwait(false);
        return code == 0 ? output.ReplaceLineEndings("\n").Split('\n', StringSplitOptions.RemoveEmptyEntries) : [];
    }

    /// <summary>Verifies an approval. Without allowed signers: only that the message is unchanged.</summary>
    /// <returns>Null if it is valid; otherwise what ssh-keygen says.</returns>
    public static async Task<string?> VerifyAsync(
        string? allowedSigners, PlanApproval approval, byte[] message, CancellationToken cancellation)
    {
        string[] arguments = allowedSigners is null
            ? ["check-novalidate", "-n", Namespace]
            : ["verify", "-f", allowedSigners, "-I", approval.By, "-n", Namespace];
        var (code, output, error) = await RunOnAsync(approval.Signature, message, arguments, cancellation)
            .ConfigureAwait(false);
        return code == 0 ? null : $"{error} {output}".Trim().ReplaceLineEndings("; ");
    }

    private static async Task<(int Code, string Output, string Error)> RunOnAsync(
        string signature, byte[] input, string[] arguments, CancellationToken cancellation)
    {
        var folder = Directory.CreateTempSubdirectory("zabbixdr-").FullName;
        try
        {
            var file = Path.Combine(folder, "sig");
            await File.WriteAllTextAsync(file, signature, cancellation).ConfigureAwait(false);
            return await RunAsync(input, [.. arguments, "-s", file], cancellation).ConfigureAwait(false);
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    private static async Task<(int Code, string Output, string Error)> RunAsync(
        byte[] input, string[] arguments, CancellationToken cancellation)
    {
        using var process = Start(arguments);
        using var ended = cancellation.Register(() => process.Kill());
        var output = process.StandardOutput.ReadToEndAsync(CancellationToken.None);
        var error = process.StandardError.ReadToEndAsync(CancellationToken.None);
        try
        {
            await process.StandardInput.BaseStream.WriteAsync(input, cancellation).ConfigureAwait(false);
            process.StandardInput.Close();
        }
        catch (IOException)
        {
            // It has ended without reading. Its exit code and its message say why.
        }

        await process.WaitForExitAsync(CancellationToken.None).ConfigureAwait(false);
        cancellation.ThrowIfCancellationRequested();
        return (process.ExitCode, await output.ConfigureAwait(false), (await error.ConfigureAwait(false)).Trim());
    }

    private static Process Start(string[] arguments)
    {
        try
        {
            return Process.Start(new ProcessStartInfo(Program, arguments.Prepend("-Y"))
            {
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            })!;
        }
        catch (Win32Exception error)
        {
            throw SshKeygenMissing(error);
        }
    }

    /// <error>ssh-keygen is not installed on this machine.</error>
    private static DrException SshKeygenMissing(Exception cause) => DrException.Of(
        DrErrorKind.Precondition,
        null,
        $"Running {Program} on this machine",
        cause.Message,
        "Install the OpenSSH client, 8.2 or later. Approvals are SSH signatures.",
        cause);

    /// <error>ssh-keygen could not sign with the key.</error>
    private static DrException SigningFailed(string keyFile, string said) => DrException.Of(
        DrErrorKind.Precondition,
        null,
        $"Signing with {keyFile}",
        said.ReplaceLineEndings("; "),
        "Give the private key with -KeyFile, or the public key if an agent has the private one.");
}
