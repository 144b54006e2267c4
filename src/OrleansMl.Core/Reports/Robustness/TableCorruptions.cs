using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Core.Reports.Robustness;

/// <summary>Common corruptions of table columns.</summary>
internal static class TableCorruptions
{
    private const string UnseenText = "(unseen category)";
    private const long UnseenInteger = int.MinValue + 7;

    /// <summary>The corruption that needs columns with room for missing values.</summary>
    public static Corruption Missing { get; } =
        new(
            "missing",
            "missing values",
            "fraction of the values",
            [0.05, 0.1, 0.3],
            "If values can be missing in production, include rows with missing values in the training data. Also set a monitoring alert on 'missingDifference'.",
            feature => feature.Column.Shape.Count == 0,
            Remove
        );

    public static IReadOnlyList<Corruption> All { get; } =
    [
        new(
            "noise",
            "noise in numbers",
            "standard deviations of the column",
            [0.05, 0.1, 0.3],
            "If measurements are this noisy in production, regularize the model more, or remove its noisiest inputs.",
            feature => feature.Role is FeatureRole.Number,
            Noise
        ),
        Missing,
        new(
            "unseen_category",
            "unseen categories",
            "fraction of the values",
            [0.05, 0.1, 0.3],
            "If new categories can appear in production, use 'watch.outliers' to get an alert. Retrain when new categories appear.",
            feature =>
                feature
                    is { Role: FeatureRole.Category, Column.Kind: ColumnKind.Text }
                        or { Column.Kind: ColumnKind.Integer, Values.Count: > 2 },
            Unseen
        ),
        new(
            "typo",
            "typos",
            "fraction of the words",
            [0.05, 0.1, 0.3],
            "If production text contains typos, add examples with typos to the training data.",
            feature => feature.Role is FeatureRole.Text,
            Typos
        ),
    ];

    private static void Noise(
        AttackedFeature feature,
        ColumnBatch column,
        int row,
        double level,
        ref SplitMix64 random
    )
    {
        var range = feature.Range!;
        for (var i = row * feature.Width; i < (row + 1) * feature.Width; i++)
        {
            var value = ColumnElements.Number(column, i);
            if (!double.IsFinite(value))
                continue;

            var noisy = value + (level * range.Unit * Corruption.NextNormal(ref random));
            ColumnElements.SetNumber(
                column,
                i,
                Math.Clamp(noisy, Math.Min(value, range.Minimum), Math.Max(value, range.Maximum))
            );
        }
    }

    private static void Remove(
        AttackedFeature feature,
        ColumnBatch column,
        int row,
        double level,
        ref SplitMix64 random
    )
    {
        if (random.NextDouble() >= level)
            return;

        if (column.Texts is { } texts)
            texts[row] = null;
        else
            column.SetMissing(row);
    }

    private static void Unseen(
        AttackedFeature feature,
        ColumnBatch column,
        int row,
        double level,
        ref SplitMix64 random
    )
    {
        if (random.NextDouble() < level)
            ColumnElements.SetText(
                column,
                row,
                column.Texts is null ? $"{UnseenInteger}" : UnseenText
            );
    }

    /// <summary>Swaps two neighboring letters in some words.</summary>
    private static void Typos(
        AttackedFeature feature,
        ColumnBatch column,
        int row,
        double level,
        ref SplitMix64 random
    )
    {
        if (column.Texts![row] is not { } text)
            return;

        var letters = text.ToCharArray();
        foreach (var word in text.AsSpan().Split(' '))
        {
            var (start, length) = word.GetOffsetAndLength(text.Length);
            if (length < 2 || random.NextDouble() >= level)
                continue;

            var at = start + (int)random.NextBelow(length - 1);
            if (char.IsLetter(letters[at]) && char.IsLetter(letters[at + 1]))
                (letters[at], letters[at + 1]) = (letters[at + 1], letters[at]);
        }
        column.Texts[row] = new string(letters);
    }
}
