using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Serialization;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Documents;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Origins;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Security;

namespace OrleansMl.Core.Features;

/// <summary>A feature view's definition: its entity keys, its source and when its values become available.</summary>
public sealed record FeatureViewDocument : IUsesResources
{
    private static readonly DocumentLimits Limits = new() { MaxDocumentBytes = 256 << 10 };

    /// <summary>A description of the view.</summary>
    [Key(
        "A description of the view. Searching for feature views also matches this text.",
        Unset = "none"
    )]
    [Text("a string of 1 to 2000 characters", 2_000)]
    public string Description { get; init; } = "";

    /// <summary>The contact for the view.</summary>
    [Key("The view's owner.", Unset = "the user who first saved it")]
    [Text("a string of 1 to 200 characters", 200)]
    public string Owner { get; init; } = "";

    /// <summary>The source dataset.</summary>
    [Key(
        "The source dataset. Each row holds an event or the feature values of one entity.",
        Unset = "the source is set by 'topic', 'view' or 'model'"
    )]
    [Text(DocumentTexts.Dataset, DocumentTexts.ReferenceLength, DocumentTexts.DatasetPattern)]
    public DatasetReference? Dataset { get; init; }

    /// <summary>The source topic.</summary>
    [Key(
        "The source topic. Each event is a JSON object with the same columns as the view's dataset. If that dataset does not exist, it is created from the events.",
        Unset = "none"
    )]
    [Text(DocumentTexts.Resource, ResourceName.MaxLength, DocumentTexts.ResourcePattern)]
    public string? Topic { get; init; }

    /// <summary>The source feature view.</summary>
    [Key(
        "Another feature view to use as the source. Features are computed on demand from the source view's features.",
        Unset = "none"
    )]
    [Text(
        FeatureSelection.Reference,
        FeatureSelection.ReferenceLength,
        FeatureSelection.ReferencePattern
    )]
    public string? View { get; init; }

    /// <summary>The source model.</summary>
    [Key("A model whose predictions are used as features.", Unset = "none")]
    [Text(DocumentTexts.Model, DocumentTexts.ReferenceLength, DocumentTexts.ModelPattern)]
    public string? Model { get; init; }

    /// <summary>The entity key columns.</summary>
    [Key("The entity key columns.", Unset = "the keys of the source view or model")]
    [Count(1, 10)]
    [Text(DocumentTexts.Column, DocumentTexts.ColumnLength)]
    public IReadOnlyList<string> Keys { get; init; } = [];

    /// <summary>The event time.</summary>
    [Key(
        "The event time column: the time from which a row's values apply.",
        Unset = "none. A view of a dataset is then a static lookup table. A view of a topic uses the time at which each event was published"
    )]
    [Text(DocumentTexts.Column, DocumentTexts.ColumnLength)]
    public string? Time { get; init; }

    /// <summary>The time at which a row became available.</summary>
    [Key(
        "The column that records when each row became available. If a cell is empty, the row's event time is used.",
        Name = "available_at",
        Unset = "the event time; for a topic, the time of publication"
    )]
    [Text(DocumentTexts.Column, DocumentTexts.ColumnLength)]
    public string? Known { get; init; }

    /// <summary>The columns that identify an event.</summary>
    [Key(
        "The columns that identify an event within one entity, such as an order ID. If a later row has the same values in these columns, it replaces the earlier row as a correction.",
        Unset = "every row is a separate event, unless 'corrections' is true"
    )]
    [Count(1, 10)]
    [Text(DocumentTexts.Column, DocumentTexts.ColumnLength)]
    public IReadOnlyList<string> EventId { get; init; } = [];

    /// <summary>Whether rows can correct earlier rows.</summary>
    [Key(
        "Whether a later row for the same event replaces the earlier row, as a correction. Without 'event_id', this needs 'available_at', and an event is identified by its time and by the text and integer columns that no feature or 'where' condition reads.",
        Unset = "true if the view has 'event_id', otherwise false"
    )]
    public bool? Corrections { get; init; }

