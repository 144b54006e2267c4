using System.Text;
using System.Text.Json;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Updates.Values;

namespace OrleansMl.Engines.Torch.Online;

/// <summary>
/// Reads events as rows of a dataset's schema. Absent fields become missing values.
/// An event with a malformed field, an unknown label or an outlier is treated as unlabeled and skipped.
/// </summary>
internal sealed class EventRowReader(
    IReadOnlyList<string> events,
    IReadOnlyList<HeadPlan> heads,
    GraphEventFilter filter,
    EventScreen screen
) : IDatasetReader
{
    private readonly JsonColumns _values = new();
    private readonly Dictionary<string, int> _absent = [];
    private readonly HashSet<int> _rejected = [];
    private long _invalid;
    private string? _firstInvalid;

    /// <summary>The number of events in which a column is absent or null, by column.</summary>
    public IReadOnlyDictionary<string, int> Absent => _absent;

    /// <summary>Values that are there and can't be read, or that an imported graph cannot take.</summary>
    public long Unread => _values.Unread + _invalid;

    /// <summary>A description of the first unparsable value, or null if there was none.</summary>
    public string? FirstUnread => _values.FirstUnread ?? _firstInvalid;

    /// <summary>Creates a manifest with all these rows in the training split.</summary>
    public DatasetManifest CreateManifest(DatasetManifest dataset) =>
        dataset with
        {
            Shards = [dataset.Shards[0] with { Rows = events.Count, Runs = null }],
            Statistics =
            [
                new SplitStatistics
                {
                    Split = "train",
                    Rows = events.Count,
                    Columns = [],
                },
            ],
            Rows = events.Count,
        };

    public IEnumerable<DatasetBatch> ReadShard(
        string path,
        IReadOnlyList<DatasetColumn> schema,
        IReadOnlyList<string> columns,
        bool withLines = false
    )
    {
        var rows = new List<JsonDocument>(events.Count);
        try
        {
            foreach (var text in events)
                rows.Add(JsonColumns.Parse(Encoding.UTF8.GetBytes(text)));
            foreach (var name in columns)
                _absent[name] = rows.Count(row => !Has(row.RootElement, name));
            // A column may be read twice, but counts once. Labels are cleared when all outliers are known.
            Dictionary<string, ColumnBatch> read = [];
            foreach (var name in columns.Distinct())
            {
                var column = screen.Widen(schema.Single(each => each.Name == name));
                var unread = _values.Unread;
                read[name] = _values.Read(column, rows);
                if (_values.Unread > unread)
                    _rejected.UnionWith(FindMalformed(column, rows));
                _rejected.UnionWith(screen.Check(column, read[name], rows.Count));
            }

            foreach (var name in columns.Distinct())
                Check(name, read[name]);
            yield return new DatasetBatch(
                rows.Count,
                new byte[rows.Count],
                [.. columns.Select(name => read[name])]
            );
        }
        finally
        {
            rows.ForEach(row => row.Dispose());
        }
    }

    private static IEnumerable<int> FindMalformed(DatasetColumn column, List<JsonDocument> rows) =>
        Enumerable
            .Range(0, rows.Count)
            .Where(row =>
            {
                var one = new JsonColumns();
                one.Read(column, [rows[row]]);
                return one.Unread > 0;
            });

    private static bool Has(JsonElement row, string column) =>
        row.ValueKind is JsonValueKind.Object
        && row.TryGetProperty(column, out var value)
        && value.ValueKind is not JsonValueKind.Null;

    /// <summary>Clears the labels of rows that cannot be trained on. Inputs are checked before outputs.</summary>
    private void Check(string name, ColumnBatch values)
    {
        foreach (var (row, value) in filter.FindInvalid(name, values, events.Count))
        {
            _rejected.Add(row);
            if (value is null)
                continue;

            _invalid++;
            _firstInvalid ??= $"{name} {value}";
        }

        if (heads.FirstOrDefault(head => head.Column == name) is not { } head)
            return;
        for (var row = 0; row < events.Count; row++)
        {
            if (
                !_values.Unusable.Contains(row)
                && !_rejected.Contains(row)
                && head.Type switch
                {
                    FeatureType.Category => Vocabulary
                        .Of(head.Classes)
                        .IndexOf(CategoryText.Of(head.Source, values, row) ?? "") >= 0,
                    FeatureType.Number => float.IsFinite(
                        (float)TableColumnWriter.RawNumber(values, row)
                    ),
                    _ => true,
                }
            )
                continue;
            if (values.Texts is { } texts)
                texts[row] = null;
            else if (values.Numbers is { } numbers)
                numbers[row] = double.NaN;
            else
                values.Missing![row] = true;
        }
    }
}
