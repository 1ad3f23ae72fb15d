using ZabbixDR.Engine.Configuration.Compare;

namespace ZabbixDR.Engine.Configuration.Addresses;

/// <summary>Shows what an <see cref="AddressChange"/> does to a file.</summary>
internal static class AddressChangeText
{
    /// <summary>Each line that changes, after "-", and what it becomes, after "+". Secrets are masked.</summary>
    public static IEnumerable<string> Describe(this AddressChange change, string path, string text)
    {
        var lines = text.Split('\n');
        var isShown = SettingsText.IsShown(path, text);

        // A line that continues a command is recognized only by the lines before it.
        var continued = lines.Zip(SettingsText.Of(lines)).Where(one => one.Second.Trim() == SecretText.Mask)
            .Select(one => one.First).ToHashSet();
        return
            from line in change.Edit(lines)
            where line.Before != line.After
            from one in new[] { (Sign: '-', Text: line.Before), (Sign: '+', Text: (string?)line.After) }
            where one.Text is not null
            select SafeText.Of($"{one.Sign} {Show(one.Text.Trim(), !isShown || continued.Contains(line.Before!))}");

        string Show(string line, bool isHidden)
        {
            var masked = isHidden ? SecretText.Mask : SettingsText.Of([line])[0];
            var hidden = AddressChange.AddressesIn(line)
                .Where(word => change.Moves.Any(move => move.IsOld(word) || move.New == word))
                .Where(word => !masked.Contains(word, StringComparison.Ordinal));
            return string.Join(' ', hidden.Select(address => $"(with {address})").Prepend(masked));
        }
    }
}
