using System.Text.Json;
using System.Text.Json.Serialization;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Documents;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Security;

namespace OrleansMl.Labeling.Documents;

/// <summary>An entry of a labeling's functions, as people write it.</summary>
public sealed record LabelingFunctionDocument
{
    internal const string NamePattern = "^[A-Za-z0-9_][A-Za-z0-9_.-]*$";

    // A key that a later release adds must not change the definitions, and with them the versions, of existing functions.
    private static readonly JsonSerializerOptions DefinitionJson = new(ContractsJson.Options)
    {
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    };

    /// <summary>The function's name.</summary>
    [Key(
        "The function's name. A name is required unless you set the key 'columns' or 'use'.",
        Unset = "the name of the vote column or of the reused function"
    )]
    [Text("1 to 100 letters, digits, '_', '.' and '-'", 100, NamePattern)]
    public string? Name { get; init; }

    /// <summary>The class.</summary>
    [Key(
        "The class to vote for when the rule matches.",
        Unset = "the class returned by the function's expression, lookup or model"
    )]
    [Form(typeof(ScalarTextRule), "a class name")]
    public string? Vote { get; init; }

    /// <summary>A SQL expression.</summary>
    [Key(
        "A SQL expression. If 'vote' is set, the function votes when the expression is true. Otherwise, the expression returns the class to vote for, or NULL to abstain.",
        Unset = "none"
    )]
    [Text("a SQL expression", 10_000)]
    public string? Sql { get; init; }

    /// <summary>Words or phrases.</summary>
    [Key("Words or phrases; the function votes if the text contains any of them.", Unset = "none")]
    [Form(typeof(ScalarListRule), "a word or phrase", 1, 10_000)]
    public IReadOnlyList<string>? Keywords { get; init; }

    /// <summary>A regular expression.</summary>
    [Key(
        "A regular expression in .NET syntax; the function votes if it matches anywhere in the text.",
        Unset = "none"
    )]
    [Text("a regular expression", 10_000)]
    public string? Regex { get; init; }

    /// <summary>The text column; for a function made from <see cref="Columns"/>, its column of votes.</summary>
    [Key(
        "The text column in which to look for the keywords or the regular expression.",
        Unset = "the text column of the labeling definition"
    )]
    [Text(DocumentTexts.Column, DocumentTexts.ColumnLength)]
    public string? Column { get; init; }

    /// <summary>Whether case matters.</summary>
    [Key("Whether keywords and regular expressions are case-sensitive.", Unset = "false")]
    public bool? CaseSensitive { get; init; }

    /// <summary>Whether keywords match only complete words.</summary>
    [Key("Whether keywords match only whole words.", Unset = "true")]
    public bool? WholeWords { get; init; }

    /// <summary>The time limit of a regular expression.</summary>
    [Key(
        "How long the regular expression may run per 1,000 rows. The maximum is 1m (one minute).",
        Unset = "5s"
    )]
    [Form(typeof(DurationRule))]
    public TimeSpan? Timeout { get; init; }

    /// <summary>A lookup.</summary>
    [Key(
        "Looks up each row in another dataset. The function votes if it finds a match.",
        Unset = "none"
    )]
    public LookupDocument? Lookup { get; init; }

    /// <summary>A model to use as the labeling function.</summary>
    [Key(
        "A model to use as the labeling function. It votes for the class that it predicts.",
        Unset = "none"
    )]
    [Text(DocumentTexts.Model, DocumentTexts.ReferenceLength, DocumentTexts.ModelPattern)]
    public string? Model { get; init; }

    /// <summary>The least probability.</summary>
    [Key(
        "The model votes only if its predicted probability is at least this value. Otherwise, it abstains.",
        Unset = "no minimum; the model's predicted class decides the vote"
    )]
    [Range(0, 1)]
    public double? Threshold { get; init; }

