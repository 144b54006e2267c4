using OrleansMl.Contracts;

namespace OrleansMl.Core.Tracking.Search;

/// <summary>MLflow's filter and <c>order_by</c> language for one kind of entity. Parsing throws <see cref="InvalidInputException"/>.</summary>
public sealed class SearchGrammar
{
    private const int MaxFilterLength = 200_000;
    private const int MaxSortKeys = 10;

    private static readonly string[] DatasetKeys = ["name", "digest", "context"];

    private SearchGrammar() { }

    /// <summary>The language for runs.</summary>
    public static SearchGrammar Runs { get; } =
        new()
        {
            Kinds =
            [
                SearchFieldKind.Metric,
                SearchFieldKind.Param,
                SearchFieldKind.Tag,
                SearchFieldKind.Dataset,
            ],
            SortKinds = [SearchFieldKind.Metric, SearchFieldKind.Param, SearchFieldKind.Tag],
            Strings = ["run_id", "run_name", "user_id", "status", "artifact_uri"],
            Numbers = ["start_time", "end_time"],
            Aliases = new()
            {
                ["created"] = "start_time",
                ["Created"] = "start_time",
                ["run name"] = "run_name",
                ["Run name"] = "run_name",
                ["Run Name"] = "run_name",
            },
        };

    /// <summary>The language for experiments.</summary>
    public static SearchGrammar Experiments { get; } =
        new()
        {
            Strings = ["name"],
            Numbers = ["creation_time", "last_update_time"],
            SortOnly = ["experiment_id"],
        };

    /// <summary>The language for logged models.</summary>
    public static SearchGrammar LoggedModels { get; } =
        new()
        {
            Kinds = [SearchFieldKind.Metric, SearchFieldKind.Param, SearchFieldKind.Tag],
            SortKinds = [SearchFieldKind.Metric],
            Strings = ["name", "model_id", "model_type", "status", "source_run_id"],
            Numbers = ["creation_timestamp", "last_updated_timestamp"],
            Aliases = new()
            {
                ["creation_time"] = "creation_timestamp",
                ["last_updated_time"] = "last_updated_timestamp",
            },
        };

    /// <summary>The language for registered models.</summary>
    public static SearchGrammar RegisteredModels { get; } =
        new()
        {
            Strings = ["name"],
            SortOnly = ["creation_timestamp", "last_updated_timestamp"],
            Aliases = new() { ["timestamp"] = "last_updated_timestamp" },
        };

    /// <summary>The language for model versions.</summary>
    public static SearchGrammar ModelVersions { get; } =
        new()
        {
            Strings = ["name", "run_id", "source_path"],
            Numbers = ["version_number"],
            SortOnly = ["creation_timestamp", "last_updated_timestamp"],
        };

    /// <summary>The language for evaluation datasets.</summary>
    public static SearchGrammar EvaluationDatasets { get; } =
        new()
        {
            Strings = ["name", "created_by", "last_updated_by"],
            Numbers = ["created_time", "last_update_time"],
        };

    private SearchFieldKind[] Kinds { get; init; } = [SearchFieldKind.Tag];

    private SearchFieldKind[] SortKinds { get; init; } = [];

    private string[] Strings { get; init; } = [];

    private string[] Numbers { get; init; } = [];

    private string[] SortOnly { get; init; } = [];

    private Dictionary<string, string> Aliases { get; init; } = [];

    /// <summary>Returns the clause that a run's name contains a text literally, in any letter case.</summary>
    public static SearchClause RunNameContains(string text)
    {
        TrackingRules.CheckLength(text, FilterParser.MaxPatternLength, "name filter");
        return new(new SearchField(SearchFieldKind.Attribute, "run_name"), SearchOperator.Contains)
        {
            Text = text,
        };
    }

    /// <summary>Parses a filter such as <c>metrics.auc > 0.9 AND params.depth = '6'</c>. An empty filter has no clauses.</summary>
    public IReadOnlyList<SearchClause> ParseFilter(string? filter)
    {
        TrackingRules.CheckLength(filter, MaxFilterLength, "filter");
        return string.IsNullOrWhiteSpace(filter) ? [] : new FilterParser(this, filter).Parse();
    }

    /// <summary>Parses sort keys such as <c>metrics.auc DESC</c>.</summary>
    public IReadOnlyList<SortKey> ParseOrderBy(IReadOnlyList<string> orderBy)
    {
        if (orderBy.Count > MaxSortKeys)
            throw new InvalidInputException(
                $"order_by can have at most {MaxSortKeys} entries, got {orderBy.Count}."
            );

        var keys = orderBy.Select(ParseSortKey).ToList();
        return keys.DistinctBy(key => key.Field).Count() == keys.Count
            ? keys
            : throw new InvalidInputException(
                $"`order_by` contains duplicate fields: {string.Join(", ", orderBy)}. Name each field once."
            );
    }

    /// <summary>Checks whether a field is compared as a number.</summary>
    public bool IsNumeric(SearchField field) =>
        field.Kind == SearchFieldKind.Metric
        || (field.Kind == SearchFieldKind.Attribute && Numbers.Contains(field.Key));

    internal SearchField Resolve(string? prefix, string key, bool isSortKey)
    {
        SearchFieldKind? named = prefix switch
        {
            null or "attribute" or "attributes" or "attr" or "run" => SearchFieldKind.Attribute,
            "metric" or "metrics" => SearchFieldKind.Metric,
            "param" or "params" or "parameter" or "parameters" => SearchFieldKind.Param,
            "tag" or "tags" => SearchFieldKind.Tag,
            "dataset" or "datasets" => SearchFieldKind.Dataset,
            _ => null,
        };
        SearchFieldKind[] kinds = [SearchFieldKind.Attribute, .. isSortKey ? SortKinds : Kinds];
        if (named is not { } kind || !kinds.Contains(kind))
            throw new InvalidInputException(
                $"Invalid entity type '{prefix}': expected one of {string.Join(", ", kinds.Select(each => $"{each}s".ToLowerInvariant()))}."
            );

        if (kind == SearchFieldKind.Dataset && !DatasetKeys.Contains(key))
            throw new InvalidInputException(
                $"Invalid dataset key '{key}' specified. Valid keys are {string.Join(", ", DatasetKeys)}."
            );
        if (kind != SearchFieldKind.Attribute)
            return new(kind, key);

        string[] attributes = [.. Strings, .. Numbers, .. isSortKey ? SortOnly : []];
        var name = Aliases.GetValueOrDefault(key, key);
        return attributes.Contains(name)
            ? new(kind, name)
            : throw new InvalidInputException(
                $"Invalid attribute key '{key}' specified. Valid keys are {string.Join(", ", attributes)}."
            );
    }

    private SortKey ParseSortKey(string text)
    {
        TrackingRules.CheckLength(text, 2 * TrackingRules.MaxKeyLength, "order_by");
        var scanner = new SearchScanner(text);
        var (prefix, key) = scanner.TakeName()
            ?? throw new InvalidInputException(
                $"Invalid order_by clause '{text}': expected a name, optionally followed by ASC or DESC."
            );

        var isAscending = scanner.TakeWords("ASC") || !scanner.TakeWords("DESC");
        return scanner.Rest.IsEmpty
            ? new(Resolve(prefix, key, isSortKey: true), isAscending)
            : throw new InvalidInputException(
                $"Invalid ordering key in order_by clause '{text}': expected ASC or DESC, got '{scanner.Rest}'. If a key contains spaces, enclose it in backticks."
            );
    }
}
