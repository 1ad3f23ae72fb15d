using ZabbixDR.Engine.PgBackRest.Config;

namespace ZabbixDR.Engine.PgBackRest.Output;

/// <summary>
/// Follows a running backup by its log at level detail (src/command/backup/backup.c). pgBackRest logs a line for each
/// file, with the copied share of all bytes, and at the end the label of the new set.
/// </summary>
internal sealed partial class BackupConsole
{
    // Versions before 2.60 say this about PgBackRestCommands.AcceptPageErrors.
    private const string UnknownPageOption = "environment contains invalid option 'checksum-page-error'";
    private const string LabelPrefix = "new backup label = ";
    private const string Units = "KMGTP";
    private const double MinimumShare = 0.01;
    private static readonly TimeSpan MinimumElapsed = TimeSpan.FromSeconds(1);
    private readonly IProgress<OperationProgress>? _progress;
    private readonly IProgress<OperationMessage>? _messages;
    private ConsoleLine? _open;
    private string? _repositoryWarning;
    private string _serverWarnings = "";
    private DateTimeOffset? _copyingSince;
    private long _files;
    private double _bytes;

    public BackupConsole(IProgress<OperationProgress>? progress, IProgress<OperationMessage>? messages)
    {
        _progress = progress;
        _messages = messages;
    }

    /// <summary>
    /// The label of the new set; null until pgBackRest has logged it. From then on the set exists, even if pgBackRest
    /// fails afterwards.
    /// </summary>
    public string? NewLabel { get; private set; }

    /// <summary>The error that ended the command, with its hints; null if there was none.</summary>
    public string? Error { get; private set; }

    public string? LastWarning { get; private set; }

    /// <summary>The error in pgBackRest's standard error; the whole text if it contains no error line.</summary>
    public static string ErrorIn(string standardError)
    {
        var console = new BackupConsole(null, null);
        foreach (var line in standardError.Split('\n'))
        {
            console.Take(line);
        }

        console.Finish();
        return console.Error ?? standardError.Trim();
    }

    /// <summary>Reads the next line.</summary>
    public void Take(string line)
    {
        if (ConsoleLine.Read(line) is not { } message)
        {
            _open = _open is null ? null : _open with { Text = $"{_open.Text}{Environment.NewLine}{line.Trim()}" };
            return;
        }

        Finish();
        switch (message.Level)
        {
            case "DETAIL":
                FollowFile(message);
                break;
            case "INFO":
                FollowPhase(message);
                break;
            case "WARN" or "ERROR" or "ASSERT":
                _open = message;
                break;
        }
    }

    /// <summary>Completes the last message. Call this after the last line.</summary>
    public void Finish()
    {
        if (_open is { Level: "WARN" } && (ServerEntry.IsSkippedIn(_open.Text) || _open.Text == UnknownPageOption))
        {
            _open = null;
        }

        if (_open is { Level: "WARN" })
        {
            LastWarning = _open.Text.Split('\n')[0].TrimEnd();
            _serverWarnings += ServerConnection.IsBrokenIn(LastWarning) ? $"{LastWarning}. " : "";
            _repositoryWarning = UnreadRepository().IsMatch(_open.Text) ? _open.Text : _repositoryWarning;
            _messages?.Report(new OperationMessage(true, PgBackRestText.Printable(_open.Text)));
        }
        else if (_open is not null)
        {
            // If pgBackRest cannot read a repository, it only warns, and then reports the backup set as invalid
            // (src/command/restore/restore.c).
            // Likewise, the reason why it finds no database is only in a warning.
            var text = _open.Code is 27 or 56 ? _serverWarnings + _open.Text : _open.Text;
            var isAboutSet = text.Contains("backup set", StringComparison.Ordinal);
            Error ??= isAboutSet && _repositoryWarning is not null
                ? $"{_repositoryWarning}{Environment.NewLine}{text}"
                : text;
        }

        _open = null;
    }

    private void FollowFile(ConsoleLine message)
    {
        if (Share().Match(message.Text) is not { Success: true } share)
        {
            return;
        }

        // 2.45 counts the size that a file has when it is copied. Files that grow during the backup push the sum above
        // 100 %.
        var fraction = Math.Min(1, double.Parse(share.Groups[3].ValueSpan, CultureInfo.InvariantCulture) / 100);
        var unit = share.Groups[2].Value;
        var power = unit.Length == 0 ? 0 : Units.IndexOf(unit, StringComparison.Ordinal) + 1;
        _files++;
        _bytes += double.Parse(share.Groups[1].ValueSpan, CultureInfo.InvariantCulture) * Math.Pow(1024, power);
        _copyingSince ??= message.Time;
        var remaining = Remaining(message.Time - _copyingSince, fraction);
        _progress?.Report(new OperationProgress($"Copying, {_files} files, {Amount(fraction)}", fraction, remaining));
    }

    private void FollowPhase(ConsoleLine message)
    {
        if (message.Text.StartsWith(LabelPrefix, StringComparison.Ordinal))
        {
            NewLabel = message.Text[LabelPrefix.Length..].Trim();
        }
        else if (message.Text.StartsWith("backup start archive", StringComparison.Ordinal))
        {
            _copyingSince = message.Time;
        }

        _messages?.Report(new OperationMessage(false, PgBackRestText.Printable(message.Text)));
        if (StatusOf(message.Text) is { } status)
        {
            _progress?.Report(status);
        }
    }

    private static OperationProgress? StatusOf(string text) => text switch
    {
        _ when text.Contains("backup start: ", StringComparison.Ordinal) => new("Waiting for the checkpoint"),
        _ when text.StartsWith("check archive for ", StringComparison.Ordinal) => new("Waiting for WAL to be archived"),
        _ when text.StartsWith("expire command begin", StringComparison.Ordinal) => new("Expiring old backups", 1),
        _ => null,
    };

    private static TimeSpan? Remaining(TimeSpan? elapsed, double fraction) =>
        elapsed > MinimumElapsed && fraction > 0 ? elapsed.Value * ((1 - fraction) / fraction) : null;

    // pgBackRest logs the share and each file's rounded size, but no total. The total is estimated from both.
    private string Amount(double fraction)
    {
        var copied = ByteSize.ToText((long)_bytes);
        return fraction < MinimumShare ? copied : $"{copied} of about {ByteSize.ToText((long)(_bytes / fraction))}";
    }

    [GeneratedRegex(@"^repo\d+: \[")]
    private static partial Regex UnreadRepository();

    // A file's size with its unit (strSizeFormat in src/common/type/string.c), its size after block increments, and the
    // share.
    [GeneratedRegex(@"[( ](\d+(?:\.\d+)?)([KMGTP]?)B(?:->[^,)]+)?, (\d{1,4}\.\d\d)%\)(?: checksum [0-9a-f]+)?$")]
    private static partial Regex Share();
}
