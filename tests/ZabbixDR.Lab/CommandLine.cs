using System.CommandLine;
using System.Globalization;

namespace ZabbixDR.Lab;

/// <summary>The program's commands and their options.</summary>
internal static class CommandLine
{
    private static readonly Option<string> Name = new("--name")
    {
        Description = "Which lab; several run side by side, with the same addresses.",
        DefaultValueFactory = _ => "default",
        Recursive = true,
    };

    private static readonly Option<string> GenerationName = new Option<string>("--generation")
    {
        Description = "What the hosts run: a Debian release, the shape of Rocky Linux 9, the reference deployment, "
            + "a cluster with etcd on its database hosts, or a single server.",
        DefaultValueFactory = _ => Generation.Default.Name,
    }.AcceptOnlyFromAmong([.. Generation.All.Select(generation => generation.Name)]);

    private static readonly Option<string> Etcd3Site = new Option<string>("--etcd3")
    {
        Description = "The site of the third etcd member.",
        DefaultValueFactory = _ => "B",
    }.AcceptOnlyFromAmong("A", "B", "C");

    private static readonly Option<int> Servers = new Option<int>("--postgres")
    {
        Description = "How many PostgreSQL hosts there are. The generation colocated always has three.",
        DefaultValueFactory = _ => LabPlan.FewestServers,
    }.AcceptOnlyFromAmong("2", "3");

    public static async Task<int> RunAsync(string[] args)
    {
        var root = new RootCommand(
            "A real two-site Zabbix deployment on this machine: seven hosts, to be used, broken and reset.")
        {
            Up(), Down(), Status(), Reset(),
            Kill(), Start(), ReplaceCommand.Create(Name), Certify(),
            Cut(), Heal(), Delay(), Hang(), Resume(), StartEdge(),
            StorageCommands.S3(Name), StorageCommands.Nfs(Name), StorageCommands.Tls(Name),
            Exec(), Logs(), Shell(), DemoRun(), TestCommand.Create(GenerationName, NamedGeneration, TestLab),
            ChaosCommand.Create(GenerationName, NamedGeneration, TestLab), MatrixCommand.Create(Name),
            CaptureCommand.Create(TestLab), DelayProcess(), MailProcess(), Session(),
        };
        root.Options.Add(Name);
        Examples.ShowIn(root);
        try
        {
            var parsed = root.Parse(args);
            CheckMachine(parsed);

            // After a signal, the library ends the process within 2 s. On a busy machine that is too short to end the
            // test processes, which have sessions of their own and would live on.
            return await parsed.InvokeAsync(new InvocationConfiguration
            {
                EnableDefaultExceptionHandler = false,
                ProcessTerminationTimeout = TimeSpan.FromMinutes(1),
            });
        }
        catch (LabException e)
        {
            await Console.Error.WriteLineAsync($"error: {e.Message}");
            return 1;
        }
        catch (OperationCanceledException)
        {
            await Console.Error.WriteLineAsync("stopped");
            return 130;
        }
    }

    // Help and usage errors work on any machine. Only a command that has passed this check starts a hidden one.
    private static void CheckMachine(ParseResult parsed)
    {
        var command = parsed.CommandResult.Command;
        if (command.Hidden || parsed.Action != command.Action) return;

        // test finds out later whether it needs a lab.
        if (command.Name == "test") MachineCheck.Here.RequireLinux();
        else MachineCheck.Here.RequireLabSupport();
        var path = Environment.GetEnvironmentVariable("PATH");
        Environment.SetEnvironmentVariable("PATH", Prerequisites.WithSystemFolders(path));
    }

