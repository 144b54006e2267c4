using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Normalization;
using OrleansMl.Core.Operations;

namespace OrleansMl.Data.Datasets.Images;

/// <summary>Compares the classes that folders name across splits, and with the version being appended to.</summary>
internal sealed class FolderClasses
{
    // Loaders such as torchvision's ImageFolder need a subfolder even for images without a class.
    private static readonly HashSet<string> Placeholders = new(
        ["images", "imgs", "unlabeled", "unlabelled", "unknown"],
        StringComparer.OrdinalIgnoreCase
    );

    private readonly HashSet<string> _stored;
    private readonly bool _areAllStoredKnown;

    public FolderClasses(DatasetManifest? parent, string labelColumn)
    {
        var statistics = (parent?.Statistics ?? [])
            .SelectMany(split => split.Columns)
            .Where(column => column.Column == labelColumn)
            .ToList();
        _stored = [.. statistics.SelectMany(column => column.Values).Select(value => value.Value)];
        _areAllStoredKnown = !statistics.Exists(column => column.ValuesTruncated);
    }

    /// <summary>Returns the classes that the dataset is known not to have.</summary>
    public List<string> FindNew(IEnumerable<string> classes) =>
        _areAllStoredKnown ? [.. classes.Except(_stored)] : [];

    /// <summary>Spells the classes as the dataset does, and removes a split's only class if its folder is a placeholder.</summary>
    public List<FolderImage> Resolve(IEnumerable<FolderImage> found)
    {
        // A stored class may have decomposed accents.
        var spellings = _stored
            .GroupBy(name => PlainText.Of(name))
            .Where(same => !_stored.Contains(same.Key))
            .ToDictionary(same => same.Key, same => same.First());
        List<FolderImage> images =
        [
            .. found.Select(image =>
                image.Label is { } label
                    ? image with
                    {
                        Label = spellings.GetValueOrDefault(label, label),
                    }
                    : image
            ),
        ];
        if (!images.Exists(IsLabeledForTraining))
            return images;

        var untrained = FindUntrained(images);
        var unlabeled = images
            .GroupBy(image => image.Split, image => image.Label)
            .Where(split =>
                split.Distinct().ToList() is [{ } only]
                && untrained.Contains(only)
                && (Placeholders.Contains(only) || FolderLayout.IsSplitName(only))
            )
            .Select(split => split.Key)
            .ToHashSet();
        return images.ConvertAll(image =>
            unlabeled.Contains(image.Split) ? image with { Label = null } : image
        );
    }

    /// <summary>Warns about classes that have only validation or test images.</summary>
    public IEnumerable<string> Warnings(List<FolderImage> images)
    {
        if (
            (_stored.Count > 0 || images.Exists(IsLabeledForTraining))
            && FindUntrained(images) is [_, ..] untrained
        )
            yield return $"warning: {Plurals.Count(untrained.Count, "class has", "classes have")} no training images: {ImageNames.List(untrained)}; images without a label belong directly in their split's folder";
    }

    private static bool IsLabeledForTraining(FolderImage image) =>
        image is { Label: not null, Split: null or DatasetSplits.Train };

    private List<string> FindUntrained(List<FolderImage> images) =>
        FindNew(
            images
                .Select(image => image.Label)
                .Except(images.Where(IsLabeledForTraining).Select(image => image.Label))
                .OfType<string>()
        );
}
