using OrleansMl.Contracts;
using OrleansMl.Core.Tracking.Search;

namespace OrleansMl.Core.Tests.Tracking;

public sealed class SearchGrammarTests
{
    [Theory]
    [InlineData("metrics.val/f1-macro>=-1e-3", "Metric val/f1-macro GreaterOrEqual -0.001")]
    [InlineData("tags.mlflow.parentRunId = \"a AND b\"", "Tag mlflow.parentRunId Equal a AND b")]
    [InlineData("`params`.`max depth` ilike 'it''s%'", "Param max depth LikeIgnoringCase it's%")]
    [InlineData(
        "attributes.`Run name` != '' and created < 5",
        "Attribute run_name NotEqual ; Attribute start_time Less 5"
    )]
    [InlineData("run_id not  in ('A', \"b\",)", "Attribute run_id NotIn A|b")]
    [InlineData("tags.\"a b\" IS NOT NULL", "Tag a b IsNotNull ")]
    public void A_filter_is_read_as_its_clauses(string filter, string expected)
    {
        var clauses = SearchGrammar
            .Runs.ParseFilter(filter)
            .Select(clause =>
                FormattableString.Invariant(
                    $"{clause.Field.Kind} {clause.Field.Key} {clause.Operator} {clause.Text}{string.Join('|', clause.List)}{clause.Number:0.###;-0.###;''}"
                )
            );

        Assert.Equal(expected, string.Join("; ", clauses));
    }

    [Theory]
    [InlineData("metrics.a > 1 OR metrics.b > 1", "OR is not supported")]
    [InlineData("metrics.a > '1'", "Expected numeric value type for metric 'a'")]
    [InlineData("params.depth = 3", "Expected a quoted string value for param 'depth'")]
    [InlineData("params.depth > '3'", "Invalid comparator '>'")]
    [InlineData("params.a = 'open", "Expected a quoted string")]
    [InlineData("accuracy > 1", "Invalid attribute key 'accuracy'")]
    [InlineData("metrix.a > 1", "Invalid entity type 'metrix'")]
    [InlineData("run_id IN ()", "non-empty list")]
    [InlineData("tags.a = 'b' AND", "got nothing")]
    public void An_invalid_filter_is_rejected_with_the_reason(string filter, string reason) =>
        Assert.Contains(
            reason,
            Assert
                .Throws<InvalidInputException>(() => SearchGrammar.Runs.ParseFilter(filter))
                .Message,
            StringComparison.Ordinal
        );

    [Theory]
    [InlineData(true, "1 2 NaN none")]
    [InlineData(false, "2 1 NaN none")]
    public void NaN_follows_the_numbers_and_missing_values_come_last(
        bool isAscending,
        string expected
    )
    {
        double?[] values = [null, 2, double.NaN, 1];

        var sorted = values.Search([], [new SortKey(default, isAscending)], (value, _) => value);

        Assert.Equal(
            expected,
            string.Join(
                ' ',
                sorted.Select(value => FormattableString.Invariant($"{(object?)value ?? "none"}"))
            )
        );
    }
}
