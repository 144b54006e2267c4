using System.Text.Json;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Privacy;
using OrleansMl.Core.Training.Tasks;

namespace OrleansMl.Core.Training.Configuration;

/// <summary>Describes a dry run of a configuration, from the same plan that training would use.</summary>
public static class TrainingCheck
{
    /// <param name="config">A valid configuration.</param>
    /// <param name="dataset">The resolved dataset version.</param>
    public static RunCheck Of(TrainingConfig config, DatasetManifest dataset, TrainingPlan plan)
    {
        ArgumentNullException.ThrowIfNull(config);
        ArgumentNullException.ThrowIfNull(dataset);
        ArgumentNullException.ThrowIfNull(plan);
        var whole = CompletedConfiguration.Write(config, plan);
        var types = TrainingConfigParser
            .Parse(whole)
            .Inputs.ToDictionary(input => input.Name, input => input.Type);
        var statistics = dataset.Statistics.FirstOrDefault(s => s.Split == "train")?.Columns ?? [];
        return new RunCheck
        {
            Name = config.Name,
            Model = config.Model,
            Dataset = dataset.Id,
            Rows = dataset.Policy is null
                ? dataset.Statistics.ToDictionary(s => s.Split, s => s.Rows)
                : new() { ["train (declared)"] = dataset.Rows },
            Inputs =
            [
                // A task adds its target, such as a mask, to the plan's inputs.
                .. plan
                    .Model.Inputs.Where(input => types.ContainsKey(input.Name))
                    .Select(input =>
                        Feature(input.Name, input.Column, types[input.Name], input.Width)
                    ),
            ],
            Outputs =
            [
                .. plan.Model.Heads.Select(head =>
                    Feature(
                        head.Name,
                        head.Column,
                        head.Task?.Descriptor.Type ?? head.Type,
                        WidthOf(head)
                    )
                ),
            ],
            Parameters = ParameterCount.Of(plan.Model),
            Configuration = whole,
            Notes = [.. plan.Notes, .. UndeclaredCategories.Notes(config, dataset)],
        };

        string Summarize(string column) =>
            dataset.Policy is not null
                ? "private"
                : ColumnSummary.Of(
                    dataset.Schema.First(c => c.Name == column),
                    statistics.FirstOrDefault(s => s.Column == column)
                );

        int WidthOf(HeadPlan head) =>
            head.Type is FeatureType.Representation
                ? plan.Model.CombinerWidth
                : Math.Max(1, head.Classes.Count);

        RunCheckFeature Feature(string name, string column, FeatureType type, int width) =>
            new()
            {
                Name = name,
                Column = column,
                Type = JsonNamingPolicy.SnakeCaseLower.ConvertName($"{type}"),
                Values =
                    type is FeatureType.Representation
                        ? "trained without labels"
                        : TaskRegistry.Find(type)?.DescribeMissingTarget(column, dataset)
                            ?? Summarize(column),
                Width = width,
            };
    }
}
