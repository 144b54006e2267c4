using OrleansMl.Core.Datasets;
using OrleansMl.Hosting.Comparisons;

namespace OrleansMl.Silo.Tests.Federated;

public sealed class RoundEvaluatorTests
{
    [Fact]
    public void Rows_without_a_target_are_skipped_but_rows_without_an_input_are_scored()
    {
        var batch = new DatasetBatch(
            5,
            [2, 2, 2, 0, 2],
            [
                new ColumnBatch { Numbers = [double.NaN, 1, 2, 3, 4] },
                new ColumnBatch { Texts = ["a", null, "b", "a", "b"] },
                new ColumnBatch { Numbers = [1, 2, double.NaN, 4, 5] },
            ]
        );

        var rows = OnnxFileEvaluator.RowsToScore(batch, split: 2, inputs: 1);

        Assert.Equal("0 4", string.Join(" ", rows));
    }
}
