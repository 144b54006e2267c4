using System.Text;
using OrleansMl.Silo.Tests.Serving.Fuzzing;

namespace OrleansMl.Silo.Tests.Parsers;

/// <summary>Generates text from rules, each of which is a symbol and its alternatives, separated by <c>¦</c>.</summary>
/// <remarks>
/// <c>§E</c> expands the rule E, whose first alternative must end the recursion. <c>⟦…⟧</c> is expanded a few times. <c>«…»</c> is copied,
/// rarely very often, and equally often throughout an alternative, so that it can nest.
/// </remarks>
internal sealed class Grammar(
    int maxDepth,
    int maxLength,
    params (char Symbol, string Alternatives)[] rules
)
{
    private readonly Dictionary<char, string[]> _rules = rules.ToDictionary(
        rule => rule.Symbol,
        rule => rule.Alternatives.Split('¦').Select(text => text.Trim('\r', '\n')).ToArray()
    );

    /// <summary>Draws a number of repetitions.</summary>
    public static int Count(FuzzRandom random) =>
        random.Next(1_000) switch
        {
            0 => random.Pick([6_000, 100_000]),
            < 15 => random.Pick([30, 99, 240, 900]),
            _ => 1 + random.Next(3),
        };

    public string Expand(char symbol, FuzzRandom random)
    {
        var text = new StringBuilder();
        Write(random.Pick(_rules[symbol]), text, random, depth: 0);
        return text.Replace('¶', '\n').ToString();
    }

    private void Write(ReadOnlySpan<char> rule, StringBuilder text, FuzzRandom random, int depth)
    {
        var copies = Count(random);
        while (rule.IndexOfAny('§', '«', '⟦') is >= 0 and var at)
        {
            text.Append(rule[..at]);
            var mark = rule[at];
            rule = rule[(at + 1)..];
            var end = mark == '§' ? 0 : rule.IndexOf(mark == '«' ? '»' : '⟧');
            if (mark == '§')
                Write(
                    depth < maxDepth ? random.Pick(_rules[rule[0]]) : _rules[rule[0]][0],
                    text,
                    random,
                    depth + 1
                );
            else if (mark == '⟦')
            {
                for (var i = random.Next(5); i > 0; i--)
                    Write(rule[..end], text, random, depth);
            }
            else
            {
                var part = new StringBuilder();
                Write(rule[..end], part, random, depth);
                for (var i = 0; i < copies && text.Length < maxLength; i++)
                    text.Append(part);
            }

            rule = rule[(end + 1)..];
        }

        text.Append(rule);
    }
}
