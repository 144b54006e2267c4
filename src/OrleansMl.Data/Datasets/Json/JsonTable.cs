using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Data.Datasets.Tables;

namespace OrleansMl.Data.Datasets.Json;

/// <summary>The schema of a JSON file: its objects' property names in order of first appearance.</summary>
internal sealed class JsonTable : IForeignTable
{
    private readonly Dictionary<string, int> _places = [];
    private readonly HashSet<string> _nested = [];

    private readonly Func<JsonRecords> _open;

    /// <summary>Scans all objects in a file.</summary>
    public JsonTable(DatasetSourceFile file, TableOptions options, DataOptions limits)
        : this(Opener(file, options, limits), file.Name, limits) { }

    /// <param name="open">Opens the records from the start.</param>
    public JsonTable(Func<JsonRecords> open, string name, DataOptions options)
    {
        _open = open;
        using var records = open();
        var order = new List<string>();
        var known = new HashSet<string>();
        var count = 0L;
        for (; records.Read() is { } record; count++)
            using (record)
                foreach (var value in record.RootElement.EnumerateObject())
                {
                    if (known.Add(value.Name))
                        order.Add(value.Name);
                    if (value.Value.ValueKind is JsonValueKind.Object or JsonValueKind.Array)
                        _nested.Add(value.Name);
                    if (order.Count > options.MaxColumns)
                        throw new InvalidInputException(
                            $"{name}: expected at most {options.MaxColumns} columns (Data:{nameof(DataOptions.MaxColumns)}), but the objects have more distinct keys than that."
                        );
                }
        Names = [.. order.Where(n => !_nested.Contains(n))];
        if (count > 0 && Names.Count == 0)
            throw new InvalidInputException(
                $"{name}: every field of the JSON records is a nested array or object, which cannot be imported as a column. Provide flat objects that map column names to scalar values, either in an array or one per line."
            );
        for (var i = 0; i < Names.Count; i++)
            _places[Names[i]] = i;
    }

    /// <summary>The columns: all names but those that hold lists or objects anywhere.</summary>
    public IReadOnlyList<string> Names { get; }

    /// <summary>Notes for the user about skipped properties.</summary>
    public IEnumerable<string> Notes =>
        _nested.Select(n => $"'{n}' was skipped: it contains nested arrays or objects");

    public RecordText Read() => new JsonText(_open(), this);

    /// <summary>Returns a name's index in <see cref="Names"/>; null if it is skipped.</summary>
    public int? IndexOf(string name) => _places.TryGetValue(name, out var place) ? place : null;

    private static Func<JsonRecords> Opener(
        DatasetSourceFile file,
        TableOptions options,
        DataOptions limits
    )
    {
        var form = EncodingDetector.Find(file, options.Encoding, whole: true);
        return () =>
            new JsonRecords(new DecodedText(file, form), file.Name, limits.MaxRecordLength);
    }
}