    /// <summary>The time to live.</summary>
    [Key(
        "How long an entity's features stay valid after its newest event, such as 60d.",
        Name = "ttl",
        Unset = "they never expire"
    )]
    [Form(typeof(DurationRule))]
    public TimeSpan? Valid { get; init; }

    /// <summary>The gap of features that set none.</summary>
    [Key(
        "The minimum age of an event before it counts toward the features. For example, use 30d if labels take 30 days to arrive.",
        Unset = "none"
    )]
    [Form(typeof(DurationRule))]
    public TimeSpan? Gap { get; init; }

    /// <summary>The row filter.</summary>
    [Key("A SQL condition; rows that don't meet it are excluded.", Unset = "all rows count")]
    [Text("a SQL condition", 2_000)]
    public string? Where { get; init; }

    /// <summary>The features that the view provides.</summary>
    [Key(
        "The features that the view provides.",
        Unset = "every column except key and time columns"
    )]
    [Form(typeof(ShortListRule), typeof(FeatureDocument), 1, 1_000)]
    public IReadOnlyList<FeatureDocument> Features { get; init; } = [];

    /// <summary>How long the view may go without new data before it is stale.</summary>
    [Key("How long the view can go without new data before it is stale.", Unset = "never stale")]
    [Form(typeof(DurationRule))]
    public TimeSpan? StaleAfter { get; init; }

    /// <summary>Whether reads wait for the topic's acknowledged events.</summary>
    [Key(
        "Whether an online read includes every event that the topic has acknowledged, on any silo. It costs one database query, which concurrent reads share. An event without a time is then dated by its publication.",
        Unset = "false"
    )]
    public bool? Consistent { get; init; }

    /// <summary>Whether a feature lists a history.</summary>
    [JsonIgnore]
    public bool HasHistory => Features.Any(feature => feature.Take is FeatureAggregation.History);

    /// <summary>The source's kind and name. This is the format of <c>source</c> in the HTTP API.</summary>
    public string Source =>
        Topic is not null ? $"topic {Topic}"
        : View is not null ? $"view {View}"
        : Model is not null ? $"model {Model}"
        : $"dataset {(Dataset!.Version is null ? Dataset.Name : $"{Dataset}")}";

    /// <summary>Whether the view is a lookup table whose values do not change with time.</summary>
    [JsonIgnore]
    public bool IsStatic => Dataset is not null && Topic is null && Time is null;

    /// <summary>The serialized settings that affect feature values. Documents with the same string produce the same values.</summary>
    [JsonIgnore]
    public string Meaning =>
        JsonSerializer.Serialize(
            this with
            {
                Description = "",
                Owner = "",
                StaleAfter = null,
                Corrections = Corrections ?? EventId.Count > 0,
            },
            ContractsJson.Options
        );

    /// <summary>Parses a document, or returns false with all errors.</summary>
    public static bool TryParse(
        string text,
        [NotNullWhen(true)] out FeatureViewDocument? document,
        out IReadOnlyList<DocumentError> errors
    ) =>
        Document.TryRead(
            text,
            Limits,
            (FeatureViewDocument read, DocumentParseContext reading) =>
            {
                Check(read, reading);
                return read;
            },
            out document,
            out errors
        );

    /// <summary>Parses a previously validated document.</summary>
    /// <exception cref="InvalidInputException">The document is invalid.</exception>
    public static FeatureViewDocument Parse(string text) =>
        TryParse(text, out var document, out var errors)
            ? document
            : throw DocumentError.ToException("feature view", errors);

