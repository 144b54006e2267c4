using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;

namespace OrleansMl.Core.Tests.Training.Architectures;

public sealed class UndeclaredCategoriesTests
{
    [Theory]
    [InlineData("Bern, Oslo", false)]
    [InlineData("Bern, oslo, Riga", true)]
    public void A_misspelled_category_gets_a_note_but_an_omitted_rare_one_does_not(
        string declared,
        bool hasNote
    )
    {
        var customers = Manifests.Of(
            "customers",
            Manifests.Values("city", ColumnKind.Text, ("Bern", 600), ("Oslo", 390), ("Riga", 10)),
            Manifests.Values("segment", ColumnKind.Text, ("gold", 300), ("none", 700))
        );
        var yaml = $$"""
            model: m
            dataset: customers
            input_features: [{ name: city, type: category }]
            output_features: [{ name: segment, type: category }]
            privacy: { epsilon: 3, columns: { city: { values: [{{declared}}] }, segment: { values: [gold, none] } } }
            """;

        var config = TrainingConfigParser.Parse(yaml);
        var plan = TrainingPlanner.Plan(config, customers);

        var notes = string.Join('\n', TrainingCheck.Of(config, customers, plan).Notes);

        Assert.Equal(hasNote, notes.Contains("'city' are not listed", StringComparison.Ordinal));
        Assert.DoesNotContain("Oslo", notes);

        // The plan's notes are stored with the version.
        Assert.DoesNotContain("are not listed", string.Join('\n', plan.Notes));
    }
}
