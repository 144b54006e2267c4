using System.Globalization;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Export;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Outcomes.Tables;
using OrleansMl.Retraining.Core.Tables;

namespace OrleansMl.Retraining.Rows;

/// <summary>Which rows of a table become stored predictions, and how its copy changes so that it has no case twice. Rows are named by their positions.</summary>
internal sealed class TablePlan
{
    private readonly HashSet<long> _replaced = [];
    private readonly Dictionary<long, long> _links = [];

    public List<TableCase> Cases { get; } = [];

    /// <summary>The labels that the table has for cases which an earlier table or attempt has stored.</summary>
    public List<(KeyedPrediction Stored, TableRow Row)> Labels { get; } = [];

    public bool HasLinks => _links.Count > 0;

    public bool Changes => HasLinks || _replaced.Count > 0;

    /// <summary>Records that a prediction awaits a row's outcome. A label that the training has learned stays until that is reported.</summary>
    public void Await(TableRow row, (string Id, long Row) prediction)
    {
        if (row.IsLearned)
            _links[row.Position] = ProvisionalRows.LinkOf(prediction);
        else
            Drop(row);
    }

    public void Drop(TableRow row) => _replaced.Add(row.Position);

    /// <param name="first">The position of the batch's first row.</param>
    public DatasetBatch Apply(DatasetBatch batch, IReadOnlyList<DatasetColumn> schema, long first)
    {
        if (HasLinks)
            batch = OutcomeBatches.Replace(batch, schema, OutcomeColumns.Row.Name, (row, _) =>
                _links.TryGetValue(first + row, out var link)
                    ? link.ToString(CultureInfo.InvariantCulture)
                    : null
            );
        return BatchRows.Where(batch, schema, row => !_replaced.Contains(first + row));
    }
}