    private static void Check(FeatureViewDocument view, DocumentParseContext reading)
    {
        var computed = view.View is not null || view.Model is not null;
        string[] sources =
        [
            .. new[]
            {
                view.Topic is not null ? "topic"
                : view.Dataset is not null ? "dataset"
                : null,
                view.View is not null ? "view" : null,
                view.Model is not null ? "model" : null,
            }.OfType<string>(),
        ];
        if (sources.Length != 1)
            reading.ReportKey(
                "",
                sources.LastOrDefault() ?? "dataset",
                sources.Length == 0
                    ? "a source is required. Specify a dataset, topic, view or model."
                    : $"expected exactly one source, got {string.Join(" and ", sources)}."
            );
        if (view.Topic is not null && view.Dataset?.Version is not null)
            reading.ReportKey(
                "",
                "dataset",
                "a view with a topic cannot use a fixed dataset version, because the topic's events are appended to the latest one. Specify the dataset without a version."
            );
        if (view is { Consistent: true, Topic: null })
            reading.ReportKey(
                "consistent",
                "this setting only applies to a view with a topic. Add 'topic', or remove the setting."
            );

        if (!computed)
            CheckTable(view, reading);
        foreach (
            var (key, isThere) in new[]
            {
                ("keys", view.Keys.Count > 0),
                ("time", view.Time is not null),
                ("where", view.Where is not null),
            }.Concat(TimeKeys(view))
        )
        {
            if (computed && isThere)
                reading.ReportKey(
                    key,
                    "this key does not apply to features that are computed on demand from a model or another view. Remove the key."
                );
        }
        var twice = view
            .Features.GroupBy(feature => feature.Name)
            .FirstOrDefault(g => g.Count() > 1);
        if (twice is not null)
            reading.ReportKey("", "features", $"feature '{twice.Key}' is defined more than once.");
    }

    private static void CheckTable(FeatureViewDocument view, DocumentParseContext reading)
    {
        if (view.Keys.Count == 0)
            reading.ReportKey("", "keys", "at least one entity key column is required.");
        if (view is { Corrections: false, EventId.Count: > 0 })
            reading.ReportKey(
                "event_id",
                "this setting only applies to corrections of earlier rows, but the view has 'corrections: false'. Remove one of the two settings."
            );
        if (!view.IsStatic)
            return;

        const string NeedsTime =
            "this setting needs an event time, but the view has no 'time' column and is therefore a static lookup table. Add 'time: COLUMN', or remove the setting.";
        foreach (var (key, _) in TimeKeys(view).Where(key => key.IsGiven))
            reading.ReportKey(key, NeedsTime);
        foreach (var (i, feature) in view.Features.Index())
        {
            if (feature.Over is not null)
                reading.ReportKey($"features[{i}]", "window", NeedsTime);
        }
    }

    /// <summary>Lists the keys that only make sense for a table with event times.</summary>
    private static IEnumerable<(string Key, bool IsGiven)> TimeKeys(FeatureViewDocument view) =>
        [
            ("available_at", view.Known is not null),
            ("event_id", view.EventId.Count > 0),
            ("corrections", view.Corrections is false),
            ("ttl", view.Valid is not null),
            ("gap", view.Gap is not null),
            ("stale_after", view.StaleAfter is not null),
            .. view.Features.Select(
                (feature, i) => ($"features[{i}].gap", feature.Gap is not null)
            ),
        ];

    /// <inheritdoc/>
    public IEnumerable<ResourceUse> GetUses()
    {
        if (Topic is { } topic)
        {
            yield return ResourceUse.Read(ResourceKind.Topic, topic);
            // The topic's events are appended to this dataset.
            yield return ResourceUse.Store(ResourceKind.Dataset, Dataset?.Name ?? topic);
        }
        else if (Dataset is { } dataset)
            yield return ResourceUse.Read(ResourceKind.Dataset, dataset.Name);

        if (View is { } view)
            yield return ResourceUse.Read(ResourceKind.FeatureView, view);
        if (Model is { } model)
            yield return ResourceUse.Read(ResourceKind.Model, model);
    }
}