    private static Command Up()
    {
        var large = new Option<string?>("--large")
        {
            Description = "Fills the generation single with 20,000 hosts and years of data, or with a tenth of that.",
        }.AcceptOnlyFromAmong("full", "tenth");
        var command = new Command(
            "up", "Brings a lab up, or completes one that is half up; what it needs and is missing is made.")
        {
            GenerationName, Etcd3Site, Servers, large,
        };
        command.SetAction(async (parsed, cancellation) =>
        {
            var phases = Phases.OnConsole();
            var plan = PlanOf(parsed);
            var lab = await Lifecycle.UpAsync(plan, phases, cancellation);
            if (parsed.GetValue(large) is { } size)
            {
                if (!File.Exists(Repository.StagedModule)) await Repository.StageModuleAsync(cancellation);
                await new LargeLab(lab, size == "full" ? 1 : 10).FillAsync(phases, cancellation);
            }

            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"Lab {plan.Name} is up after {phases.Total.TotalSeconds:0} s; topology file: {lab.TopologyFile}"));
            return 0;
        });
        return command;
    }

    private static Command Down()
    {
        var all = new Option<bool>("--all")
        {
            Description = "Every lab, and the root trees, saved states and tools with them.",
        };
        var command = new Command("down", "Takes a lab down and leaves nothing of it; root tree and saved state stay.")
        {
            all,
        };
        command.SetAction(async (parsed, cancellation) =>
        {
            if (parsed.GetValue(all)) await Lifecycle.PurgeAsync(cancellation);
            else await Lifecycle.DownAsync(parsed.GetValue(Name)!, cancellation);
            return 0;
        });
        return command;
    }

    private static Command Status()
    {
        var command = new Command("status", "Shows the labs, and for one each host's state and what is cut.");
        command.SetAction(
            async (parsed, cancellation) => await StatusReport.WriteAsync(parsed.GetValue(Name)!, cancellation));
        return command;
    }

    private static Command Reset()
    {
        var command = new Command("reset", "Puts a lab back to its saved state, whatever was done to it.");
        command.SetAction(async (parsed, cancellation) =>
        {
            var phases = Phases.OnConsole();
            await Lifecycle.ResetAsync(TwoSiteLab.Open(parsed.GetValue(Name)!), phases, cancellation);
            Console.WriteLine(
                string.Create(CultureInfo.InvariantCulture, $"Reset after {phases.Total.TotalSeconds:0} s"));
            return 0;
        });
        return command;
    }

    private static Command Kill()
    {
        var target = Target();
        return OnLab(new Command("kill", "Cuts the power of a host or a site.") { target },
            (lab, parsed, cancellation) => lab.KillAsync(parsed.GetRequiredValue(target), cancellation));
    }

    private static Command Start()
    {
        var target = Target();
        return OnLab(new Command("start", "Powers on a host or a site, and waits until it has booted.") { target },
            (lab, parsed, cancellation) => lab.StartAsync(parsed.GetRequiredValue(target), cancellation));
    }

    private static Command Certify()
    {
        var target = Target();
        return OnLab(
            new Command("certify", "Puts certificates for their addresses, and the keys, on replaced hosts.")
            {
                target,
            },
            (lab, parsed, cancellation) => lab.SupplyCertificatesAsync(parsed.GetRequiredValue(target), cancellation));
    }

    private static Command Cut()
    {
        var site = new Argument<string>("site") { Description = "One site." };
        var other = new Argument<string>("other") { Description = "The other." };
        return OnLab(
            new Command("cut", "Drops every packet between two sites, without a word; the operator still reaches both.")
            {
                site,
                other,
            },
            (lab, parsed, cancellation) => lab.CutAsync(
                parsed.GetRequiredValue(site), parsed.GetRequiredValue(other), cancellation));
    }

    private static Command Heal() =>
        OnLab(new Command("heal", "Undoes every cut."), (lab, _, cancellation) => lab.HealAsync(cancellation));

    private static Command Delay() => OnLink(
        new Command("delay", "Makes every packet between sites take so many milliseconds longer, each way."),
        (lab, link, cancellation) => lab.DelayAsync(link, cancellation));

    private static Command OnLink(Command command, Func<TwoSiteLab, LinkDelay, CancellationToken, Task> act)
    {
        var milliseconds = new Argument<int>("ms") { Description = "Milliseconds; 0 ends it." };
        var loss = new Option<int>("--loss") { Description = "The percentage of those packets that is dropped." };
        var management = new Option<bool>("--management")
        {
            Description = "Delays the packets that the management host sends instead.",
        };
        var s3 = new Option<bool>("--s3") { Description = "Delays the packets that the object store sends instead." };
        command.Add(milliseconds);
        command.Add(loss);
        command.Add(management);
        command.Add(s3);
        return OnLab(command, (lab, parsed, cancellation) =>
        {
            var delay = TimeSpan.FromMilliseconds(parsed.GetRequiredValue(milliseconds));
            var link = new LinkDelay(delay, parsed.GetValue(loss), parsed.GetValue(management));
            return link.LossPercent is >= 0 and <= 100
                ? act(lab, link with { IsOfObjectStore = parsed.GetValue(s3) }, cancellation)
                : throw new LabException("--loss takes a percentage from 0 to 100.");
        });
    }

    private static Command Hang()
    {
        var host = HostName();
        return OnLab(new Command("hang", "Stops a host's sshd in mid-flight: it accepts and never answers.") { host },
            (lab, parsed, _) => lab.HangAsync(parsed.GetRequiredValue(host)));
    }

    private static Command Resume()
    {
        var host = HostName();
        return OnLab(new Command("resume", "Lets a hung sshd go on.") { host },
            (lab, parsed, _) => lab.ResumeAsync(parsed.GetRequiredValue(host)));
    }

    private static Command StartEdge()
    {
        var command = new Command(
            "edge",
            "Starts a frontend, load balancer, Zabbix proxy, agent and name server at each site, until a reset.");
        command.SetAction(async (parsed, cancellation) =>
        {
            var topology = await TwoSiteLab.Open(parsed.GetValue(Name)!)
                .Edge.StartAsync(Phases.OnConsole(), cancellation);
            Console.WriteLine($"{topology} names the frontends (user Admin, password zabbix) and the DNS hook.");
            return 0;
        });
        return command;
    }

    private static Command Logs()
    {
        var host = HostName();
        var unit = new Argument<string?>("unit")
        {
            Description = "A unit's name, as systemctl has it; all units by default.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var command = new Command(
            "logs", "Shows a host's journal since its boot; of a host that is off, the end of its console.")
        {
            host,
            unit,
        };
        command.SetAction(async (parsed, cancellation) =>
        {
            var machine = TwoSiteLab.Open(parsed.GetValue(Name)!).Machine(parsed.GetRequiredValue(host));
            if (!machine.IsRunning)
            {
                Console.WriteLine(machine.ConsoleTail());
                return 0;
            }

            string[] ofUnit = parsed.GetValue(unit) is { } name ? ["--unit", name] : [];
            return await machine.Command(["journalctl", "--no-pager", "--boot", .. ofUnit], Timeout.InfiniteTimeSpan)
                .RunAttachedAsync(cancellation);
        });
        return command;
    }

    private static Command Shell()
    {
        var command = new Command(
            "shell",
            "Opens PowerShell on the lab's network, with the module imported and connected; pwsh where there is one.");
        command.SetAction(
            (parsed, cancellation) => Demo.ShellAsync(TwoSiteLab.Open(parsed.GetValue(Name)!), cancellation));
        return command;
    }

    private static Command DemoRun()
    {
        var script = new Option<string?>("--script") { Description = "A script to run in place of the examples." };
        var command = new Command(
            "demo",
            "Builds the module, brings the lab up and backs it up. Then drops a table, and brings it back.")
        {
            script, GenerationName, Etcd3Site, Servers,
        };
        command.SetAction(
            (parsed, cancellation) => Demo.RunAsync(PlanOf(parsed), parsed.GetValue(script), cancellation));
        return command;
    }

    private static Generation? NamedGeneration(ParseResult parsed) =>
        parsed.GetResult(GenerationName) is { Implicit: false }
            ? Generation.Find(parsed.GetValue(GenerationName)!)
            : null;

    // A lab that somebody works on is not taken for tests unless it is named.
    private static string TestLab(ParseResult parsed) =>
        parsed.GetResult(Name) is { Implicit: false } ? parsed.GetValue(Name)! : "test";

    /// <summary>The inner half of shell and demo, inside the lab's network; not for people.</summary>
    private static Command Session()
    {
        var script = new Option<string?>("--script");
        var examples = new Option<bool>("--examples");
        var command = new Command("session") { script, examples };
        command.Hidden = true;
        command.SetAction(async (parsed, cancellation) =>
        {
            var lab = TwoSiteLab.Open(parsed.GetValue(Name)!);
            return parsed.GetValue(examples)
                ? await Demo.RunExamplesAsync(lab, cancellation)
                : Demo.RunSession(lab, parsed.GetValue(script));
        });
        return command;
    }

    private static LabPlan PlanOf(ParseResult parsed) =>
        new(
            parsed.GetValue(Name)!,
            Generation.Find(parsed.GetValue(GenerationName)!),
            parsed.GetValue(Etcd3Site)!,
            parsed.GetValue(Servers));

    /// <summary>What delay leaves running; not for people.</summary>
    private static Command DelayProcess() => OnLink(
        new Command("delay-line") { Hidden = true },
        (lab, link, cancellation) => lab.DelayLine.RunAsync(link, cancellation));

    private static Command MailProcess() => OnLab(
        new Command("mail-sink") { Hidden = true }, (lab, _, cancellation) => new MailSink(lab).RunAsync(cancellation));

    private static Command OnLab(Command command, Func<TwoSiteLab, ParseResult, CancellationToken, Task> act)
    {
        command.SetAction(async (parsed, cancellation) =>
        {
            await act(TwoSiteLab.Open(parsed.GetValue(Name)!), parsed, cancellation);
            return 0;
        });
        return command;
    }

    private static Argument<string> HostName() => new("host") { Description = "A host's name." };

    private static Argument<string> Target() =>
        new("host-or-site") { Description = "A host's name, or a site's: A, B or C." };

    private static Command Exec()
    {
        var host = HostName();
        var argv = new Argument<string[]>("command")
        {
            Description = "The program and its arguments, after --.",
            Arity = ArgumentArity.OneOrMore,
        };
        var command = new Command("exec", "Runs a program on a host as root, without SSH, on this terminal.")
        {
            host,
            argv,
        };
        command.SetAction(async (parsed, cancellation) =>
        {
            var machine = TwoSiteLab.Open(parsed.GetValue(Name)!).Machine(parsed.GetRequiredValue(host));
            return await machine.Command(parsed.GetRequiredValue(argv), Timeout.InfiniteTimeSpan)
                .RunAttachedAsync(cancellation);
        });
        return command;
    }
}
