using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Tasks.Embeddings;
using OrleansMl.Engines.Torch.Datasets;

namespace OrleansMl.Engines.Torch.Checks;

/// <summary>Warns of repeated texts, which in-batch negatives would push away from their own matches.</summary>
internal static class FalseNegatives
{
    private const double MinFraction = 0.01;

    /// <summary>Returns a warning if shuffled batches often hold a text twice.</summary>
    public static IReadOnlyList<string> Notes(TrainingPlan plan, SplitTable train)
    {
        if (plan.Model.Graph?.Objective is not TextEmbedding task || train.Rows < 2)
            return [];

        var values = ((FeatureColumn.Dense)train.Features[0]).Values;
        var pairs = Enumerable
            .Range(0, train.Rows)
            .Select(row => (Anchor: KeyOf(row, 0), Positive: KeyOf(row, 1)))
            .ToList();
        var rowsWithText = pairs
            .SelectMany(pair => new[] { pair.Anchor, pair.Positive }.Distinct())
            .CountBy(text => text)
            .ToDictionary();

        var others = Math.Min(plan.Trainer.BatchSize, train.Rows) - 1;
        var repeats = pairs.ConvertAll(pair =>
            Math.Max(rowsWithText[pair.Anchor], rowsWithText[pair.Positive]) - 1
        );
        var fraction = repeats.Average(count =>
            1 - Math.Pow(1 - (count / (train.Rows - 1.0)), others)
        );
        return fraction < MinFraction
            ? []
            :
            [
                $"{repeats.Count(count => count > 0):N0} of {train.Rows:N0} training rows share a text with another row. About {fraction:P0} of the rows meet such a row in their batch, where it becomes a false negative. Remove repeated texts, or lower trainer.batch_size.",
            ];

        // Anchors and positives are padded with different negative numbers.
        long KeyOf(int row, int block)
        {
            var key = 0L;
            foreach (var id in values[row].Slice(block * task.MaxTokens, task.MaxTokens))
            {
                if (id >= 0)
                    key = unchecked((key * 1_000_003) + (long)id + 1);
            }

            return key;
        }
    }
}
