using OrleansMl.Core.Search;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Families;
using OrleansMl.Core.Training.Forms;
using OrleansMl.Engines.Torch.Tests.Datasets;

namespace OrleansMl.Engines.Torch.Tests.Estimators;

public sealed class TrainingFormTests
{
    private static readonly string[] Names =
    [
        "a: b",
        "# c",
        "\"q\"",
        "2024",
        "null",
        "true",
        "😀 x",
        "line\nbreak",
        "x, [y]",
        "-x",
        "a\\b",
        " padded ",
    ];

    [Theory]
    [InlineData(FormModelType.Trees, "boosted trees")]
    [InlineData(FormModelType.Linear, "linear model")]
    [InlineData(FormModelType.Network, "neural network")]
    [InlineData(FormModelType.AutoMl, null)]
    public void The_yaml_names_exactly_the_chosen_columns_whatever_they_are_called(
        FormModelType type,
        string? family
    )
    {
        var dataset = Names
            .Append("kept")
            .Aggregate(new MemoryDataset(60, 10), (rows, name) =>
                rows.Number(name, row => row * 0.5)
            )
            .Manifest;
        foreach (var target in Names)
        {
            var yaml = new TrainingForm
            {
                Dataset = dataset,
                Target = target,
                Excluded = Names,
                Type = type,
            }.ToYaml();

            var config = TrainingConfigParser.Parse(
                family is null ? SearchForm.WriteFirstTrial(yaml, dataset) : yaml
            );

            var plan = TrainingPlanner.Plan(config, dataset).Model;
            Assert.Equal(
                (target, "kept"),
                (Assert.Single(plan.Heads).Column, Assert.Single(plan.Inputs).Column)
            );
            if (family is not null)
                Assert.Equal(family, FamilyNames.Of(config));
        }
    }
}
