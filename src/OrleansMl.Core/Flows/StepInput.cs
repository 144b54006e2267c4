using System.Globalization;
using System.Numerics;
using System.Text.Json;
using System.Text.RegularExpressions;
using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Flows;

/// <summary>A template in a flow document, with placeholders such as <c>${train.version}</c>.</summary>
public sealed partial class StepInput
{
    private readonly DocumentNode _node;

    internal StepInput(DocumentNode node)
    {
        _node = node;
        Names = [.. Texts(node).SelectMany(NamesIn).Distinct()];
    }

    /// <summary>The names that the placeholders reference.</summary>
    public IReadOnlyList<string> Names { get; }

    public bool IsMapping => _node is MappingNode;

    /// <summary>Renders the template with its placeholders substituted.</summary>
    /// <param name="find">Resolves a name to its value.</param>
    public string Write(Func<string, JsonElement> find)
    {
        ArgumentNullException.ThrowIfNull(find);
        return Put(_node, find) switch
        {
            MappingNode mapping => DocumentWriter.Write(mapping),
            var node => DocumentWriter.Flow(node),
        };
    }

    /// <summary>
    /// Renders the template with the values known before a run, and lists the unresolved keys. These get a value that no key accepts, so the
    /// parser validates the other keys individually and skips cross-key rules.
    /// </summary>
    public (string Document, IReadOnlyList<string> Open) Draft(StepValues known)
    {
        ArgumentNullException.ThrowIfNull(known);
        List<string> open = [];
        return (new StepInput(Hide(_node, "")).Write(known.Find), open);

        DocumentNode Hide(DocumentNode node, string path)
        {
            switch (node)
            {
                case MappingNode mapping:
                    return mapping with
                    {
                        Entries =
                        [
                            .. mapping.Entries.Select(entry =>
                                KeyValuePair.Create(
                                    entry.Key,
                                    Hide(
                                        entry.Value,
                                        path.Length == 0
                                            ? entry.Key.Text
                                            : $"{path}.{entry.Key.Text}"
                                    )
                                )
                            ),
                        ],
                    };
                case SequenceNode list:
                    return list with
                    {
                        Items = [.. list.Items.Select((item, i) => Hide(item, $"{path}[{i}]"))],
                    };
                case ScalarNode scalar when !NamesIn(scalar.Text).All(known.Has):
                    open.Add(path);
                    return new SequenceNode(
                        1,
                        1,
                        [new SequenceNode(1, 1, [new SequenceNode(1, 1, [])])]
                    );
                default:
                    return node;
            }
        }
    }

    /// <summary>Renders the template as JSON.</summary>
    /// <param name="find">Resolves a name to its value.</param>
    public JsonElement ToJson(Func<string, JsonElement> find) => ToJson(Put(_node, find));

    /// <summary>Parses text as a document value: <c>3</c> is a number and <c>[a, b]</c> a list.</summary>
    internal static JsonElement Read(string text)
    {
        var limits = new DocumentLimits();
        DocumentNode? node = null;
        var reading = new DocumentParseContext(limits);
        node = text.Length == 0 ? null : DocumentReader.Read(text, limits, reading);
        return node is null || reading.Failed
            ? JsonSerializer.SerializeToElement(text)
            : ToJson(node);
    }

    private static DocumentNode Put(
        DocumentNode node,
        Func<string, JsonElement> find,
        bool isQuery = false
    )
    {
        switch (node)
        {
            case MappingNode mapping:
                var hasConnection = mapping.Entries.Any(entry => entry.Key.Text == "connection");
                return mapping with
                {
                    Entries =
                    [
                        .. mapping.Entries.Select(entry =>
                            KeyValuePair.Create(
                                entry.Key,
                                Put(entry.Value, find, hasConnection && entry.Key.Text == "query")
                            )
                        ),
                    ],
                };
            case SequenceNode list:
                return list with { Items = [.. list.Items.Select(item => Put(item, find))] };
            case ScalarNode { Text: var text } scalar
                when PlaceholderRegex().Match(text) is { Success: true } first:
                // A lone placeholder keeps its value's type, such as number or list.
                return first.Length == text.Length
                    ? ToNode(find(first.Groups["name"].Value))
                    : scalar with
                    {
                        Text = PlaceholderRegex().Replace(text, match => Format(match, text)),
                        Quoted = true,
                    };
            default:
                return node;
        }

        string Format(Match placeholder, string template)
        {
            var name = placeholder.Groups["name"].Value;
            var value = $"{find(name)}";
            return isQuery
                ? QueryValues.Escape(name, value, template.AsSpan(0, placeholder.Index))
                : value;
        }
    }

    private static DocumentNode ToNode(JsonElement value) =>
        value.ValueKind switch
        {
            JsonValueKind.Object => new MappingNode(
                1,
                1,
                [
                    .. value
                        .EnumerateObject()
                        .Select(property =>
                            KeyValuePair.Create(
                                new ScalarNode(1, 1, property.Name, Quoted: true),
                                ToNode(property.Value)
                            )
                        ),
                ]
            ),
            JsonValueKind.Array => new SequenceNode(
                1,
                1,
                [.. value.EnumerateArray().Select(ToNode)]
            ),
            JsonValueKind.String => new ScalarNode(1, 1, value.GetString()!, Quoted: true),
            _ => new ScalarNode(1, 1, value.GetRawText(), Quoted: false),
        };

    private static JsonElement ToJson(DocumentNode node) =>
        node switch
        {
            MappingNode mapping => JsonSerializer.SerializeToElement(
                mapping.Entries.ToDictionary(entry => entry.Key.Text, entry => ToJson(entry.Value))
            ),
            SequenceNode list => JsonSerializer.SerializeToElement(list.Items.Select(ToJson)),
            ScalarNode { IsNull: true } => JsonSerializer.SerializeToElement<object?>(null),
            ScalarNode { Boolean: { } flag } => JsonSerializer.SerializeToElement(flag),
            ScalarNode { Number: { } number } scalar when double.IsFinite(number) => ToJsonNumber(
                scalar.Text,
                number
            ),
            var scalar => JsonSerializer.SerializeToElement(((ScalarNode)scalar).Text),
        };

    private static JsonElement ToJsonNumber(string text, double number)
    {
        // A double would round integers above 2^53, such as 64-bit ids.
        if (
            BigInteger.TryParse(
                text,
                NumberStyles.AllowLeadingSign,
                CultureInfo.InvariantCulture,
                out var integer
            )
        )
            return JsonSerializer.Deserialize<JsonElement>(
                integer.ToString(CultureInfo.InvariantCulture)
            );

        // Python distinguishes 1.0 from 1: as max_features, they mean all features and one feature.
        var json = JsonSerializer.Serialize(number);
        return JsonSerializer.Deserialize<JsonElement>(
            json.AsSpan().ContainsAny('.', 'E') ? json : $"{json}.0"
        );
    }

    private static IEnumerable<string> NamesIn(string text) =>
        PlaceholderRegex().Matches(text).Select(match => match.Groups["name"].Value);

    private static IEnumerable<string> Texts(DocumentNode node) =>
        node switch
        {
            MappingNode mapping => mapping.Entries.SelectMany(entry => Texts(entry.Value)),
            SequenceNode list => list.Items.SelectMany(Texts),
            _ => [((ScalarNode)node).Text],
        };

    [GeneratedRegex(@"\$\{\s*(?<name>[A-Za-z][A-Za-z0-9_.]*)\s*\}")]
    private static partial Regex PlaceholderRegex();
}
