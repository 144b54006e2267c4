namespace OrleansMl.Core.Tracking.Search;

/// <summary>One comparison of a filter. A missing value matches only <c>IS NULL</c>.</summary>
/// <param name="Field">The left side.</param>
/// <param name="Operator">The comparator.</param>
public sealed record SearchClause(SearchField Field, SearchOperator Operator)
{
    /// <summary>The right side, if the field is a string.</summary>
    public string Text { get; init; } = "";

    /// <summary>The right side, if the field is numeric.</summary>
    public double Number { get; init; }

    /// <summary>The right side of <c>IN</c> and <c>NOT IN</c>.</summary>
    public IReadOnlyList<string> List { get; init; } = [];

    /// <summary>Evaluates the clause for a string, an integer, a double or a missing value.</summary>
    public bool Matches(object? value) =>
        value switch
        {
            null => Operator == SearchOperator.IsNull,
            _ when Operator is SearchOperator.IsNull or SearchOperator.IsNotNull => Operator
                == SearchOperator.IsNotNull,
            string text => MatchesText(text),
            _ => MatchesNumber(
                Convert.ToDouble(value, System.Globalization.CultureInfo.InvariantCulture)
            ),
        };

    private bool MatchesNumber(double value) =>
        Operator switch
        {
            SearchOperator.Equal => value == Number,
            SearchOperator.NotEqual => value != Number,
            SearchOperator.Less => value < Number,
            SearchOperator.LessOrEqual => value <= Number,
            SearchOperator.Greater => value > Number,
            SearchOperator.GreaterOrEqual => value >= Number,
            _ => false,
        };

    private bool MatchesText(string value) =>
        Operator switch
        {
            SearchOperator.Equal => value == Text,
            SearchOperator.NotEqual => value != Text,
            SearchOperator.Like => IsLike(value, Text),
            SearchOperator.LikeIgnoringCase => IsLike(
                value.ToUpperInvariant(),
                Text.ToUpperInvariant()
            ),
            SearchOperator.Contains => value.Contains(Text, StringComparison.OrdinalIgnoreCase),
            SearchOperator.In => List.Contains(value),
            SearchOperator.NotIn => !List.Contains(value),
            _ => false,
        };

    // Backtracks only to the latest %, so no pattern takes exponential time.
    private static bool IsLike(string value, string pattern)
    {
        var at = 0;
        var next = 0;
        var afterWildcard = -1;
        var retryAt = 0;
        while (at < value.Length)
        {
            if (next < pattern.Length && pattern[next] == '%')
            {
                afterWildcard = ++next;
                retryAt = at;
            }
            else if (next < pattern.Length && pattern[next] == '_')
            {
                at = at + (char.IsSurrogatePair(value, at) ? 2 : 1);
                next = next + 1;
            }
            else if (next < pattern.Length && pattern[next] == value[at])
            {
                at = at + 1;
                next = next + 1;
            }
            else if (afterWildcard >= 0)
            {
                at = ++retryAt;
                next = afterWildcard;
            }
            else
                return false;
        }
        return !pattern.AsSpan(next).ContainsAnyExcept('%');
    }
}
