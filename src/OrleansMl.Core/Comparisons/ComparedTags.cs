using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Tasks.Classification;
using OrleansMl.Updates.Values;

namespace OrleansMl.Core.Comparisons;

/// <summary>Pairs a multi-label output, which has one tensor per tag, with its ground-truth column.</summary>
internal static class ComparedTags
{
    /// <summary>Returns a version's multi-label output; empty if it has none, or the dataset lacks its column.</summary>
    /// <param name="compared">All compared versions. A tag that only one of them knows counts against the other.</param>
    /// <exception cref="InvalidInputException">The signature does not say which tensors belong to the output.</exception>
    public static IEnumerable<ComparedOutput> Of(
        ModelVersionSnapshot version,
        IReadOnlyList<ModelVersionSnapshot> compared,
        DatasetManifest dataset
    )
    {
        var outputs = TrainedVersion
            .Of(version)
            .Outputs.Where(output => output.Type is FeatureType.Tags)
            .ToList();
        if (outputs.Count == 0)
            return [];
        if (outputs is not [var only] || TagsOf(version) is not { Count: > 0 } tags)
            throw new InvalidInputException(
                $"{version.Id} has several multi-label outputs, or is from a release that did not record its tags, so it cannot be compared row by row. To promote it by its training metrics, set 'if: any' and a rule under 'when'."
            );
        if (dataset.Schema.FirstOrDefault(column => column.Name == only.Column) is not { } truth)
            return [];

        var statistics = dataset
            .Statistics.MaxBy(split => split.Rows)!
            .Columns.First(column => column.Column == truth.Name);
        var evaluator = new TagEvaluator
        {
            Tags = tags,
            Counted = [.. compared.SelectMany(each => TagsOf(each).Values)],
            Separator = ((TagPreprocessing)only.Preprocessing).SeparatorFor(statistics),
        };
        return
        [
            new ComparedOutput(only.Name, truth, Share: null, version.Signature)
            {
                Evaluator = evaluator,
                SampleWeight = only.SampleWeight,
            },
        ];
    }

    private static Dictionary<string, string> TagsOf(ModelVersionSnapshot version) =>
        version
            .Signature.Outputs.Where(output => output is { Tag: not null, Datatype: "BOOL" })
            .ToDictionary(output => output.Name, output => ValueText.Normalize(output.Tag!));
}
