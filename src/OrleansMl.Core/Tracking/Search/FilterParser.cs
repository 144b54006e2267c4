using System.Globalization;
using OrleansMl.Contracts;

namespace OrleansMl.Core.Tracking.Search;

/// <summary>Parses one filter: comparisons joined by <c>AND</c>.</summary>
internal sealed class FilterParser(SearchGrammar grammar, string filter)
{
    private const int MaxClauses = 50;
    public const int MaxPatternLength = 1000;

    // Where one spelling begins with another, the longer comes first.
    private static readonly (string Text, SearchOperator Operator)[] Comparators =
    [
        ("!=", SearchOperator.NotEqual),
        ("<=", SearchOperator.LessOrEqual),
        (">=", SearchOperator.GreaterOrEqual),
        ("=", SearchOperator.Equal),
        ("<", SearchOperator.Less),
        (">", SearchOperator.Greater),
        ("LIKE", SearchOperator.Like),
        ("ILIKE", SearchOperator.LikeIgnoringCase),
        ("IN", SearchOperator.In),
        ("NOT IN", SearchOperator.NotIn),
        ("IS NULL", SearchOperator.IsNull),
        ("IS NOT NULL", SearchOperator.IsNotNull),
    ];

    private readonly SearchScanner _scanner = new(filter);

    public List<SearchClause> Parse()
    {
        List<SearchClause> clauses = [];
        do
        {
            if (clauses.Count == MaxClauses)
                throw new InvalidInputException(
                    $"The filter has more than {MaxClauses} comparisons. Use IN for a list of values."
                );
            clauses.Add(ParseClause());
        } while (_scanner.TakeWords("AND"));

        return _scanner.Rest.IsEmpty
            ? clauses
            : throw Malformed("AND or the end of the filter (OR is not supported)");
    }

    private SearchClause ParseClause()
    {
        var (prefix, key) = _scanner.TakeName()
            ?? throw Malformed("a name such as tags.team or tags.`my key`");
        var (text, comparator) = Array.Find(Comparators, each =>
            char.IsLetter(each.Text[0]) ? _scanner.TakeWords(each.Text) : _scanner.Take(each.Text)
        );
        if (text is null)
            throw Malformed("a comparator such as =, !=, > or LIKE");

        var field = grammar.Resolve(prefix, key, isSortKey: false);
        if (!Allows(field, comparator))
        {
            var allowed = Comparators
                .Where(each => Allows(field, each.Operator))
                .Select(each => each.Text);
            throw new InvalidInputException(
                $"Invalid comparator '{text}' for {Describe(field)}: expected one of {string.Join(", ", allowed)}."
            );
        }

        var clause = new SearchClause(field, comparator);
        return comparator switch
        {
            SearchOperator.IsNull or SearchOperator.IsNotNull => clause,
            SearchOperator.In or SearchOperator.NotIn => clause with { List = ParseList() },
            _ when grammar.IsNumeric(field) => clause with { Number = ParseNumber(field) },
            _ => clause with { Text = ParseText(field, comparator) },
        };
    }

    private bool Allows(SearchField field, SearchOperator comparator) =>
        comparator switch
        {
            SearchOperator.Equal or SearchOperator.NotEqual => true,
            SearchOperator.IsNull or SearchOperator.IsNotNull => field.Kind
                is SearchFieldKind.Tag
                    or SearchFieldKind.Param,
            SearchOperator.Like
            or SearchOperator.LikeIgnoringCase
            or SearchOperator.In
            or SearchOperator.NotIn => !grammar.IsNumeric(field),
            _ => grammar.IsNumeric(field),
        };

    private double ParseNumber(SearchField field)
    {
        var found = _scanner.Rest.ToString();
        var text =
            field.Kind == SearchFieldKind.Attribute
                ? _scanner.TakeQuoted() ?? _scanner.TakeBare()
                : _scanner.TakeBare();
        return
            double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number)
            && !double.IsNaN(number)
            ? number
            : throw new InvalidInputException(
                $"Expected numeric value type for {Describe(field)}, got: {found}"
            );
    }

    private string ParseText(SearchField field, SearchOperator comparator)
    {
        var text = _scanner.TakeQuoted()
            ?? throw new InvalidInputException(
                $"Expected a quoted string value for {Describe(field)}, such as '0.1', got: {_scanner.Rest}"
            );
        if (comparator is SearchOperator.Like or SearchOperator.LikeIgnoringCase)
            TrackingRules.CheckLength(text, MaxPatternLength, "LIKE pattern");
        return text;
    }

    private List<string> ParseList()
    {
        const string Expected = "a non-empty list of string values such as ('a', 'b')";
        if (!_scanner.Take("("))
            throw Malformed(Expected);

        List<string> values = [];
        do
        {
            values.Add(_scanner.TakeQuoted() ?? throw Malformed(Expected));
        } while (_scanner.Take(",") && _scanner.Rest is not [')', ..]);

        return _scanner.Take(")") ? values : throw Malformed(Expected);
    }

    private static string Describe(SearchField field) =>
        $"{field.Kind.ToString().ToLowerInvariant()} '{field.Key}'";

    private InvalidInputException Malformed(string expected) =>
        new(
            $"Invalid clause(s) in filter string: expected {expected}, got {(_scanner.Rest.IsEmpty ? "nothing" : $"\"{_scanner.Rest}\"")}. The filter was: {filter}"
        );
}
