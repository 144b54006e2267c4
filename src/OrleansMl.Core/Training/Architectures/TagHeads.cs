using OrleansMl.Core.Training.Architectures.Layers;
using OrleansMl.Core.Training.Configuration.Features;

namespace OrleansMl.Core.Training.Architectures;

/// <summary>Expands a multi-label output into one binary head per tag.</summary>
internal static class TagHeads
{
    /// <summary>The plans; none when errors were reported.</summary>
    /// <param name="path">The feature's path in the configuration.</param>
    /// <param name="width">The combiner's output width.</param>
    /// <param name="names">The names already in use.</param>
    /// <param name="earlier">The outputs of a warm start's version. A tag keeps its name there, because generated names depend on the tags' order.</param>
    public static IReadOnlyList<HeadPlan> Plan(
        OutputFeatureConfig output,
        string path,
        int width,
        PlannedColumns columns,
        FeatureNames names,
        IReadOnlyList<HeadPlan> earlier
    )
    {
        if (columns.Find(output.Column, output.Type, path) is not { } column)
            return [];
        var preprocessing = (TagPreprocessing)output.Preprocessing;
        var separator = preprocessing.SeparatorFor(column.Train);
        // A tag present in all rows or in none is uninformative.
        var tags = TagTexts
            .Count(column.Train, separator)
            .Where(tag => tag.Rows >= preprocessing.MinCount && tag.Rows < column.Train.Count)
            .Take(preprocessing.MaxValues)
            .ToList();
        if (tags.Count == 0)
            return column.Reject<IReadOnlyList<HeadPlan>>(
                "column",
                $"'{column.Name}' has no usable tag with the separator '{separator}'. A tag must occur in at least {preprocessing.MinCount:N0} training rows, but not in every row. Set preprocessing.separator to the correct character, or use type: category."
            ) ?? [];
        return
        [
            .. tags.Select(tag => new HeadPlan
            {
                Name = earlier
                    .FirstOrDefault(head =>
                        head.Tag?.Output == output.Name && head.Tag.Value == tag.Tag
                    )
                    ?.Name
                    ?? names.Of($"{output.Name}_{tag.Tag}"),
                Column = column.Name,
                Source = column.Column,
                Type = FeatureType.Binary,
                Tag = new TagPlan(output.Name, separator, tag.Tag),
                Layers = [new LinearLayer(width, 1)],
                Loss = output.Loss.Kind,
                ClassWeights = HeadPlanner.ClassWeights(
                    output.Loss,
                    ["false", "true"],
                    [column.Train.Count - tag.Rows, tag.Rows],
                    column
                ),
                // Together, the tags have the weight of one output.
                Weight = (float)output.Weight / tags.Count,
            }),
        ];
    }
}
