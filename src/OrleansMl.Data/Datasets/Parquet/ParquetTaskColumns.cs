using System.Text.Encodings.Web;
using System.Text.Json;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Data.Datasets.Json;
using ParquetSharp;
using static System.FormattableString;

namespace OrleansMl.Data.Datasets.Parquet;

/// <summary>Finds the nested columns that a JSON file would give as text: spans, conversations, and tokens with their tags.</summary>
/// <param name="leaves">The paths and ordinals of each column's leaves.</param>
internal sealed class ParquetTaskColumns(
    DatasetSourceFile file,
    SchemaDescriptor schema,
    ILookup<string, (string[] Path, int Ordinal)> leaves
)
{
    private static readonly JsonSerializerOptions Unescaped = new()
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    private static readonly string[][] Members =
    [
        ["start", "end", "label"],
        ["start_offset", "end_offset", "label"],
        ["role", "content"],
        ["from", "value"],
    ];

    /// <summary>What was composed from which columns.</summary>
    public IEnumerable<string> Notes { get; private set; } = [];

    /// <summary>Returns the text columns, each with the name of the column that it replaces.</summary>
    public List<(string Replaced, ParquetColumn Column)> Find(HuggingFaceFeatures features)
    {
        List<(string, ParquetColumn)> found =
        [
            .. leaves
                .Where(IsListOfRecords)
                .Select(column =>
                    (
                        column.Key,
                        Create(column.Key, [column.Key], record =>
                            ToText(record.GetProperty(column.Key))
                        )
                    )
                ),
        ];
        var lists = TokenLists.Find(
            file.Name,
            [.. leaves.Select(column => column.Key)],
            IsTokenList,
            key => file.TagNames is [_, ..] given ? given : features.FindClassNames(key) ?? []
        );
        if (lists is null)
            return found;

        string[] sources = [lists.WordKey, lists.TagKey];
        foreach (var (row, record) in ParquetRecords.Read(file.Path, OrdinalsOf(sources)).Index())
            lists.Inspect(record, Invariant($"{file.Name}, row {row + 1}"));

        Notes = lists.Notes;
        found.Add(
            (
                lists.WordKey,
                Create(lists.Text, sources, record => (string?)lists.Flatten(record)[lists.Text])
            )
        );
        if (!lists.Derives(lists.Spans))
            return found;

        var spans = Create(lists.Spans, sources, record =>
            lists.Flatten(record)[lists.Spans]!.ToJsonString(Unescaped)
        );
        found.Add(
            (
                lists.TagKey,
                spans with
                {
                    Column = spans.Column with { Annotations = ColumnAnnotations.TaggedWords },
                }
            )
        );
        return found;
    }

    private static string? ToText(JsonElement list) =>
        list.ValueKind is JsonValueKind.Null ? null : JsonSerializer.Serialize(list, Unescaped);

    // A list of records has the levels list and element; a record of lists ends with them.
    private static bool IsListOfRecords(IEnumerable<(string[] Path, int Ordinal)> column) =>
        Members.Any(names =>
            names.All(name =>
                column.Any(leaf => leaf.Path is [_, "list", _, var member, ..] && member == name)
            )
        );

    private bool IsTokenList(string key) =>
        leaves[key].ToList() is [var leaf]
        && schema.Column(leaf.Ordinal) is { MaxRepetitionLevel: 1, PhysicalType: var type }
        && (
            type is PhysicalType.ByteArray
            || (type is PhysicalType.Int32 or PhysicalType.Int64 && !TokenLists.IsWordKey(key))
        );

    private int[] OrdinalsOf(string[] columns) =>
        [.. columns.SelectMany(column => leaves[column]).Select(leaf => leaf.Ordinal).Order()];

    private ParquetColumn Create(string name, string[] sources, Func<JsonElement, string?> compose)
    {
        var ordinals = OrdinalsOf(sources);
        return new(
            new DatasetColumn { Name = name, Kind = ColumnKind.Text },
            ordinals[0],
            new ParquetType(ColumnKind.Text, ParquetCoding.Plain),
            0
        )
        {
            Composed = ParquetRecords.Read(file.Path, ordinals).Select(compose),
        };
    }
}
