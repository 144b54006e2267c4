using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Models;
using OrleansMl.Core.Preprocessing;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;

namespace OrleansMl.Core.Training.Pretrained;

/// <summary>Chooses the pretrained encoders for templates, the console's form and <c>oml auto</c>.</summary>
public static class EncoderChooser
{
    /// <summary>Returns the image-file and free-text inputs of a dataset, by kind.</summary>
    /// <param name="dataset">The dataset.</param>
    /// <param name="excluded">The columns that are not inputs.</param>
    public static ILookup<ColumnKind, string> FindInputs(
        DatasetManifest dataset,
        IReadOnlyCollection<string> excluded
    ) =>
        ColumnChooser
            .Suggest(dataset, excluded, [])
            .Where(choice => choice.Type is FeatureType.Image or FeatureType.Text)
            .Select(choice => dataset.Schema.First(column => column.Name == choice.Column))
            .Where(column => column.Kind is ColumnKind.ImageFile or ColumnKind.Text)
            .ToLookup(column => column.Kind, column => column.Name);

    /// <summary>Finds the most recently updated encoder of each kind.</summary>
    /// <param name="kinds">The kinds of the columns.</param>
    /// <param name="models">The models that the run may use.</param>
    /// <param name="read">Returns a version by its model and number; null if it was deleted or may not be read.</param>
    public static async Task<IReadOnlyDictionary<ColumnKind, ModelVersionId>> ChooseAsync(
        IEnumerable<ColumnKind> kinds,
        IEnumerable<ModelSummary> models,
        Func<string, int, Task<ModelVersionSnapshot?>> read
    )
    {
        var open = kinds.ToHashSet();
        Dictionary<ColumnKind, ModelVersionId> found = [];
        foreach (
            var model in models
                .Where(model => model is { IsPipeline: false, LatestVersion: > 0 })
                .OrderByDescending(model => model.UpdatedAt)
                .TakeWhile(_ => open.Count > 0)
        )
        {
            var version = await read(
                model.Name,
                model.Aliases.GetValueOrDefault(PromotionPolicy.ChampionAlias, model.LatestVersion)
            );
            // A quantized version cannot be trained on, so its original takes its place.
            if (version?.Lineage.QuantizedFrom is { } original)
                version = await read(original.Name, original.Version);
            if (
                version is not null
                && Encoders.InputOf(version.Signature)?.Kind is { } kind
                && open.Remove(kind)
            )
                found[kind] = version.Id;
        }
        return found;
    }
}
