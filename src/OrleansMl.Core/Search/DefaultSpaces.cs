using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Platform;

namespace OrleansMl.Core.Search;

/// <summary>The spaces of an automatic search: one per model family, and those again without the time column if there is one.</summary>
internal static class DefaultSpaces
{
    /// <summary>Returns the spaces for a dataset, in the order in which they are first tried.</summary>
    /// <param name="document">The search, without a training configuration.</param>
    /// <param name="dataset">The rows, with their features.</param>
    /// <param name="model">The model's name.</param>
    /// <exception cref="InvalidInputException">A target is missing or cannot be predicted.</exception>
    public static IReadOnlyList<NamedSpace> Of(
        SearchDocument document,
        DatasetManifest dataset,
        string model
    )
    {
        var keys = new SharedKeys(document, dataset, model);
        var all = SpacesWith(omitsTime: false);
        if (!keys.CanOmitTime)
            return all;

        // Later rows lie outside the time column's training range. Whether its trend and calendar parts help or mislead
        // depends on the data, so the folds decide. Networks extrapolate erratically and never get it.
        var timeless = SpacesWith(omitsTime: true)
            .ConvertAll(space =>
                space with
                {
                    Name = $"{space.Name} without time",
                    OmitsTime = true,
                }
            );
        var withTime = all.FindAll(space =>
            space.Family is ModelFamilies.Trees or ModelFamilies.Linear
        );
        return [.. timeless, .. withTime];

        List<NamedSpace> SpacesWith(bool omitsTime) =>
            WithoutExcluded(CheapestFirst(keys, document, omitsTime), document);
    }

    private static List<NamedSpace> CheapestFirst(
        SharedKeys keys,
        SearchDocument document,
        bool omitsTime
    )
    {
        var spaces = SpacesOf(TextFeatures.Default);
        if (!keys.ComparesTextFeatures)
            return spaces;

        // Either kind of feature can be far better than the other. Both together are the safest single trial.
        return
        [
            Linear(TextFeatures.Both, "n-grams and encoder"),
            Linear(TextFeatures.Ngrams, "n-grams"),
            Linear(TextFeatures.Default, "encoder"),
            .. spaces.Where(space => space.Family is not ModelFamilies.Linear),
        ];

        List<NamedSpace> SpacesOf(TextFeatures text) =>
            new ModelFamilies(
                keys.Write(omitsTime, text),
                keys.CostOf(text).OnSample(document.SampleRows)
            )
                .CheapestFirst(
                    document.Budget,
                    keys.Folds.Tried ?? keys.Folds.Folds,
                    keys.ComparesTextFeatures
                )
                .FindAll(space => !keys.HasLogLink || SupportsLogLink(space));

        NamedSpace Linear(TextFeatures text, string features) =>
            SpacesOf(text).First(space => space.Family is ModelFamilies.Linear) with
            {
                Name = $"{ModelFamilies.Linear} ({features})",
                Text = text,
                IsLeading = true,
            };
    }

    private static bool SupportsLogLink(NamedSpace space) =>
        SearchSubject.ConfigOf(space.Space).Family.Traits.SupportsLogLinks;

    private static List<NamedSpace> WithoutExcluded(
        List<NamedSpace> spaces,
        SearchDocument document
    )
    {
        if (
            document.ExcludeModels.FirstOrDefault(name => !ModelFamilies.Keys.Contains(name)) is
            { } unknown
        )
            throw new InvalidInputException(
                $"search: exclude_models: expected one of {string.Join(", ", ModelFamilies.Keys)}, got '{unknown}'."
            );

        var kept = spaces.FindAll(space =>
            !document.ExcludeModels.Contains(ModelFamilies.KeyOf(space.Family))
            && (
                HostPlatform.CanTrainTrees
                || space.Family is not (ModelFamilies.Trees or ModelFamilies.ExtraTrees)
            )
        );
        return kept.Count > 0
            ? kept
            : throw new InvalidInputException(
                "search: 'exclude_models' excludes every model family that suits this table. Exclude fewer families."
            );
    }

    /// <summary>Counts the rows available for training: all but the test split.</summary>
    public static long CountTrainingRows(DatasetManifest dataset) =>
        dataset.Statistics.Where(split => split.Split != "test").Sum(split => split.Rows);
}
