using System.Text.Json.Nodes;

namespace OrleansMl.Core.Documents;

/// <summary>
/// Parses a mapping into an instance of the type whose properties declare its keys. If some keys are variant-specific, the first key is the
/// discriminator that determines which are allowed.
/// </summary>
internal sealed class MappingRule : ValueRule
{
    private const string TypeKey = "type";
    private const int ShownCharacters = 60;
    private readonly Type _type;
    private readonly IReadOnlyList<DocumentKey> _keys;

    public MappingRule(Type type)
    {
        _type = type;
        _keys = Declarations.KeysOf(type);
        Common = [.. _keys.Where(key => key.For.Count == 0)];
        Choice = _keys.Count > Common.Count ? _keys[0] : null;
    }

    /// <summary>The discriminator key, or null if all keys are always allowed.</summary>
    public DocumentKey? Choice { get; }

    /// <summary>The discriminator's allowed values.</summary>
    public IReadOnlyList<string> Words => (Choice?.Rule as ChoiceRule)?.Choices ?? [];

    /// <summary>The keys common to all variants, discriminator first.</summary>
    public IReadOnlyList<DocumentKey> Common { get; }

    public override string Expected =>
        Choice is null ? "a mapping"
        : Choice.Name == TypeKey
            ? $"a mapping with a type ({string.Join(", ", Words)}), for example {{ type: {Choice.Default ?? Words[0]} }}"
        : $"a mapping with the key '{Choice.Name}' ({string.Join(", ", Words)}), for example {{ {Choice.Name}: {Choice.Default ?? Words[0]} }}";

    public override string Summary => "a mapping, see below";

    public override (string Suffix, MappingRule Rule)? Below => ("", this);

    /// <summary>Returns the keys specific to a variant.</summary>
    public IReadOnlyList<DocumentKey> GetVariantKeys(string word) =>
        [.. _keys.Where(key => key.For.Contains(word))];

    public override object? Read(DocumentNode node, string path, DocumentParseContext reading)
    {
        if (node is not MappingNode mapping)
            return Mismatch(
                node,
                path,
                reading,
                Choice is null
                    ? $". The keys of this mapping are {string.Join(", ", _keys.Select(k => k.Name))}."
                    : "."
            );
        if (Choice is null)
            return Read(mapping, path, Common, reading);
        var word = Choice.Default as string;
        if (mapping.Find(Choice.Name) is { } given)
        {
            word = Choice.Rule.Read(given, $"{path}.{Choice.Name}", reading) as string;
            if (word is null)
                return null;
        }
        if (word is not null)
            return Read(mapping, path, [.. Common, .. GetVariantKeys(word)], reading);
        reading.ReportWrongKey(
            mapping,
            path,
            Choice.Name,
            $"the key '{Choice.Name}' is missing: expected {Choice.Rule.Expected}."
        );
        return null;
    }

    public override JsonObject ToJsonSchema() =>
        Choice is null
            ? SchemaOf(Common)
            : new JsonObject
            {
                ["type"] = "object",
                ["oneOf"] = new JsonArray([
                    .. Words.Select(word =>
                        (JsonNode)SchemaOf([With(word), .. Common.Skip(1), .. GetVariantKeys(word)])
                    ),
                ]),
            };

    private DocumentKey With(string word) =>
        Choice! with
        {
            Rule = new ChoiceRule(word),
            Required = !word.Equals(Choice.Default),
            Default = word.Equals(Choice.Default) ? word : null,
        };

    private object? Read(
        MappingNode mapping,
        string path,
        IReadOnlyList<DocumentKey> keys,
        DocumentParseContext reading
    )
    {
        var result = Activator.CreateInstance(_type)!;
        if (result is IHasDocumentPath placed)
            placed.Path = path;
        foreach (var key in keys.Where(key => key.As is not null))
            key.Set(result, Made(Activator.CreateInstance(key.As!)!));
        var exists = Choice is not { OrNone: true };
        var sound = true;
        foreach (var (name, node) in mapping.Entries)
        {
            var key = keys.FirstOrDefault(k => k.Name == name.Text);
            var keyPath = path.Length == 0 ? name.Text : $"{path}.{name.Text}";
            reading.RecordPosition(keyPath, name);
            if (key is null)
            {
                reading.ReportWrongKey(name, path, name.Text, Unknown(name.Text, keys));
                sound = false;
            }
            else if (key.Rule.Read(node, keyPath, reading) is { } value)
            {
                exists = key.Set(result, value) && (exists || key.OrNone);
            }
            else
            {
                sound = false;
            }
        }
        foreach (var key in keys.Where(k => k.Required && mapping.Find(k.Name) is null))
        {
            reading.ReportWrongKey(
                mapping,
                path,
                key.Name,
                $"the key '{key.Name}' is missing: {key.Text} Expected {key.Rule.Expected}."
            );
            sound = false;
        }
        return !sound ? null
            : exists ? Made(result)
            : DocumentKey.Nothing;
    }

    private static object Made(object result) =>
        result is IConvertibleSection keys ? keys.Make() : result;

    private string Unknown(string name, IReadOnlyList<DocumentKey> keys)
    {
        var hint = NearestName.Hint(name, [.. keys.Select(key => key.Name)]);
        var text = name.Length <= ShownCharacters ? name : name[..(ShownCharacters - 3)] + "...";
        string[] others =
        [
            .. Words.Where(word => GetVariantKeys(word).Any(key => key.Name == name)),
        ];
        return others.Length == 0 ? $"unknown key '{text}'{hint}"
            : Choice!.Name == TypeKey
                ? $"the key '{text}' applies only to type {string.Join(", ", others.Select(word => $"'{word}'"))}{hint}"
            : $"'{text}' applies only to {string.Join(", ", others.Select(word => $"{Choice.Name}: {word}"))}; remove it, or change '{Choice.Name}'.";
    }

    private static JsonObject SchemaOf(IReadOnlyList<DocumentKey> keys)
    {
        var properties = new JsonObject();
        foreach (var key in keys)
        {
            var schema = key.Rule.ToJsonSchema();
            schema["description"] = key.Unset is null
                ? key.Text
                : $"{key.Text} Default: {key.Unset}.";
            if (ToJson(key.Default) is { } value)
                schema["default"] = value;
            properties[key.Name] = schema;
        }
        var result = new JsonObject
        {
            ["type"] = "object",
            ["properties"] = properties,
            ["additionalProperties"] = false,
        };
        var required = keys.Where(key => key.Required).ToList();
        if (required.Count > 0)
            result["required"] = new JsonArray([.. required.Select(key => (JsonNode)key.Name)]);
        return result;
    }

    private static JsonNode? ToJson(object? value) =>
        value switch
        {
            null => null,
            long whole => whole,
            double number => number,
            bool flag => flag,
            string text => text,
            IEnumerable<object> list => new JsonArray([.. list.Select(ToJson)]),
            _ => new JsonObject(),
        };
}
