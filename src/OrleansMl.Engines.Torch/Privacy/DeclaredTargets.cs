using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Updates.Values;

namespace OrleansMl.Engines.Torch.Privacy;

/// <summary>Reads undeclared classes and infinite targets as missing values. The error that they usually cause would reveal their row.</summary>
internal sealed class DeclaredTargets(IDatasetReader reader, ModelPlan plan) : IDatasetReader
{
    public IEnumerable<DatasetBatch> ReadShard(
        string path,
        IReadOnlyList<DatasetColumn> schema,
        IReadOnlyList<string> columns,
        bool withLines = false
    ) =>
        reader
            .ReadShard(path, schema, columns, withLines)
            .Select(batch =>
                batch with
                {
                    Columns =
                    [
                        .. columns.Select((name, i) => Mask(name, batch.Columns[i], batch.Rows)),
                    ],
                }
            );

    private ColumnBatch Mask(string name, ColumnBatch column, int rows)
    {
        if (plan.Heads.FirstOrDefault(head => head.Column == name) is not { Tag: null } target)
            return column;

        var classes = Vocabulary.Of(target.Classes);
        var missing = new bool[rows];
        for (var row = 0; row < rows; row++)
        {
            missing[row] = TableColumnWriter.IsMissing(column, row) || !IsUsable(row);
        }
        return column with { Missing = missing };

        bool IsUsable(int row) =>
            target.Type switch
            {
                FeatureType.Category => classes.IndexOf(
                    CategoryText.Of(target.Source, column, row) ?? ""
                ) >= 0,
                FeatureType.Binary => TableColumnWriter.RawNumber(column, row) is 0 or 1,
                _ => Math.Abs(TableColumnWriter.RawNumber(column, row)) < float.MaxValue / 2,
            };
    }
}
