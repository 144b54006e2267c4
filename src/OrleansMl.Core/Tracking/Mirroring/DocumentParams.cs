using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Tracking.Mirroring;

/// <summary>Turns a YAML document into a run's parameters, such as <c>trainer.optimizer.learning_rate</c>.</summary>
internal static class DocumentParams
{
    // A longer list, such as the columns of a wide table, stays one parameter.
    private const int MaxExpandedItems = 20;

    private static readonly DocumentLimits Limits = new();

    /// <summary>Adds the values of a document, or of the part of one at a path such as <c>input_features[2].encoder</c>.</summary>
    public static void Add(Dictionary<string, string> parameters, string yaml, string path = "")
    {
        var key = string.Join(
            '.',
            path.Split(['.', '[', ']'], StringSplitOptions.RemoveEmptyEntries)
        );
        if (DocumentReader.Read(yaml, Limits, new DocumentParseContext(Limits)) is { } node)
            Add(parameters, node, key);
        else
            Set(parameters, key.Length == 0 ? "document" : key, yaml);
    }

    private static void Add(Dictionary<string, string> parameters, DocumentNode node, string key)
    {
        switch (node)
        {
            case MappingNode mapping when mapping.Entries.Count > 0 || key.Length == 0:
                foreach (var (name, value) in mapping.Entries)
                    Add(parameters, value, key.Length == 0 ? name.Text : $"{key}.{name.Text}");
                break;
            case SequenceNode { Items.Count: <= MaxExpandedItems } list
                when list.Items.Any(item => item is MappingNode):
                foreach (var (index, item) in list.Items.Index())
                    Add(parameters, item, $"{key}.{index}");
                break;
            case ScalarNode scalar:
                Set(parameters, key, scalar.Text);
                break;
            default:
                Set(parameters, key, DocumentWriter.Flow(node));
                break;
        }
    }

    private static void Set(Dictionary<string, string> parameters, string key, string value) =>
        parameters[TrackedText.Key(key)] = TrackedText.Shorten(value, TrackingRules.MaxParamLength);
}
