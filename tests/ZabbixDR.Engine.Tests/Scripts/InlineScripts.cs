using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace ZabbixDR.Engine.Tests.Scripts;

/// <summary>A shell script that is a C# string, with the constants that it uses filled in.</summary>
internal sealed record InlineScript(string File, int Line, string Text);

/// <summary>
/// Finds the shell scripts among the strings of C# sources. A script needs no mark, so none can be forgotten: a string
/// counts if it follows <c>"sh", "-c"</c>, or if it has a shell's expansion or redirection.
/// </summary>
internal sealed partial class InlineScripts
{
    // Stands for a value that only the running program knows. It is valid as a command and as an argument.
    private const string Unknown = "value";

    private readonly List<SyntaxNode> _roots;
    private readonly ILookup<string, VariableDeclaratorSyntax> _declarations;

    private InlineScripts(IEnumerable<(string File, string Text)> sources)
    {
        _roots = [.. sources.Select(source => CSharpSyntaxTree.ParseText(source.Text, path: source.File).GetRoot())];
        _declarations = _roots.SelectMany(root => root.DescendantNodes().OfType<VariableDeclaratorSyntax>())
            .Where(variable => variable.Initializer is not null).ToLookup(variable => variable.Identifier.Text);
    }

    public static IReadOnlyList<InlineScript> InEngine([CallerFilePath] string here = "") => In(
        from file in Directory.GetFiles(
            Path.Combine(Path.GetDirectoryName(here)!, "../../../src"),
            "*.cs",
            SearchOption.AllDirectories)
        where !file.Contains("/obj/", StringComparison.Ordinal)
        where file.Split('/').Any(folder => folder is "ZabbixDR.Engine" or "ZabbixDR.Engine.Assessment")
        select (Path.GetFileName(file), File.ReadAllText(file)));

    /// <summary>The scripts. A fragment is left out if another script has it filled in.</summary>
    public static IReadOnlyList<InlineScript> In(IEnumerable<(string File, string Text)> sources)
    {
        var search = new InlineScripts(sources);
        var parts = new HashSet<SyntaxNode>();
        var scripts = search.Find(parts).ToList();
        return [.. scripts.Where(one => !parts.Contains(one.Node)).Select(one => one.Script).Distinct()];
    }

    private IEnumerable<(SyntaxNode Node, InlineScript Script)> Find(HashSet<SyntaxNode> parts)
    {
        foreach (var root in _roots)
        {
            var strings = root.DescendantNodes(node => !IsString(node) && !IsPattern(node)).Where(IsString);
            var commands = ShellArguments(root).Select(argument => Declared(argument) ?? argument).ToHashSet();
            foreach (var node in strings.Union(commands.Where(command => command is BinaryExpressionSyntax)))
            {
                var used = new HashSet<SyntaxNode>();
                var text = Text(node, used);
                if (!commands.Contains(node) && (!HasShellSyntax().IsMatch(text) || IsOther().IsMatch(text))) continue;
                parts.UnionWith(used);
                var line = node.GetLocation().GetLineSpan().StartLinePosition.Line + 1;
                yield return (node, new InlineScript(node.SyntaxTree.FilePath, line, text));
            }
        }
    }

    private static bool IsString(SyntaxNode node) => node switch
    {
        InterpolatedStringExpressionSyntax => true,
        BinaryExpressionSyntax sum when sum.IsKind(SyntaxKind.AddExpression) =>
            IsString(sum.Left) || IsString(sum.Right),
        InvocationExpressionSyntax { ArgumentList.Arguments: [var first, ..] } call =>
            first.GetFirstToken().Value is "; " && $"{call.Expression}" == "string.Join",
        _ => node.IsKind(SyntaxKind.StringLiteralExpression),
    };

