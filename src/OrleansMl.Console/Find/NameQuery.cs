using System.Text.RegularExpressions;

namespace OrleansMl.Console.Find;

/// <summary>A search by name. A name matches if it contains every word, in any order and case.</summary>
internal sealed partial class NameQuery(string text)
{
    private const StringComparison AnyCase = StringComparison.OrdinalIgnoreCase;

    /// <summary>The words. Control characters separate them too, because PostgreSQL rejects NUL.</summary>
    public IReadOnlyList<string> Words { get; } =
    [.. Word().Matches(text).Select(word => word.Value)];

    /// <summary>The words, separated by spaces.</summary>
    public string Text => field ??= string.Join(' ', Words);

    /// <summary>The parts of the words that every database compares alike and JSON does not escape.</summary>
    public IReadOnlyList<string> PlainParts =>
        field ??= [.. PlainPart().Matches(Text).Select(part => part.Value)];

    public bool Matches(string name) => Words.All(word => name.Contains(word, AnyCase));

    /// <summary>Returns 0 for the name that was typed, 1 for a name that starts with it, and otherwise 2. A project's prefix is optional.</summary>
    public int Rank(string name)
    {
        var unqualified = ProjectPrefix().Replace(name, "");
        if (name.Equals(Text, AnyCase) || unqualified.Equals(Text, AnyCase))
            return 0;
        return name.StartsWith(Text, AnyCase) || unqualified.StartsWith(Text, AnyCase) ? 1 : 2;
    }

    [GeneratedRegex(@"[^\s\p{Cc}]+")]
    private static partial Regex Word();

    [GeneratedRegex(@"^[^\s.]+\.")]
    private static partial Regex ProjectPrefix();

    [GeneratedRegex("[A-Za-z0-9._-]+")]
    private static partial Regex PlainPart();
}
