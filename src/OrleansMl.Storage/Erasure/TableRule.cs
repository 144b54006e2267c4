using OrleansMl.Core.Erasure;

namespace OrleansMl.Storage.Erasure;

/// <summary>How an erasure treats a table. A table without a rule is still searched, and its matches are reported as remaining.</summary>
/// <param name="Resource">A SQL expression for the name of the resource that a row <c>t</c> belongs to.</param>
/// <param name="Redacted">The columns whose text may be redacted.</param>
internal sealed record TableRule(string Resource, params string[] Redacted)
{
    private const string OfExperiment = "(SELECT name FROM oml_experiment WHERE id = t.experiment)";

    /// <summary>Whether a row that holds a value is deleted.</summary>
    public bool DeletesRows { get; init; }

    /// <summary>The columns to search, as SQL.</summary>
    public string Searched { get; init; } = "t.*";

    /// <summary>The fields of a JSON column that may be redacted; null for all.</summary>
    public IReadOnlySet<string>? Fields { get; init; }

    /// <summary>Returns a table's rule, or null if other code searches the table's contents.</summary>
    public static TableRule? Of(string table) =>
        table switch
        {
            "oml_artifact_chunk" or "oml_erasure" or "oml_event" or "oml_evaluation_record" => null,
            "oml_learner_key" or "oml_block" or "oml_block_index" or "oml_outcome_block" => null,
            "oml_quality_prediction" => null,
            // Its names are those of models, which have rules of their own.
            "oml_stream" => null,
            // Its state holds sums over all keys, and first events that are erased with the keys.
            "oml_learner_range" => new("topic") { Searched = "grp" },
            // Offsets and sizes are not data, but could equal an erased number.
            "oml_artifact_part" => new("CAST(NULL AS text)") { Searched = "artifact, part" },
            "oml_reference_head" => new("CAST(NULL AS text)") { Searched = "prefix" },
            "oml_catalogue" => new("key", "summary") { Fields = JsonEraser.ProseFields },
            "oml_audit" => new("subject"),
            "oml_event_id" => new("topic") { DeletesRows = true },
            "oml_event_cursor" => new("topic", "last_error"),
            "oml_event_dead" => new("topic", "error") { Searched = "error" },
            "oml_event_group" => new("topic", "reason"),
            "oml_feedback" => new("model") { DeletesRows = true },
            "oml_retraining" => new("model", "state") { Fields = JsonEraser.ProseFields },
            "oml_quality_window" or "oml_quality_experiment" or "oml_quality_sums" => new("model"),
            // Their numbers are times and counts, but could equal an erased number.
            "oml_retraining_event" or "oml_expired_predictions" => new("model")
            {
                Searched = "model",
            },
            "oml_metric_point" => new("run"),
            "oml_label_log" => new("labeling", "notes"),
            "oml_experiment" => new("name", "tags"),
            "oml_tracked_run" => new(OfExperiment, "name", "user_id"),
            "oml_run_value" => new(OfExperiment, "value"),
            "oml_run_dataset" => new(OfExperiment, "body"),
            "oml_run_metric" or "oml_model_point" or "oml_scorer" => new(OfExperiment),
            "oml_logged_model" => new(
                "(SELECT name FROM oml_experiment WHERE id = t.experiment_id)",
                "document"
            ),
            "oml_registered_model" or "oml_registered_version" => new("model", "document")
            {
                Fields = JsonEraser.ProseFields,
            },
            "oml_evaluation_dataset" => new("project || '.' || id", "document"),

            _ => new("CAST(NULL AS text)"),
        };

    /// <summary>Returns a resource's name. Lineage keys and audit subjects end in <c>kind/name</c>, and a tilde marks the trash.</summary>
    public string? NameOf(string? resource) =>
        Resource is "key" or "subject"
            ? resource?[(resource.LastIndexOf('/') + 1)..]
            : resource?.TrimStart('~');
}
