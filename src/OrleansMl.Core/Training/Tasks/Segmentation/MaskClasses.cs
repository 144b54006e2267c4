using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Preprocessing;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Updates.Images;

namespace OrleansMl.Core.Training.Tasks.Segmentation;

/// <summary>What the values of a column's masks mean.</summary>
/// <param name="Names">The name of each class.</param>
/// <param name="Values">The mask value of each class.</param>
/// <param name="IgnoreIndex">The value of unlabeled pixels, or null.</param>
/// <param name="KeepsLayer">Whether the model's final layer predicts these classes.</param>
internal sealed record MaskClasses(
    IReadOnlyList<string> Names,
    IReadOnlyList<int> Values,
    int? IgnoreIndex,
    bool KeepsLayer
)
{
    private const int White = byte.MaxValue;

    /// <summary>Public datasets have up to 182 classes, and soft edges have the values up to white.</summary>
    private const int LargestLikelyIndex = 200;

    /// <summary>Values that are further apart are gray levels, among which white is a class.</summary>
    private const int LargestLikelyGap = 20;

    /// <summary>Whether the values were taken from the masks, but do not look like class indices.</summary>
    private bool IsDoubtful { get; init; }

    /// <inheritdoc cref="MaskEncoding.MergesInstances"/>
    public bool MergesInstances { get; init; }

    /// <summary>Combines the configuration, the data and the model.</summary>
    /// <param name="output">The output feature.</param>
    /// <param name="found">The sorted values of the masks; empty for a federated job, which has no rows.</param>
    /// <param name="own">The model's mask, or null.</param>
    /// <param name="logits">The scores per pixel of the model's final layer, or 0.</param>
    /// <param name="isFineTuned">Whether the cluster trained that layer, so that masks may lack some of its classes.</param>
    public static MaskClasses Choose(
        OutputFeatureConfig output,
        IReadOnlyList<int> found,
        MaskOutput? own,
        int logits,
        bool isFineTuned
    )
    {
        var listed = output.Classes;
        if (isFineTuned && Continues(output, found, own!))
            return new(own!.Classes, own.Values, own.IgnoreIndex, KeepsLayer: true);

        var count = logits == 1 ? 2 : logits;
        var values =
            output.MaskValues.Count > 0 ? output.MaskValues : DeriveValues(output, found, count);
        var names = own is not null && !own.Classes.All(IsPlaceholder) ? own.Classes : null;
        var keepsLayer =
            values.Count == count
            && (listed.Count == 0 || names?.SequenceEqual(listed, StringComparer.Ordinal) != false);

        // Unseen masks of two classes may well be black and white, and ignoring white would drop the whole foreground.
        var ignoresWhite = !values.Contains(White) && (values.Count > 2 || found.Contains(White));
        return new(
            listed.Count > 0
                ? listed
                : (keepsLayer ? names : null) ?? [.. values.Select(value => $"{value}")],
            values,
            output.IgnoreIndex ?? (ignoresWhite ? White : null),
            keepsLayer
        )
        {
            IsDoubtful =
                output is { Classes: [], MaskValues: [] }
                && values is [.., var largest] and not [0, White]
                && largest
                    > Math.Min(
                        LargestLikelyGap * values.Count,
                        keepsLayer ? White : LargestLikelyIndex
                    ),
        };
    }

    /// <summary>Returns the key and the message of an error, or null if the classes are usable.</summary>
    public (string Key, string Message)? FindProblem(OutputFeatureConfig output)
    {
        var values = SegmentationMask.Describe(Values);
        if (Values.Count is < 2 or > White)
            return (
                "classes",
                $"expected 2 to {White} classes, but {Values.Count} are known; list them."
            );
        if (Names.Count != Values.Count)
            return (
                "mask_values",
                $"expected a value for each of the {Names.Count} classes, got {values}."
            );
        if (Values.Distinct().Count() < Values.Count || Values.Any(value => value == IgnoreIndex))
            return (
                "mask_values",
                $"expected distinct values other than ignore_index, got {values}."
            );
        if (
            Names.Distinct(StringComparer.Ordinal).Count() < Names.Count
            && output.Classes.Count > 0
        )
            return ("classes", "a class is listed twice.");

        return IsDoubtful
            ? (
                "mask_values",
                $"the masks have the values {values}, which do not look like class indices. If each is a class, list them here. Otherwise the masks have soft edges; threshold them, and resize them by nearest neighbor."
            )
            : null;
    }

    private static bool Continues(
        OutputFeatureConfig output,
        IReadOnlyList<int> found,
        MaskOutput own
    ) =>
        output is { MaskValues: [], IgnoreIndex: null }
        && (
            output.Classes.Count == 0
            || output.Classes.SequenceEqual(own.Classes, StringComparer.Ordinal)
        )
        && found.All(value => own.Values.Contains(value) || value == own.IgnoreIndex)
        && (!IsBlackAndWhite(found) || own.Values.Contains(White));

    private static List<int> DeriveValues(
        OutputFeatureConfig output,
        IReadOnlyList<int> found,
        int count
    )
    {
        if (output is { IgnoreIndex: null, Classes.Count: 0 or 2 } && IsBlackAndWhite(found))
            return [0, White];

        var ignored = output.IgnoreIndex ?? White;
        List<int> labeled = [.. found.Where(value => value != ignored)];
        var indices = Enumerable.Range(0, White + 1).Where(value => value != ignored);
        if (output.Classes.Count > 0)
            return [.. indices.Take(output.Classes.Count)];

        // A rare class of the model may not occur in the masks.
        List<int> own = [.. indices.Take(count)];
        return labeled.Count == 0 || own.LastOrDefault() == labeled[^1] ? own : labeled;
    }

    private static bool IsBlackAndWhite(IReadOnlyList<int> values) =>
        values is [0, White] or [White];

    private static bool IsPlaceholder(string name) =>
        name.StartsWith("LABEL_", StringComparison.Ordinal) || name.All(char.IsAsciiDigit);
}
