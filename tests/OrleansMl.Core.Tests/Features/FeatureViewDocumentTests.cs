using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Features;
using OrleansMl.Core.Tests.Training.Configuration;

namespace OrleansMl.Core.Tests.Features;

public sealed class FeatureViewDocumentTests
{
    private const string Table = "dataset: d, keys: [k], time: t";

    [Fact]
    public void Earlier_and_standard_spellings_describe_the_same_view_version()
    {
        var earlier = FeatureViewDocument.Parse(
            $"{{ {Table}, known: a, valid: 2d, features: [{{ name: x, take: sum, over: 7d }}] }}"
        );
        var standard = FeatureViewDocument.Parse(
            $"{{ {Table}, available_at: a, ttl: 2d, features: [{{ name: x, aggregation: sum, window: 7d }}] }}"
        );

        Assert.Equal(("a", TimeSpan.FromDays(7)), (standard.Known, standard.Features[0].Over));
        Assert.Equal(earlier.Meaning, standard.Meaning);
    }

    [Theory]
    [InlineData($"{Table}, ttl: 1d, valid: 2d", "'valid' is an alternative spelling of 'ttl'")]
    [InlineData($"{Table}, event_id: [e], corrections: false", "has 'corrections: false'")]
    [InlineData("dataset: d, keys: [k], features: [{ name: x, over: 1d }]", "needs an event time")]
    [InlineData("view: v, gap: 1d", "Remove the key")]
    public void Contradictory_keys_are_rejected(string keys, string expected)
    {
        Assert.False(FeatureViewDocument.TryParse($"{{ {keys} }}", out _, out var errors));
        Assert.Contains(expected, Assert.Single(errors).Message);
    }

    [Fact]
    public void A_table_that_cannot_store_publication_times_is_rejected_with_the_remedies()
    {
        var view = FeatureViewDocument.Parse($"{{ {Table}, topic: tx }}");
        DatasetColumn[] schema =
        [
            new() { Name = "k", Kind = ColumnKind.Text },
            new() { Name = "t", Kind = ColumnKind.Date },
            new() { Name = "x", Kind = ColumnKind.Number },
        ];

        var error = Assert.Throws<InvalidInputException>(() =>
            FeatureViewPlan.Of(view, "d@1", schema)
        );

        Assert.Contains("Add a timestamp column 'published_at'", error.Message);
        Assert.Contains("include events that had not arrived yet", error.Message);
    }

    [Fact]
    public void The_schema_and_the_reference_list_both_spellings()
    {
        var schema = Declarations.Of(typeof(FeatureViewDocument)).ToJsonSchema()["properties"]!;

        Assert.Null(schema["ttl"]!["deprecated"]);
        Assert.True((bool)schema["valid"]!["deprecated"]!);
        Assert.Contains(
            "Earlier spelling: `valid`.",
            ReferenceTables.Of(typeof(FeatureViewDocument))
        );
    }
}
