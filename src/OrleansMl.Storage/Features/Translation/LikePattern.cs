using System.Text;
using OrleansMl.Storage.Features.Syntax;

namespace OrleansMl.Storage.Features.Translation;

/// <summary>Matches LIKE patterns by code point and case-sensitively, without recursion.</summary>
internal static class LikePattern
{
    private const int AnyRun = -1;
    private const int AnyOne = -2;

    public static bool IsMatch(string text, string pattern, string escape)
    {
        var items = Compile(pattern, escape);
        int[] characters = [.. text.EnumerateRunes().Select(rune => rune.Value)];

        // After a mismatch it is enough to let the latest % take one more character.
        var item = 0;
        var position = 0;
        var lastRun = -1;
        var runEnd = 0;
        for (var steps = 0; position < characters.Length; steps++)
        {
            if (steps > TextSearch.MaxSteps)
                throw TextSearch.TooSlow(characters.Length, items.Count);

            var expected = item < items.Count ? items[item] : int.MinValue;
            if (expected is AnyRun)
            {
                lastRun = item++;
                runEnd = position;
            }
            else if (expected is AnyOne || expected == characters[position])
            {
                item = item + 1;
                position = position + 1;
            }
            else if (lastRun >= 0)
            {
                item = lastRun + 1;
                position = ++runEnd;
            }
            else
                return false;
        }

        return items.Skip(item).All(rest => rest is AnyRun);
    }

    private static List<int> Compile(string pattern, string escape)
    {
        Rune[] escapes = [.. escape.EnumerateRunes().Take(2)];
        if (escapes.Length > 1)
            throw new SqlExpressionException(
                $"ESCAPE needs one character, got {SqlExpressionException.Show(escape)}"
            );

        List<int> items = [];
        var isEscaped = false;
        foreach (var rune in pattern.EnumerateRunes())
        {
            if (!isEscaped && escapes.Contains(rune))
            {
                isEscaped = true;
                continue;
            }

            items.Add(
                (isEscaped, rune.Value) switch
                {
                    (false, '%') => AnyRun,
                    (false, '_') => AnyOne,
                    _ => rune.Value,
                }
            );
            isEscaped = false;
        }

        return isEscaped
            ? throw new SqlExpressionException(
                "a LIKE pattern must not end with its escape character"
            )
            : items;
    }
}
