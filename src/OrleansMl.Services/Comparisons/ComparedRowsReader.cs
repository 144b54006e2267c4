using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Comparisons.Rows;
using OrleansMl.Services.Projects;
using OrleansMl.Services.Training;

namespace OrleansMl.Services.Comparisons;

/// <summary>Reads what the compared versions have seen and held out, from which <see cref="ComparedRows"/> chooses.</summary>
internal static class ComparedRowsReader
{
    /// <inheritdoc cref="ComparedRows.Choose(DatasetManifest, IReadOnlyList{ComparedRows.Side}, string)"/>
    /// <param name="artifacts">The source of judged predictions; null if only served models may predict.</param>
    public static async Task<ComparedRows> ChooseAsync(
        IGrainFactory grains,
        ILocalArtifacts? artifacts,
        IReadOnlyList<ModelVersionSnapshot> models,
        DatasetManifest dataset,
        EvaluateDocument document,
        CancellationToken cancellationToken
    )
    {
        List<ComparedRows.Side> sides = [];
        foreach (var model in ComparedRows.ExcludesSeenRows(document) ? models : [])
        {
            var seen = await VersionRows.FindSeenAsync(grains, model, cancellationToken);
            var judged =
                artifacts is not null && ComparedRows.UsesJudged(document.Split)
                    ? await LoadJudgedAsync(grains, artifacts, model, dataset, cancellationToken)
                    : null;
            sides.Add(ComparedRows.Side.Of(model, seen, judged, dataset));
        }
        return ComparedRows.Choose(dataset, sides, document.Split);
    }

    /// <summary>Returns null if the version has no judged predictions whose positions are valid for these rows.</summary>
    public static async Task<JudgedRows?> LoadJudgedAsync(
        IGrainFactory grains,
        ILocalArtifacts artifacts,
        ModelVersionSnapshot version,
        DatasetManifest rows,
        CancellationToken cancellationToken
    )
    {
        var trained =
            version.Lineage.Dataset is { } own
            && own != rows.Id
            && rows.Id == version.Lineage.Data?.Source
            && version.Judged is not null
                ? await grains
                    .GetGrain<IDatasetGrain>(own.Name)
                    .DescribeVersionAsync(own.Version, cancellationToken)
                : rows;
        if (!JudgedRows.AreValid(version, trained, rows))
            return null;

        return new((await JudgedModels.ReadAsync(artifacts, version, cancellationToken))!);
    }
}
