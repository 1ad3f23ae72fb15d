using System.CommandLine;

namespace ZabbixDR.Lab;

internal static class ReplaceCommand
{
    private static readonly Argument<string?> s_target = new("host-or-site")
    {
        Description = "A host's name, or a site's: A, B or C.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private static readonly Option<bool> s_newAddress = new("--new-address")
    {
        Description = "The new hosts get other addresses of their subnet, until a reset.",
    };

    private static readonly Option<bool> s_newNetwork = new("--new-network")
    {
        Description = "Replaces all hosts, in another network, until a reset. The virtual addresses move too.",
    };

    private static readonly Option<bool> s_certificates = new("--certificates")
    {
        Description = "Then does what certify does.",
    };

    public static Command Create(Option<string> name)
    {
        var command = new Command(
            "replace", "Puts new hosts, with packages and nothing else, in the place of a host or a site.")
        {
            s_target, s_newAddress, s_newNetwork, s_certificates,
        };
        command.Validators.Add(given =>
        {
            if (given.GetValue(s_newNetwork) == (given.GetValue(s_target) is not null))
                given.AddError("Give either a host or site, or --new-network, which replaces all hosts.");
        });
        command.SetAction(
            (parsed, cancellation) => RunAsync(TwoSiteLab.Open(parsed.GetValue(name)!), parsed, cancellation));
        return command;
    }

    private static async Task RunAsync(TwoSiteLab lab, ParseResult parsed, CancellationToken cancellation)
    {
        var (target, before) = (parsed.GetValue(s_target), lab.Plan);
        if (target is null) await lab.ReplaceInNewNetworkAsync(cancellation);
        else if (parsed.GetValue(s_newAddress)) await lab.ReplaceAtNewAddressAsync(target, cancellation);
        else await lab.ReplaceAsync(target, cancellation);
        foreach (var (old, now) in new AddressChange(before, lab.Plan).NewByOld) Console.WriteLine($"{old} -> {now}");
        if (!parsed.GetValue(s_certificates)) return;
        foreach (var replaced in target is null ? lab.Plan.Sites : [target])
            await lab.SupplyCertificatesAsync(replaced, cancellation);
    }
}
