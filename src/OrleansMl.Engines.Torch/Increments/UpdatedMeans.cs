using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Estimators;
using OrleansMl.Engines.Torch.Estimators.Trees;
using OrleansMl.Engines.Torch.Increments.Rows;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Engines.Torch.Increments;

/// <summary>Keeps the target encoding of trees current.</summary>
/// <remarks>
/// A category's encoding is its shrunk mean target, which depends only on sums over its rows. Each version stores those sums, so an update adds
/// the new rows to them without reading the old ones. As in a first training, a row is encoded with the means of the other folds, because the
/// trees would otherwise learn to read its own target from the mean.
/// </remarks>
/// <param name="loadOldRows">Loads about as many old rows as it is given, and returns the number of all for each of them. Only a version without carried sums needs them.</param>
internal sealed class UpdatedMeans(
    TrainingPlan plan,
    CarriedArrays carried,
    Func<ModelPlan, long, (SplitTable Table, double Factor)> loadOldRows
)
{
    private const string Kind = "means.";
    private const long SampleRows = 1_000_000;

    private readonly Dictionary<string, double[][]> _old = [];

    /// <summary>Returns the model with the new rows' targets in its means, the rows with means that omit their own fold, and the sums.</summary>
    public (ModelPlan Model, SplitTable Table, List<SafetensorsTensor> Sums) Fit(
        SplitTable table,
        RefitRows rows,
        bool isServed
    )
    {
        var model = plan.Model;
        var encoded = TargetEncoding.EncodedInputs(model);
        if (encoded.Count == 0)
            return (model, table, []);

        var copy = table.Take([.. Enumerable.Range(0, table.Rows)]);
        var features = ((FeatureColumn.Dense)copy.Features[0]).Values;
        var folds = InnerFolds.Of(table, model, TargetEncoding.Folds);
        var learned = rows.Learned(isServed, RowRoles.Sample | RowRoles.Recent);
        var inputs = model.Inputs.ToList();
        List<SafetensorsTensor> sums = [];
        foreach (var (input, offset, category) in encoded)
        {
            var count = category.Values.Count + 1;
            var all = new float[count * category.MeansPerValue];
            foreach (var (i, stored) in OldSumsOf(inputs[input], category).Index())
            {
                var head = (int)stored[0];
                var label = (int)stored[1];
                var read = TargetEncoding.TargetOf(model, table, head, label);
                var means = ShrunkMeans.Read(stored.AsSpan(2), count, TargetEncoding.Folds);
                foreach (var row in learned)
                {
                    var (target, weight) = read(row);
                    if (rows.Roles[row].HasFlag(RowRoles.New))
                        means.Add((int)features[row][offset], folds[row], target, weight);
                    else
                        means.Assign((int)features[row][offset], folds[row], target, weight);
                }

                for (var row = 0; row < table.Rows; row++)
                    features[row][offset + 1 + i] = means.Without(
                        (int)features[row][offset],
                        folds[row]
                    );
                for (var value = 0; value < count; value++)
                    all[(value * category.MeansPerValue) + i] = means.Of(value);
                sums.Add(
                    CarriedArrays.Of(
                        Kind + NameOf(inputs[input], i),
                        [head, label, .. means.ToArray()]
                    )
                );
            }
            inputs[input] = inputs[input] with { Transform = category with { TargetMeans = all } };
        }
        return (model with { Inputs = inputs }, copy, sums);
    }

    private static string NameOf(InputPlan input, int mean) =>
        ParameterNames.Layer(ParameterNames.Encoder(input.Name), mean);

    /// <summary>Returns for each of an input's means the index of its output, that of its class, and its sums over the old rows.</summary>
    private double[][] OldSumsOf(InputPlan input, CategoryTransform category)
    {
        if (_old.TryGetValue(input.Name, out var known))
            return known;

        var start = plan.Continuation!.Start;
        var hasSameTargets =
            plan.Model.Heads.Count == start.Plan.Heads.Count
            && plan.Model.Heads.Zip(start.Plan.Heads)
                .All(pair =>
                    pair.First.Name == pair.Second.Name
                    && pair.First.Classes.SequenceEqual(pair.Second.Classes)
                    && pair.First.TargetOffset == pair.Second.TargetOffset
                );
        double[][] stored =
        [
            .. Enumerable
                .Range(0, category.MeansPerValue)
                .Select(i => carried.FindStatistics(Kind, start, NameOf(input, i)))
                .OfType<double[]>(),
        ];
        return _old[input.Name] =
            hasSameTargets && stored.Length == category.MeansPerValue
                ? stored
                : Count(input, category, SampleRows) ?? Count(input, category, long.MaxValue)!;
    }

    /// <summary>Sums the old rows; null if a sample of them is not enough. A model does not record which class each mean describes, so the class with the closest means is taken.</summary>
    private double[][]? Count(InputPlan input, CategoryTransform category, long maxRows)
    {
        var model = plan.Model with
        {
            Inputs = [input, .. plan.Model.Inputs.Where(plan.Model.IsExposure)],
        };
        var (table, factor) = loadOldRows(model, maxRows);
        var features = ((FeatureColumn.Dense)table.Features[0]).Values;
        var count = category.Values.Count + 1;
        var candidates = TargetEncoding
            .RankTargets(model, table)
            .Take(2 * category.MeansPerValue)
            .Select(target =>
                (
                    target.Head,
                    target.Label,
                    Means: Sum(TargetEncoding.TargetOf(model, table, target.Head, target.Label))
                )
            )
            .ToList();
        double[][] sums =
        [
            .. Enumerable.Range(0, category.MeansPerValue).Select(Match).OfType<double[]>(),
        ];
        return sums.Length == category.MeansPerValue ? sums : null;

        ShrunkMeans Sum(Func<int, (double Target, double Weight)> read)
        {
            var means = new ShrunkMeans(count, folds: 1);
            for (var row = 0; row < table.Rows; row++)
            {
                var (target, weight) = read(row);
                means.Add((int)features[row][0], fold: 0, target, weight);
            }
            return means;
        }

        double[]? Match(int mean)
        {
            var (head, label, means) = candidates.MinBy(candidate =>
                Enumerable
                    .Range(0, count)
                    .Sum(value => Math.Abs(candidate.Means.Of(value) - StoredMean(value)))
            );
            var all = factor > 1 ? means.Extrapolate(factor, StoredMean) : means;
            return all is null ? null : [head, label, .. all.ToArray()];

            double StoredMean(int value) =>
                category.TargetMeans![(value * category.MeansPerValue) + mean];
        }
    }
}
