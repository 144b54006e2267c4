namespace OrleansMl.Core.Retraining;

/// <summary>The flow that runs a model's cycles of continuous training.</summary>
public static class RetrainingFlow
{
    public const string Collect = "collect-outcomes";
    public const string Review = "review-champion";
    public const string Update = "update-model";
    public const string Prune = "prune-versions";

    public static IReadOnlyList<string> StepTypes { get; } = [Collect, Review, Update, Prune];

    public static string Write(string model) =>
        $$"""
            triggers:
              - outcomes: "{{model}}"
            # Outcomes that arrive slowly are learned once a day.
            schedule: { cron: "17 3 * * *" }
            steps:
              collect:
                do: {{Collect}}
                with: { model: "{{model}}" }
              review:
                do: {{Review}}
                after: [collect]
                with: { model: "{{model}}" }
              update:
                do: {{Update}}
                after: [review]
                with: { model: "{{model}}" }
              promote:
                do: promote
                if: update.trained
                with: { model: "${update.version}", if: no_regression }
              prune:
                do: {{Prune}}
                after: [promote]
                when: ended
                with: { model: "{{model}}", keep: {{PruneDocument.DefaultKeep}} }

            """;
}
