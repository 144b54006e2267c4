using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Tests.Training.Architectures;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;

namespace OrleansMl.Core.Tests.Training.Configuration;

public sealed class AllInputsTests
{
    private static readonly DatasetManifest Customers = Manifests.Of(
        "customers",
        Values("customerID", ColumnKind.Text, 1000),
        Values("Id", ColumnKind.Integer, 1000),
        Values("minutes", ColumnKind.Integer, 1000),
        Manifests.Number("income (€)", missing: 5),
        Manifests.Number("income", minimum: 3, maximum: 3),
        Manifests.Values("plan", ColumnKind.Text, ("basic", 600), ("plus", 400)),
        Manifests.Values("paid", ColumnKind.Boolean, ("True", 700), ("False", 300)),
        Manifests.Number("joined", kind: ColumnKind.Date),
        Manifests.Values("left", ColumnKind.Boolean, ("False", 900), ("True", 100))
    );

    [Fact]
    public void All_selects_each_column_by_its_content_and_reports_omitted_ones()
    {
        var plan = TrainingPlanner.Plan(Yaml("all"), Customers);

        Assert.Equal(
            ["minutes", "income", "plan", "paid", "joined"],
            plan.Model.Inputs.Select(input => input.Name)
        );
        Assert.Equal("income (€)", plan.Model.Inputs[1].Column);
        Assert.IsType<CategoryTransform>(plan.Model.Inputs[2].Transform);
        Assert.IsType<BinaryTransform>(plan.Model.Inputs[3].Transform);
        Assert.IsType<DateTransform>(plan.Model.Inputs[4].Transform);
        var note = Assert.Single(plan.Notes);
        foreach (var left in (string[])["'customerID'", "'Id'", "'income'"])
            Assert.Contains(left, note, StringComparison.Ordinal);
    }

    [Fact]
    public void The_completed_configuration_lists_the_inputs_and_gives_the_same_network()
    {
        var config = TrainingConfigParser.Parse(Yaml("{ except: [minutes, joined] }"));

        var whole = CompletedConfiguration.Write(config, Customers);

        Assert.Equal(
            TrainingPlanner.Plan(config, Customers).Model.Inputs.Select(i => (i.Name, i.Width)),
            TrainingPlanner.Plan(whole, Customers).Model.Inputs.Select(i => (i.Name, i.Width))
        );
        Assert.Null(TrainingConfigParser.Parse(whole).InputsExcept);
    }

    [Fact]
    public void A_mistyped_exception_names_the_nearest_column()
    {
        var error = Assert.Throws<InvalidInputException>(() =>
            TrainingPlanner.Plan(Yaml("{ except: [minuets] }"), Customers)
        );

        Assert.Contains("did you mean 'minutes'?", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("left", FeatureType.Binary)]
    [InlineData("plan", FeatureType.Category)]
    [InlineData("income (€)", FeatureType.Number)]
    public void A_template_predicts_any_column_and_can_be_planned_as_it_is(
        string target,
        FeatureType type
    )
    {
        var yaml = TrainingTemplate.Write(Customers, [target]);

        var config = TrainingConfigParser.Parse(yaml);
        Assert.Equal((target, type), (config.Outputs[0].Column, config.Outputs[0].Type));
        Assert.DoesNotContain(config.Inputs, input => input.Column == target);
        var check = TrainingCheck.Of(config, Customers, TrainingPlanner.Plan(config, Customers));
        Assert.Equal(config.Inputs.Count, check.Inputs.Count);
        Assert.Equal(1000, check.Rows["train"]);
    }

    private static (DatasetColumn, ColumnStatistics) Values(
        string name,
        ColumnKind kind,
        int different
    )
    {
        var (column, statistics) = Manifests.Values(
            name,
            kind,
            [.. Enumerable.Range(1, different).Select(i => ($"{i}", 1L))]
        );
        return kind is ColumnKind.Integer
            ? (
                column,
                statistics with
                {
                    Minimum = 1,
                    Maximum = different,
                    Mean = different / 2.0,
                    StandardDeviation = 1,
                }
            )
            : (column, statistics);
    }

    private static string Yaml(string inputs) =>
        $$"""
            model: churn
            dataset: customers
            input_features: {{inputs}}
            output_features: [{ name: left, type: binary }]
            """;
}
