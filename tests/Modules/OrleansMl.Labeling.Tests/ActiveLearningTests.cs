using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Search.Probes;
using OrleansMl.Labeling.Active;

namespace OrleansMl.Labeling.Tests;

public sealed class ActiveLearningTests
{
    private const int Rows = 1_500;

    [Fact]
    public void Chosen_labels_teach_a_curved_boundary_better_than_twice_as_many_random_ones()
    {
        var random = new Random(1);
        double[] x = [.. Enumerable.Range(0, Rows).Select(_ => random.NextDouble())];
        double[] y = [.. Enumerable.Range(0, Rows).Select(_ => random.NextDouble())];
        int[] truth = [.. x.Zip(y, (a, b) => double.Hypot(a - 0.5, b - 0.5) < 0.35 ? 1 : 0)];
        var features = Numbers(x, y);

        List<LabeledRow> chosen = [];
        List<int> open = [.. Enumerable.Range(0, 1_000)];
        while (chosen.Count < 80)
        {
            var batch = new ActiveSelection(features, chosen, 2, 0).Choose(open, 10);
            chosen.AddRange(batch.Select(row => new LabeledRow(row, truth[row])));
            open.RemoveAll(batch.Contains);
        }

        var first = Enumerable.Range(0, 160).Select(row => new LabeledRow(row, truth[row]));
        Assert.Equal(80, chosen.Distinct().Count());
        Assert.InRange(Errors(chosen), 0, Errors([.. first]) - 1);

        int Errors(List<LabeledRow> labeled)
        {
            var learner = new ActiveLearner(features, labeled, 2, 0);
            return Enumerable
                .Range(1_000, 500)
                .Count(row => learner.Predict(row)[truth[row]] < 0.5);
        }
    }

    [Fact]
    public void The_first_rows_cover_every_cluster_even_a_small_one()
    {
        string[] topics = ["win a prize now", "see you at lunch", "the parcel has shipped"];
        int[] clusters = [.. Enumerable.Range(0, 300).Select(row => row < 15 ? 0 : 1 + (row % 2))];
        string?[] texts = [.. clusters.Select((c, row) => $"{topics[c]} {(char)(0x4e00 + row)}")];
        var features = RowFeaturizer.Build(
            [new DatasetColumn { Name = "text", Kind = ColumnKind.Text }],
            [new ColumnBatch { Texts = texts }],
            texts.Length
        );

        var rows = new ActiveSelection(features, [], 3, 0).Choose([.. Enumerable.Range(0, 300)], 3);

        Assert.Equal([0, 1, 2], rows.Select(row => clusters[row]).Order());
    }

    [Fact]
    public void Rows_without_any_varying_value_can_still_be_chosen()
    {
        var features = Numbers([.. Enumerable.Repeat(double.NaN, 40)], new double[40]);
        LabeledRow[] labeled = [.. Enumerable.Range(0, 30).Select(i => new LabeledRow(i, i % 2))];

        var rows = new ActiveSelection(features, labeled, 2, 0).Choose([30, 31, 32], 10);

        Assert.Equal([30, 31, 32], rows.Order());
    }

    private static RowFeatures Numbers(params double[][] columns) =>
        RowFeaturizer.Build(
            [
                .. columns.Select(
                    (_, i) => new DatasetColumn { Name = $"x{i}", Kind = ColumnKind.Number }
                ),
            ],
            [.. columns.Select(values => new ColumnBatch { Numbers = values })],
            columns[0].Length
        );
}
