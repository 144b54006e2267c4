using System.Globalization;
using OrleansMl.Contracts;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Labeling.Models;

/// <summary>Fits the label models, chooses one, and computes the probabilistic labels.</summary>
public static class LabelModelSelection
{
    /// <summary>With fewer known labels, cross-validation is too noisy to choose a model.</summary>
    public const int MinKnownLabels = 30;

    private const int Folds = 10;
    private const int MaxSampleRows = 30_000;
    private const int MaxKnownRows = 10_000;

    /// <summary>Computes class probabilities for every row, including the rows without a vote.</summary>
    /// <param name="votes">The functions' votes.</param>
    /// <param name="known">The class index of each row whose label is known, otherwise <see cref="VoteMatrix.Abstain"/>.</param>
    /// <param name="options">The label model and the seed.</param>
    /// <exception cref="InvalidInputException">The weighted vote was requested, but the known labels have fewer than two classes.</exception>
    public static LabelModelResult Fit(
        VoteMatrix votes,
        short[] known,
        LabelModelOptions options,
        CancellationToken cancellationToken = default
    )
    {
        var features = new VoteFeatures(votes);
        var labeledRows = Shuffle(
            [.. Enumerable.Range(0, votes.Rows).Where(row => known[row] >= 0)],
            MaxKnownRows,
            options.Seed
        );
        List<(int[] Votes, short Label)> labeled =
        [
            .. features.Encode(labeledRows).Zip(labeledRows.Select(row => known[row])),
        ];
        var hasSeveralClasses = labeled.Exists(row => row.Label != labeled[0].Label);
        if (options.Kind is LabelModelKind.WeightedVote && !hasSeveralClasses)
            throw new InvalidInputException(
                "The weighted-vote label model needs labeled rows of at least two classes. Rows in the test split do not count. Label more rows, or choose another label model."
            );

        List<string> warnings = [];
        var shortage =
            $"Comparing the label models needs {MinKnownLabels} labeled rows outside the test split, but there are {labeled.Count}.";

        // On labels of one class, such as confirmed frauds, the model that always predicts that class wins the cross-validation.
        if (!hasSeveralClasses && labeled.Count >= MinKnownLabels)
        {
            labeled.Clear();
            shortage = "Comparing the label models needs labeled rows of at least two classes.";
            warnings.Add(
                "The label model ignored the labels from people, because they all have the same class (not counting the test split). Label some rows of the other classes too."
            );
        }

        var sample = Sample(features, options.Seed);
        var generative = CheckedGenerativeModel.Fit(features, sample, cancellationToken);
        var majority = MajorityVote.Fit(features, sample);
        LabelModelScore[] scores =
            labeled.Count < MinKnownLabels
                ? []
                :
                [
                    Score(LabelModelKind.MajorityVote, labeled, rows =>
                        MajorityVote.WithLabels(majority, rows)
                    ),
                    Score(LabelModelKind.Generative, labeled, _ => generative.Weights),
                    Score(LabelModelKind.WeightedVote, labeled, FitWeighted),
                ];

        var (chosen, reason) = Choose(options.Kind, scores, generative.Objection, shortage);
        var model = chosen switch
        {
            LabelModelKind.MajorityVote => MajorityVote.WithLabels(majority, labeled),
            LabelModelKind.Generative => generative.Weights,
            _ => FitWeighted(labeled),
        };
        if (options.Kind is LabelModelKind.Generative && generative.Objection is { } objection)
            warnings.Add(
                $"The generative model may be less accurate than a majority vote here: {objection}."
            );
        if (model.ReachedLimit)
            warnings.Add(
                $"The {NameOf(chosen)} did not converge within its limit of iterations, so its probabilities may be inaccurate. Compare its labels with those of the majority vote."
            );
        return new LabelModelResult(
            model.PredictAll(features, cancellationToken),
            chosen,
            reason,
            scores,
            generative.Correlated,
            warnings
        );

        VoteWeights FitWeighted(IReadOnlyList<(int[] Votes, short Label)> rows) =>
            WeightedVote.Fit(features, rows, cancellationToken);
    }

    /// <summary>Finds the functions that agree more often than the true class explains, most correlated first.</summary>
    public static IReadOnlyList<FunctionCorrelation> FindCorrelated(
        VoteMatrix votes,
        CancellationToken cancellationToken = default
    )
    {
        var features = new VoteFeatures(votes);
        return CheckedGenerativeModel
            .Fit(features, Sample(features, 0), cancellationToken)
            .Correlated;
    }

    /// <summary>Returns a label model's name as messages print it.</summary>
    public static string NameOf(LabelModelKind kind) =>
        kind switch
        {
            LabelModelKind.MajorityVote => "majority vote",
            LabelModelKind.Generative => "generative model",
            LabelModelKind.WeightedVote => "weighted vote",
            _ => "automatic choice",
        };

    private static (LabelModelKind Kind, string Reason) Choose(
        LabelModelKind requested,
        LabelModelScore[] scores,
        string? objection,
        string shortage
    )
    {
        if (requested is not LabelModelKind.Auto)
            return (requested, $"The {NameOf(requested)} was requested.");

        // Log loss is less noisy than accuracy on a few hundred rows, and training uses the probabilities.
        if (scores.MinBy(score => score.LogLoss) is { } best)
            return (
                best.Kind,
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"The {NameOf(best.Kind)} has the lowest log loss in {Folds}-fold cross-validation on {best.Rows:N0} labeled rows."
                )
            );

        return objection is null
            ? (
                LabelModelKind.Generative,
                $"{shortage} The generative model was chosen because the functions overlap enough and appear to be conditionally independent."
            )
            : (
                LabelModelKind.MajorityVote,
                $"{shortage} The majority vote was chosen as the safer model, because {objection}."
            );
    }

    private static LabelModelScore Score(
        LabelModelKind kind,
        List<(int[] Votes, short Label)> labeled,
        Func<IReadOnlyList<(int[] Votes, short Label)>, VoteWeights> fit
    )
    {
        var correct = 0;
        var loss = 0.0;
        for (var fold = 0; fold < Folds; fold++)
        {
            var model = fit([.. labeled.Where((_, i) => i % Folds != fold)]);
            var probabilities = new double[model.Offsets.Length];
            for (var i = fold; i < labeled.Count; i += Folds)
            {
                var (votes, label) = labeled[i];
                model.Predict(votes, probabilities);
                correct += Array.IndexOf(probabilities, probabilities.Max()) == label ? 1 : 0;
                loss -= Math.Log(Math.Max(probabilities[label], 1e-6));
            }
        }
        return new LabelModelScore(
            kind,
            (double)correct / labeled.Count,
            loss / labeled.Count,
            labeled.Count
        );
    }

    private static int[][] Sample(VoteFeatures features, long seed) =>
        features.Encode(
            Shuffle([.. Enumerable.Range(0, features.Votes.Rows)], MaxSampleRows, seed).Order()
        );

    /// <summary>Returns up to <paramref name="count"/> of the rows, in random order.</summary>
    private static int[] Shuffle(int[] rows, int count, long seed)
    {
        var random = new SplitMix64((ulong)seed);
        count = Math.Min(count, rows.Length);
        for (var i = 0; i < count; i++)
        {
            var other = i + (int)random.NextBelow(rows.Length - i);
            (rows[i], rows[other]) = (rows[other], rows[i]);
        }
        return rows[..count];
    }
}
