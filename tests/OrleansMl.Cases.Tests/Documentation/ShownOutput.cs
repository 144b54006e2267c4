using System.Text.RegularExpressions;

namespace OrleansMl.Cases.Tests.Documentation;

/// <summary>Compares the output that a page shows with what its commands printed.</summary>
internal static partial class ShownOutput
{
    /// <summary>Fails with every line of the <c>output</c> and <c>sample</c> blocks that was not printed.</summary>
    public static void AssertPrinted(IEnumerable<ManualBlock> blocks, string printed)
    {
        var missing = blocks
            .Where(block => block.IsOutput)
            .SelectMany(block =>
                block
                    .Text.Split('\n')
                    .Where(line => !IsPrinted(line, printed, numbersVary: block.Mark == "sample"))
                    .Select(line => $"{block.Page}:{block.Line}: {line}")
            )
            .ToList();

        if (missing.Count > 0)
            Assert.Fail($"Not printed:\n{string.Join('\n', missing)}\n\nPrinted:\n{printed}");
    }

    /// <summary>Returns whether one printed line contains the shown line. Column widths are ignored, and an ellipsis stands for any text.</summary>
    public static bool IsPrinted(string shown, string printed, bool numbersVary)
    {
        var fragments = Normalize(shown, numbersVary).Split('…', StringSplitOptions.TrimEntries);

        return Normalize(printed, numbersVary)
            .Split('\n')
            .Any(line => ContainsInOrder(line, fragments));
    }

    private static bool ContainsInOrder(string line, string[] fragments)
    {
        var from = 0;
        foreach (var fragment in fragments)
        {
            var at = line.IndexOf(fragment, from, StringComparison.Ordinal);
            if (at < 0)
                return false;
            from = at + fragment.Length;
        }
        return true;
    }

    private static string Normalize(string text, bool numbersVary) =>
        Spaces().Replace(numbersVary ? Number().Replace(text, "#") : text, " ");

    [GeneratedRegex(" +")]
    private static partial Regex Spaces();

    [GeneratedRegex(@"(?:(?<!\w)-)?\d+(?:[.,]\d+)*(?:[eE]-\d+)?")]
    private static partial Regex Number();
}
