using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Features;

namespace OrleansMl.Core.Tests.Features;

public sealed class FeatureViewDocumentTests
{
    private const string Table = "dataset: d, keys: [k], time: t";

    [Theory]
    [InlineData($"{Table}, valid: 2d", "unknown key 'valid'")]
    [InlineData($"{Table}, event_id: [e], corrections: false", "has 'corrections: false'")]
    [InlineData(
        "dataset: d, keys: [k], features: [{ name: x, window: 1d }]",
        "needs an event time"
    )]
    [InlineData("view: v, gap: 1d", "Remove the key")]
    public void Unknown_and_contradictory_keys_are_rejected(string keys, string expected)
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
}