    // Regular expressions and their replacements have dollar signs too.
    private static bool IsPattern(SyntaxNode node) => node is AttributeSyntax or ArgumentListSyntax
    {
        Parent: InvocationExpressionSyntax
        {
            Expression: MemberAccessExpressionSyntax { Name.Identifier.Text: "Replace" or "Result" },
        },
    };

    private static IEnumerable<SyntaxNode> ShellArguments(SyntaxNode root) =>
        from option in root.DescendantTokens()
        where option.Value is "-c" or "-ec"
        let before = option.GetPreviousToken()
        let program = (before.IsKind(SyntaxKind.OpenBracketToken) ? before.GetPreviousToken() : before)
            .GetPreviousToken()
        where program.Value is "sh" or "bash" or "/bin/sh"
        from argument in option.Parent!.Parent!.Parent!.ChildNodes()
            .SkipWhile(sibling => sibling != option.Parent.Parent).Skip(1).Take(1)
        select argument.ChildNodes().Last();

    private string Text(SyntaxNode node, HashSet<SyntaxNode> used) => node switch
    {
        LiteralExpressionSyntax literal => literal.Token.ValueText,
        InterpolatedStringTextSyntax text => Unescaped(text),
        InterpolationSyntax hole => Text(hole.Expression, used),
        InterpolatedStringExpressionSyntax whole => string.Concat(whole.Contents.Select(part => Text(part, used))),
        BinaryExpressionSyntax sum when sum.IsKind(SyntaxKind.AddExpression) =>
            Text(sum.Left, used) + Text(sum.Right, used),
        InvocationExpressionSyntax join when IsString(join) =>
            string.Join("; ", join.ArgumentList.Arguments.Skip(1).Select(line => Text(line.Expression, used))),
        CollectionExpressionSyntax lines => string.Join(
            "; ", lines.Elements.OfType<ExpressionElementSyntax>().Select(line => Part(line.Expression, used))),
        InvocationExpressionSyntax { Expression: MemberAccessExpressionSyntax { Name.Identifier.Text: "TrimEnd" } trim }
            => Part(trim.Expression, used),
        // The other branch is checked as a script of its own.
        ConditionalExpressionSyntax choice => Part(choice.WhenTrue, used),
        _ when Declared(node) is { } value => Part(value, used),
        _ => Unknown,
    };

    private string Part(SyntaxNode value, HashSet<SyntaxNode> used)
    {
        used.Add(value);
        return Text(value, used);
    }

    // The nearest declaration of a name, or the member of another type.
    private ExpressionSyntax? Declared(SyntaxNode node) => (node switch
    {
        IdentifierNameSyntax name => name.Ancestors().SelectMany(scope => _declarations[name.Identifier.Text]
            .Where(variable => variable.Parent!.Parent!.Parent == scope)).FirstOrDefault(),
        MemberAccessExpressionSyntax member => _declarations[member.Name.Identifier.Text].FirstOrDefault(
            variable => variable.Parent!.Parent!.Parent is TypeDeclarationSyntax type
                && type.Identifier.Text == $"{member.Expression}"),
        _ => null,
    })?.Initializer!.Value;

    // Only a string that is not raw doubles its braces.
    private static string Unescaped(InterpolatedStringTextSyntax text) =>
        text.Parent!.GetLastToken().IsKind(SyntaxKind.InterpolatedStringEndToken)
            ? text.TextToken.ValueText.Replace("{{", "{", StringComparison.Ordinal)
                .Replace("}}", "}", StringComparison.Ordinal)
            : text.TextToken.ValueText;

    [GeneratedRegex(@"\$[a-z0-9@*#?{(]|\$[A-Z][A-Z_]+\b|> ?/dev/null|2>&1|\bcommand -v\b")]
    private static partial Regex HasShellSyntax();

    // SQL, PowerShell, and what cannot begin a command: a word or an option of another text.
    [GeneratedRegex(@"^(SELECT|BEGIN) |\$(true|false|null)\b|^\$|^ --|\{\$ZABBIXDR\.")]
    private static partial Regex IsOther();
}
