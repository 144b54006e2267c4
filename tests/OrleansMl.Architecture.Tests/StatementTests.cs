using System.Text.RegularExpressions;

namespace OrleansMl.Architecture.Tests;

/// <summary>One statement does one thing. Values are assigned together only if one reads an earlier target, as in a swap.</summary>
public sealed partial class StatementTests
{
    [Fact]
    public void No_statement_assigns_a_tuple_of_independent_values()
    {
        var violations =
            from path in SourceTree.Files("*.cs").Concat(SourceTree.Files("*.razor"))
            where path.StartsWith("src/", StringComparison.Ordinal)
            from targets in FindIndependent(File.ReadAllText(Path.Combine(SourceTree.Root, path)))
            select $"{path}: assign {targets} in separate statements.";

        var report = string.Join('\n', violations);
        Assert.True(report.Length == 0, report);
    }

    [Theory]
    [InlineData("var (rows, name) = (0, Find(a, b));", true)]
    [InlineData("(_low, _high) = (\n    Min(_low, x),\n    Max(_high, x)\n);", true)]
    [InlineData("(Id, Name) = (id, other.Id);", true)]
    [InlineData("(order[i], order[j]) = (order[j], order[i]);", false)]
    [InlineData("var (low, high) = Range(a, b);", false)]
    [InlineData("var (low, high) = (await ReadAsync(a, b)).Range;", false)]
    [InlineData("var (low, high) = (a, b) switch { _ => range };", false)]
    public void A_planted_assignment_is_found(string code, bool isViolation) =>
        Assert.Equal(isViolation, FindIndependent(code).Any());

    private static IEnumerable<string> FindIndependent(string code)
    {
        // Few files have a candidate, and this search is much cheaper than the pattern.
        if (!code.Contains(") = (", StringComparison.Ordinal))
            return [];

        return from match in TupleAssignment().Matches(code)
            let targets = ElementsOf(match, "target")
            let values = ElementsOf(match, "value")
            where
                !targets
                    .Where((target, i) => values.Skip(i + 1).Any(value => Reads(value, target)))
                    .Any()
            select string.Join(", ", targets);
    }

    private static string[] ElementsOf(Match match, string side) =>
        [.. match.Groups[side].Captures.Select(element => element.Value.Trim())];

    private static bool Reads(string value, string target) =>
        Regex.IsMatch(value, $@"(?<![\w.]){Regex.Escape(target)}(?!\w)");

    /// <summary>Text up to the next comma or closing bracket that is not nested.</summary>
    private const string Element =
        @"(?>(?:[^()\[\],;]|(?<open>[(\[])|(?<-open>[)\]])|(?(open),|(?!)))+)";

    [GeneratedRegex(
        $@"\((?:(?<target>{Element}),)+(?<target>{Element})\) = \((?:(?<value>{Element}),)+(?<value>{Element})\)\s*[;,)]",
        RegexOptions.ExplicitCapture
    )]
    private static partial Regex TupleAssignment();
}
