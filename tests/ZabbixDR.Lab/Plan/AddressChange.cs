using System.Text.RegularExpressions;

namespace ZabbixDR.Lab;

/// <summary>The addresses of hosts, and the virtual ones, that differ between two plans of one lab.</summary>
public sealed partial class AddressChange(LabPlan before, LabPlan after)
{
    public IReadOnlyDictionary<string, string> NewByOld { get; } =
        AddressesOf(before).Zip(AddressesOf(after)).Where(pair => pair.First != pair.Second).ToDictionary();

    /// <summary>Replaces the old addresses in a text, such as a topology file.</summary>
    public string ApplyTo(string text) =>
        Address().Replace(text, found => NewByOld.GetValueOrDefault(found.Value, found.Value));

    private static IEnumerable<string> AddressesOf(LabPlan plan) => plan.Hosts.Select(host => host.Address)
        .Concat(plan.Sites.Where(site => plan.DatabaseAt(site) is not null).Select(plan.Addresses.Virtual));

    [GeneratedRegex(@"\d+(\.\d+){3}")]
    private static partial Regex Address();
}
