using YamlDotNet.Core;
using YamlDotNet.Core.Events;
using YamlDotNet.Serialization;
using ZabbixDR.Engine.Yaml;

namespace ZabbixDR.Engine.Etcd.Config;

/// <summary>
/// etcd's configuration file, in YAML or JSON (server/embed/config.go, configYAML). Its keys are the names of the
/// flags, in any case, except for two sections on TLS. Of two equal keys, the last one counts.
/// </summary>
/// <param name="Node">The node, for errors.</param>
/// <param name="Path">The file, for errors.</param>
/// <param name="Text">Its content; null if it does not exist.</param>
internal sealed record EtcdConfigFile(string Node, string Path, string? Text)
{
    /// <summary>The settings, by the names of their flags.</summary>
    /// <exception cref="DrException"><c>EtcdConfigFileUnreadable</c>.</exception>
    public Dictionary<string, string> Settings()
    {
        var settings = new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase);
        var root = Load();
        Take("", root);
        Take("", root.GetValueOrDefault("client-transport-security"));
        Take("peer-", root.GetValueOrDefault("peer-transport-security"));
        return settings;

        void Take(string prefix, object? section)
        {
            foreach (var (key, value) in section as Dictionary<object, object?> ?? [])
            {
                settings[$"{prefix}{key}"] = value switch
                {
                    List<object?> outputs when key is "log-outputs" => string.Join(',', outputs),
                    Dictionary<object, object?> => "{}",
                    _ => value as string ?? "",
                };
            }
        }
    }

    /// <summary>The content with changed settings. All others keep their form, and so their type.</summary>
    /// <param name="changes">The values by key. An empty one removes the setting.</param>
    /// <exception cref="DrException"><c>EtcdConfigFileUnreadable</c>.</exception>
    public string With(IReadOnlyDictionary<string, string> changes)
    {
        _ = Load();
        using var result = new StringWriter { NewLine = "\n" };
        var (parser, emitter) = (new Parser(new StringReader(Text!)), new Emitter(result));
        emitter.Emit(parser.Consume<StreamStart>());
        emitter.Emit(parser.Consume<DocumentStart>());
        emitter.Emit(parser.Consume<MappingStart>());
        while (parser.TryConsume<Scalar>(out var key))
        {
            List<ParsingEvent> setting = [key, parser.Consume<ParsingEvent>()];
            for (var depth = setting[^1].NestingIncrease; depth > 0; depth += setting[^1].NestingIncrease)
            {
                setting.Add(parser.Consume<ParsingEvent>());
            }

            if (!changes.Keys.Contains(key.Value, StringComparer.OrdinalIgnoreCase))
            {
                // The emitter may write a missing value as an empty string, which etcd refuses for a number.
                setting.ForEach(part => emitter.Emit(
                    part is Scalar { Value: "", Style: ScalarStyle.Plain } ? new Scalar("null") : part));
            }
        }

        foreach (var (key, value) in changes.Where(change => change.Value.Length > 0))
        {
            emitter.Emit(new Scalar(key));
            emitter.Emit(new Scalar(value));
        }

        emitter.Emit(new MappingEnd());
        emitter.Emit(new DocumentEnd(isImplicit: true));
        emitter.Emit(new StreamEnd());
        return result.ToString();
    }

    private Dictionary<object, object?> Load()
    {
        try
        {
            YamlShape.Require(Text ?? throw EtcdConfigFileUnreadable("there is no such file", null));
            return new Deserializer().Deserialize<object?>(Text) as Dictionary<object, object?>
                ?? throw EtcdConfigFileUnreadable("it is not a mapping of settings", null);
        }
        catch (YamlException error)
        {
            // The library's own message may quote the file.
            throw EtcdConfigFileUnreadable($"line {error.Start.Line} is not YAML", error);
        }
    }

    /// <error>etcd's configuration file is missing or invalid.</error>
    private DrException EtcdConfigFileUnreadable(string found, Exception? cause) => DrException.Of(
        DrErrorKind.Precondition,
        Node,
        $"Reading etcd's configuration {Path}",
        found,
        "Correct the file, or its name in the unit: etcd would not start with it.",
        cause);
}
