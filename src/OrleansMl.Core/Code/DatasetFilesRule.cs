using System.Text.Json.Nodes;
using OrleansMl.Contracts;
using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Code;

/// <summary>Dataset versions by file name. In a list, each file is named after its dataset.</summary>
internal sealed class DatasetFilesRule : ValueRule
{
    private const int MaxDatasets = 100;

    private static readonly TextRule Reference = new(
        "a dataset such as orders or orders@3",
        ResourceName.MaxLength + 10,
        "^[a-z0-9][a-z0-9._-]*(@([1-9][0-9]{0,8}|latest))?$"
    );

    public override string Expected =>
        $"a list of up to {MaxDatasets} datasets (orders, orders@3), or a mapping of file names to datasets";

    public override object? Read(DocumentNode node, string path, DocumentParseContext reading)
    {
        List<(string? Name, DocumentNode Node)>? entries = node switch
        {
            SequenceNode list => [.. list.Items.Select(item => ((string?)null, item))],
            MappingNode mapping => [.. mapping.Entries.Select(e => ((string?)e.Key.Text, e.Value))],
            _ => null,
        };
        if (entries is null or { Count: > MaxDatasets })
            return Mismatch(node, path, reading);

        Dictionary<string, string> files = [];
        foreach (var (given, item) in entries)
        {
            if (Reference.Read(item, path, reading) is not string dataset)
                continue;

            var name = given ?? dataset.Split('@')[0];
            if (!ResourceName.IsValid(name))
                reading.Report(
                    item,
                    path,
                    $"expected a file name of lower-case letters, digits, '.', '_' and '-', got '{name}'."
                );
            else if (!files.TryAdd(name, dataset))
                reading.Report(
                    item,
                    path,
                    $"two datasets would be saved as {name}.parquet; give each a name, as in {{ old: {name}@1, new: {name}@2 }}."
                );
        }
        return files.Count == entries.Count ? files : null;
    }

    public override JsonObject ToJsonSchema() =>
        new()
        {
            ["type"] = new JsonArray("array", "object"),
            ["items"] = Reference.ToJsonSchema(),
            ["additionalProperties"] = Reference.ToJsonSchema(),
        };
}