    /// <summary>The model's class.</summary>
    [Key(
        "Maps one of the model's classes to one of yours. When the model predicts this class, the function votes for the class in 'vote'.",
        Unset = "the same as 'vote'"
    )]
    [Form(typeof(ScalarTextRule), "a class name")]
    public string? Predicts { get; init; }

    /// <summary>Columns of votes.</summary>
    [Key(
        "Dataset columns that already contain votes. Each column is treated as one labeling function. In a name, * matches any characters.",
        Unset = "none"
    )]
    [Count(1, LabelingDocument.MaxFunctions)]
    [Text(DocumentTexts.Column, DocumentTexts.ColumnLength)]
    public IReadOnlyList<string>? Columns { get; init; }

    /// <summary>The value that abstains.</summary>
    [Key(
        "The cell value that means an abstention (no vote). Use it with the key 'columns'. An empty cell always counts as an abstention.",
        Unset = "-1"
    )]
    [Form(typeof(ScalarTextRule), "a value")]
    public string? Abstain { get; init; }

    /// <summary>Shared functions.</summary>
    [Key(
        "Reuses functions from another labeling definition. To include all of its functions, give the definition's name (LABELING). To include one, write LABELING:FUNCTION or LABELING:FUNCTION@VERSION. Each function's version is pinned when you save your definition.",
        Unset = "none"
    )]
    [Text(
        "LABELING, LABELING:FUNCTION or LABELING:FUNCTION@VERSION",
        220,
        "^[a-z0-9][a-z0-9._-]{0,99}(:[A-Za-z0-9_][A-Za-z0-9_.-]*(@[1-9][0-9]{0,8})?)?$"
    )]
    public string? Use { get; init; }

    /// <summary>The key that determines what the function does.</summary>
    [JsonIgnore]
    public string Kind => GetKinds().FirstOrDefault("column");

    /// <summary>Reads the result of <see cref="ToDefinition"/>.</summary>
    public static LabelingFunctionDocument FromDefinition(string definition) =>
        JsonSerializer.Deserialize<LabelingFunctionDocument>(definition, DefinitionJson)!;

    /// <summary>Writes everything except the name as JSON.</summary>
    public string ToDefinition() =>
        JsonSerializer.Serialize(this with { Name = null }, DefinitionJson);

    /// <summary>Lists the datasets, models and labelings that the function reads.</summary>
    public IEnumerable<ResourceUse> GetUses()
    {
        if (Lookup is { } lookup)
            yield return ResourceUse.Read(ResourceKind.Dataset, lookup.Dataset.Name);
        if (Model is { } model)
            yield return ResourceUse.Read(ResourceKind.Model, model);
        if (Use is { } shared)
            yield return ResourceUse.Read(ResourceKind.Labeling, shared.Split(':')[0]);
    }

    /// <summary>Describes the rule in one line.</summary>
    public string Describe()
    {
        const int MaxLength = 300;
        var rule = Kind switch
        {
            "sql" => $"sql {Sql}",
            "keywords" => $"keywords in {Column}: {string.Join(", ", Keywords!)}",
            "regex" => $"regex in {Column}: {Regex}",
            "lookup" => $"lookup of {string.Join(", ", Lookup!.Keys)} in {Lookup.Dataset}",
            "model" => $"model {Model}{(Threshold is null ? "" : $" with threshold {Threshold}")}",
            _ => $"votes in column {Column}",
        };
        var line = rule.ReplaceLineEndings(" ").Trim();
        return (line.Length > MaxLength ? $"{line[..MaxLength]}..." : line)
            + (Vote is null ? "" : $" -> {Vote}");
    }

    internal IEnumerable<string> GetKinds() =>
        new (string Key, object? Value)[]
        {
            ("sql", Sql),
            ("keywords", Keywords),
            ("regex", Regex),
            ("lookup", Lookup),
            ("model", Model),
            ("columns", Columns),
            ("use", Use),
        }
            .Where(kind => kind.Value is not null)
            .Select(kind => kind.Key);
}
