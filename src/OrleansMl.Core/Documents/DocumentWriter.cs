using System.Globalization;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;

namespace OrleansMl.Core.Documents;

/// <summary>Serializes parsed documents and edits individual keys.</summary>
internal static class DocumentWriter
{
    private const int LineWidth = 110;

    private static readonly JsonSerializerOptions Letters = new()
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    /// <summary>Serializes a document with one key per line.</summary>
    public static string Write(MappingNode root)
    {
        var text = new StringBuilder();
        Block(text, root, "");
        return text.ToString();
    }

    /// <summary>Returns the document with a value set at a path such as <c>input_features[2].encoder</c>, creating the path if necessary.</summary>
    public static DocumentNode Put(DocumentNode root, string path, DocumentNode value) =>
        Put(root, Steps(path), value);

    /// <summary>Splits <c>input_features[2].encoder</c> into input_features, 2, encoder.</summary>
    private static string[] Steps(string path) =>
        path.Split(['.', '[', ']'], StringSplitOptions.RemoveEmptyEntries);

    private static DocumentNode Put(
        DocumentNode? node,
        ReadOnlySpan<string> steps,
        DocumentNode value
    )
    {
        if (steps.IsEmpty)
            return value;
        var step = steps[0];
        if (node is SequenceNode list)
        {
            var items = list.Items.ToList();
            var index = int.Parse(step, CultureInfo.InvariantCulture);
            items[index] = Put(items[index], steps[1..], value);
            return list with { Items = items };
        }
        var entries = (node as MappingNode)?.Entries.ToList() ?? [];
        var (place, used) = FindKey(entries, steps);
        var inner = Put(place < 0 ? null : entries[place].Value, steps[used..], value);
        var key = used > 1 ? entries[place].Key : new ScalarNode(1, 1, step, false);
        var written = KeyValuePair.Create(key, inner);
        if (place < 0)
            entries.Add(written);
        else
            entries[place] = written;
        return new MappingNode(1, 1, entries);
    }

    /// <summary>Returns the entry that a path begins with, or -1, and how many steps its key spans. A key such as <c>encoder.layer.0</c> has dots itself.</summary>
    private static (int Place, int Steps) FindKey(
        List<KeyValuePair<ScalarNode, DocumentNode>> entries,
        ReadOnlySpan<string> steps
    )
    {
        for (var used = steps.Length; used > 0; used--)
        {
            var key = string.Join('.', steps[..used]);
            if (entries.FindIndex(entry => entry.Key.Text == key) is >= 0 and var place)
                return (place, used);
        }
        return (-1, 1);
    }

    private static void Block(StringBuilder text, MappingNode mapping, string indent)
    {
        foreach (var (key, value) in mapping.Entries)
        {
            text.Append(indent).Append(Scalar(key)).Append(':');
            Value(text, value, indent + "  ");
        }
    }

    /// <summary>Writes a value inline if it fits, otherwise as a block.</summary>
    private static void Value(StringBuilder text, DocumentNode value, string indent)
    {
        var flow = Flow(value);
        var fits = indent.Length + flow.Length <= LineWidth;
        switch (value)
        {
            case MappingNode { Entries.Count: > 0 } mapping when !fits:
                text.Append('\n');
                Block(text, mapping, indent);
                break;
            case SequenceNode { Items.Count: > 0 } list
                when !fits || list.Items.Any(item => item is MappingNode):
                text.Append('\n');
                foreach (var item in list.Items)
                {
                    var line = Flow(item);
                    if (item is MappingNode inner && indent.Length + line.Length > LineWidth)
                    {
                        var block = new StringBuilder();
                        Block(block, inner, indent + "  ");
                        block[indent.Length] = '-';
                        text.Append(block);
                    }
                    else
                    {
                        text.Append(indent).Append("- ").Append(line).Append('\n');
                    }
                }
                break;
            default:
                text.Append(' ').Append(flow).Append('\n');
                break;
        }
    }

    /// <summary>Formats a node on one line, in flow style.</summary>
    internal static string Flow(DocumentNode node) =>
        node switch
        {
            MappingNode { Entries.Count: 0 } => "{}",
            MappingNode mapping =>
                $"{{ {string.Join(", ", mapping.Entries.Select(e => $"{Scalar(e.Key)}: {Flow(e.Value)}"))} }}",
            SequenceNode list => $"[{string.Join(", ", list.Items.Select(Flow))}]",
            _ => Scalar((ScalarNode)node),
        };

    /// <summary>Writes a plain scalar if it round-trips; otherwise uses JSON quoting, which is also valid YAML.</summary>
    private static string Scalar(ScalarNode scalar)
    {
        var plain =
            scalar.Text.Length > 0
            && !new ScalarNode(1, 1, scalar.Text, false).IsNull
            && scalar.Text.All(c => char.IsLetterOrDigit(c) || c is '_' or '-' or '.' or '+' or '@')
            && scalar.Text[0] is not ('-' or '@')
            && new ScalarNode(1, 1, scalar.Text, false).IsText == scalar.IsText;
        return plain || !scalar.IsText
            ? scalar.Text
            : JsonSerializer.Serialize(scalar.Text, Letters);
    }
}
