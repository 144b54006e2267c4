using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Arrays;
using OrleansMl.Data.Datasets.Lakes;
using OrleansMl.Data.Datasets.Tables;
using OrleansMl.Updates.Tasks;
using static System.FormattableString;

namespace OrleansMl.Data.Datasets.Json;

/// <summary>The schema of a JSON file: its objects' property names in order of first appearance.</summary>
internal sealed class JsonTable : IForeignTable
{
    private const string Nested = "it contains nested arrays or objects";
    private const string Layouts =
        " (lists can be numbers, spans with start, end and label, messages with role and content, or tokens with ner_tags)";

    private readonly Dictionary<string, int> _places = [];
    private readonly Dictionary<string, string> _nested = [];
    private readonly Dictionary<string, int> _ranks = [];
    private readonly HashSet<string> _scalars = [];
    private readonly HashSet<string> _spans = [];
    private readonly HashSet<string> _chats = [];
    private readonly TensorBuilder _builder = new();

    private readonly Func<JsonRecords> _open;

    /// <summary>Scans all objects in a file.</summary>
    public JsonTable(DatasetSourceFile file, TableOptions options, DataOptions limits)
        : this(Opener(file, options, limits), file.Name, limits, file.TagNames, file.SkippedColumns)
    { }

    /// <param name="open">Opens the records from the start.</param>
    public JsonTable(
        Func<JsonRecords> open,
        string name,
        DataOptions options,
        IReadOnlyList<string>? tagNames = null,
        IReadOnlyCollection<string>? skipped = null
    )
    {
        _open = open;
        Layout = FindLayout(name, tagNames ?? []);
        using var records = open();
        var order = new List<string>();
        var known = new HashSet<string>();
        var count = 0L;
        for (; records.Read(Layout) is { } record; count++)
            using (record)
                foreach (var value in record.RootElement.EnumerateObject())
                {
                    if (known.Add(value.Name))
                        order.Add(value.Name);
                    if (!_nested.ContainsKey(value.Name) && FindProblem(value) is { } problem)
                        _nested[value.Name] =
                            problem is Nested
                                ? problem
                                : Invariant($"line {records.Line} has {problem}");
                    if (order.Count > options.MaxColumns)
                        throw new InvalidInputException(
                            Invariant(
                                $"{name}: expected at most {options.MaxColumns} columns (Data:{nameof(DataOptions.MaxColumns)}), but the objects have more distinct keys than that."
                            )
                        );
                }
        foreach (var column in order.Intersect(skipped ?? []))
            _nested.TryAdd(column, ColumnUnion.SkippedElsewhere);
        Names = [.. order.Where(n => !_nested.ContainsKey(n))];
        if (count > 0 && Names.Count == 0)
            throw new InvalidInputException(
                $"{name}: every field of the JSON records is a nested array or object, which cannot be imported as a column. Provide flat objects that map column names to scalar values or arrays of numbers, either in an array or one per line."
            );
        for (var i = 0; i < Names.Count; i++)
            _places[Names[i]] = i;
    }

    /// <summary>The columns: all names but those that hold objects, or lists that are no tensors, spans or conversations.</summary>
    public IReadOnlyList<string> Names { get; }

    /// <summary>The layout of nested records, or null.</summary>
    public ITaskLayout? Layout { get; }

    /// <summary>Notes for the user about the layout and skipped properties.</summary>
    public IEnumerable<string> Notes =>
        [
            .. Layout?.Notes ?? [],
            .. _nested.Select(
                (n, i) =>
                    $"'{n.Key}' was skipped: {n.Value}{(i == 0 && n.Value is Nested ? Layouts : "")}"
            ),
        ];

    public IEnumerable<string> SkippedColumns => _nested.Keys;

    public bool HoldsTensors(string column) => _ranks.ContainsKey(column);

    public bool HoldsSpans(string column) => _spans.Contains(column);

