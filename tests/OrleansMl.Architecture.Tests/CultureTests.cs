using System.Text.RegularExpressions;

namespace OrleansMl.Architecture.Tests;

public sealed partial class CultureTests
{
    /// <summary>The analyzers accept a provider that is null or optional, although it stands for the application's culture.</summary>
    [Fact]
    public void No_number_is_parsed_or_formatted_with_a_null_provider()
    {
        Assert.Matches(NullProvider(), "double.TryParse(text, NumberStyles.Float, null, out _)");
        Assert.Matches(NullProvider(), "number.TryFormat(buffer, out var length);");

        var offenders = SourceTree
            .Files("*.cs")
            .Where(path => path.StartsWith("src/", StringComparison.Ordinal))
            .SelectMany(path =>
                NullProvider()
                    .Matches(File.ReadAllText(Path.Combine(SourceTree.Root, path)))
                    .Select(match => $"{path}: {match.Value}")
            );

        Assert.Empty(offenders);
    }

    [GeneratedRegex(
        @"(NumberStyles\.\w+,|\b(int|long|float|double|Convert)\.\w+\([^;]*provider:|string\.Create\()\s*null\b|(?<!Utf8Formatter)\.TryFormat\((?![^;]*InvariantCulture)"
    )]
    private static partial Regex NullProvider();
}
