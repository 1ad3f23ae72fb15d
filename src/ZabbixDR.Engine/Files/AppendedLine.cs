using System.ComponentModel;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace ZabbixDR.Engine.Files;

/// <summary>
/// Appends a line to a text file that other programs append to as well. The line goes to the current end of the file
/// in one write, and is on disk when the call returns. A missing file is created with mode 0600, its directory with
/// mode 0700.
/// </summary>
internal static partial class AppendedLine
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    // open(2): O_WRONLY | O_APPEND | O_CLOEXEC.
    private const int AppendOnLinux = 0x1 | 0x400 | 0x80000;
    private const int AppendOnMac = 0x1 | 0x8 | 0x1000000;

    // Windows: how long to wait until another writer closes the file. It writes one line, as we do.
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(20);

    /// <summary>Appends the line. If the last line of the file has no line end, it gets one first.</summary>
    /// <exception cref="IOException">The write failed.</exception>
    /// <exception cref="UnauthorizedAccessException">The user may not write the file.</exception>
    public static void Write(string file, string line)
    {
        var existed = File.Exists(file);
        Create(file);
        var bytes = Encoding.UTF8.GetBytes((EndsOpen(file) ? "\n" : "") + line + "\n");
        if (OperatingSystem.IsWindows())
        {
            WriteOnWindows(file, bytes);
        }
        else
        {
            WriteOnUnix(file, bytes);
        }

        if (!existed)
        {
            DirectorySync.Flush(Path.GetDirectoryName(file)!);
        }
    }

    private static void Create(string file)
    {
        var options = new FileStreamOptions
        {
            Mode = FileMode.OpenOrCreate,
            Access = FileAccess.ReadWrite,
            Share = FileShare.ReadWrite,
        };
        PrivateFolder.Create(Path.GetDirectoryName(file)!);
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = OwnerOnly;
        }

        new FileStream(file, options).Dispose();
    }

    private static bool EndsOpen(string file)
    {
        using var stream = new FileStream(file, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        if (stream.Length == 0)
        {
            return false;
        }

        stream.Seek(-1, SeekOrigin.End);
        return stream.ReadByte() != '\n';
    }

    // The kernel finds the end of the file at the moment of the write, which also holds while ssh appends.
    // .NET's append streams determine the end when they open the file.
    private static void WriteOnUnix(string file, byte[] bytes)
    {
        var flags = OperatingSystem.IsLinux() ? AppendOnLinux : AppendOnMac;
        using var handle = new SafeFileHandle(Open(file, flags), ownsHandle: true);
        var written = handle.IsInvalid ? -1 : Write(handle, bytes, bytes.Length);
        if (written < 0)
        {
            throw new IOException($"{file}: {new Win32Exception(Marshal.GetLastPInvokeError()).Message}");
        }

        if (written != bytes.Length)
        {
            throw new IOException($"{file}: only a part of the line was written");
        }

        RandomAccess.FlushToDisk(handle);
    }

    private static void WriteOnWindows(string file, byte[] bytes)
    {
        if (!Poll.UpTo(s_pause).For(s_patience).UntilAsync(TryWrite, CancellationToken.None).GetAwaiter().GetResult())
        {
            Append();
        }

        Task<bool> TryWrite()
        {
            try
            {
                Append();
                return Task.FromResult(true);
            }
            catch (IOException)
            {
                return Task.FromResult(false);
            }
        }

        void Append()
        {
            using var stream = new FileStream(file, FileMode.Append, FileAccess.Write, FileShare.Read);
            stream.Write(bytes);
            stream.Flush(flushToDisk: true);
        }
    }

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "write", SetLastError = true)]
    private static partial nint Write(SafeFileHandle file, byte[] bytes, nint count);
}