    public bool HoldsTaggedWords(string column) =>
        Layout is TokenLists lists && lists.Spans == column;

    public bool IsDerived(string column) =>
        _chats.Contains(column) || Layout?.Derives(column) == true;

    public RecordText Read() => new JsonText(_open(), this);

    /// <summary>Returns a name's index in <see cref="Names"/>; null if it is skipped.</summary>
    public int? IndexOf(string name) => _places.TryGetValue(name, out var place) ? place : null;

    /// <summary>Recognizes a layout by the first record, and lets it inspect all records.</summary>
    private ITaskLayout? FindLayout(string name, IReadOnlyList<string> tagNames)
    {
        using var records = _open();
        ITaskLayout? layout = null;
        while (records.Read() is { } record)
        {
            using (record)
            {
                var root = record.RootElement;
                layout ??= LabelStudioTasks.Matches(root)
                    ? new LabelStudioTasks()
                    : TokenLists.Find(
                        name,
                        [.. root.EnumerateObject().Select(member => member.Name)],
                        key => IsTokenList(key, root.GetProperty(key)),
                        _ => tagNames
                    );
                if (layout is null)
                    break;

                layout.Inspect(root, Invariant($"{name}, line {records.Line}"));
            }
        }

        return layout;

        // Other files have token IDs, objects for tokens, or spans under these keys.
        static bool IsTokenList(string key, JsonElement list) =>
            list.ValueKind is JsonValueKind.Array
            && list.EnumerateArray()
                .All(item =>
                    item.ValueKind is JsonValueKind.String
                    || (item.ValueKind is JsonValueKind.Number && !TokenLists.IsWordKey(key))
                );
    }

    /// <summary>Returns why a value keeps its property from being a column, or null.</summary>
    private string? FindProblem(JsonProperty property)
    {
        var name = property.Name;
        var kind = property.Value.ValueKind;
        if (kind is JsonValueKind.Null)
            return null;
        if (kind is not (JsonValueKind.Array or JsonValueKind.Object))
        {
            _scalars.Add(name);
            return _ranks.ContainsKey(name) || _spans.Contains(name) || _chats.Contains(name)
                ? Nested
                : null;
        }

        var text = property.Value.GetRawText();
        if (
            !_scalars.Contains(name)
            && _ranks.GetValueOrDefault(name) == 0
            && Conversation.Parse(text) is not null
        )
        {
            _ranks.Remove(name);
            _chats.Add(name);
            return null;
        }

        if (_chats.Contains(name))
            return "a value that is not a list of messages with role and content";

        if (_spans.Contains(name))
            return SpanText.Parse(text) is null
                ? "a value that is not a list of spans with start, end and label"
                : null;
        if (
            !_scalars.Contains(name)
            && _ranks.GetValueOrDefault(name) == 0
            && SpanText.Parse(text) is [_, ..]
        )
        {
            _ranks.Remove(name);
            _spans.Add(name);
            return null;
        }

        if (
            kind is JsonValueKind.Object
            || _scalars.Contains(name)
            || text.AsSpan().ContainsAny('"', '{')
        )
            return Nested;
        if (TensorText.Parse(text, _builder) is not { } cell)
            return _builder.Problem;

        // An empty list fits any rank.
        var known = _ranks.GetValueOrDefault(name);
        var rank = cell.Length == 0 ? 0 : cell.Shape.Length;
        _ranks[name] = Math.Max(known, rank);
        return known > 0 && rank > 0 && known != rank
            ? Invariant($"{rank} dimensions instead of {known}")
            : null;
    }

    private static Func<JsonRecords> Opener(
        DatasetSourceFile file,
        TableOptions options,
        DataOptions limits
    )
    {
        var form = FileEncoding.Of(file, options.Encoding);
        return () =>
            new JsonRecords(new DecodedText(file, form), file.Name, limits.MaxRecordLength);
    }
}
