using OrleansMl.Core.Search.Probes;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Core.Search.ModelTypes;

/// <summary>Cross-validates small classifiers to find out whether free text is worth giving up trees.</summary>
internal static class TextProbe
{
    private const int Folds = 3;
    private const ulong Seed = 1;

    /// <summary>The text must lower the error to this fraction, so that trees win a tie.</summary>
    private const double MaxErrorRatio = 0.97;

    private delegate void Classifier(int row, float weight, Span<float> probabilities);

    /// <summary>Returns whether a linear model with the text beats both a linear model and a forest without it.</summary>
    public static bool PrefersLinear(
        RowFeatures withText,
        RowFeatures withoutText,
        IReadOnlyList<LabeledRow> rows
    )
    {
        if (rows.Count < Folds)
            return false;

        var classes = rows.Max(row => row.Class) + 1;
        LabeledRow[] ordered =
        [
            .. rows.OrderBy(row => row.Class).ThenBy(row => SplitMix64.Hash((ulong)row.Row)),
        ];
        var error = LinearError(withText);
        return error < MaxErrorRatio * LinearError(withoutText)
            && error < MaxErrorRatio * ForestError(withoutText);

        double LinearError(RowFeatures features) =>
            BrierScore(ordered, classes, training =>
                new SoftmaxRegression(features, training, classes, Seed).AddProbabilities
            );

        double ForestError(RowFeatures features) =>
            BrierScore(ordered, classes, training =>
                new RandomForest(features, training, classes, Seed).AddProbabilities
            );
    }

    private static double BrierScore(
        LabeledRow[] rows,
        int classes,
        Func<LabeledRow[], Classifier> fit
    )
    {
        var sum = 0.0;
        for (var fold = 0; fold < Folds; fold++)
        {
            var classifier = fit([.. rows.Where((_, i) => i % Folds != fold)]);
            for (var i = fold; i < rows.Length; i += Folds)
            {
                var errors = new float[classes];
                errors[rows[i].Class] = -1;
                classifier(rows[i].Row, 1, errors);
                sum += errors.Sum(error => error * error);
            }
        }
        return sum / rows.Length;
    }
}
