using System.IO.Hashing;
using System.Text;
using OrleansMl.Contracts.Flows;
using OrleansMl.Core.Flows;
using OrleansMl.Core.Outcomes;

namespace OrleansMl.Retraining.Core;

/// <summary>The flow that runs a model's cycles of continuous training.</summary>
public static class RetrainingFlow
{
    public const string Collect = "collect-outcomes";
    public const string Review = "review-champion";
    public const string Update = "update-model";
    public const string LearnEvents = "learn-events";
    public const string Prune = "prune-versions";

    private const int FirstDailyHour = 2;
    private const int DailyHours = 4;

    public static string Write(string model) =>
        $$"""
            triggers:
              - outcomes: "{{model}}"
            # Outcomes that arrive slowly are learned once a day.
            schedule: { cron: "{{DailyCronOf(model)}}" }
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

    /// <summary>Returns the flow of a <see cref="TopicTask"/>.</summary>
    public static string WriteForTopic(string model) =>
        $$"""
            schedule: { cron: "*/2 * * * *", misfire: fire_once }
            if_new_events: "{{model}}"
            steps:
              update:
                do: {{LearnEvents}}
                with: { model: "{{model}}" }
              promote:
                do: promote
                if: update.trained
                with: { model: "${update.version}", if: no_regression, forward_only: true }
              prune:
                do: {{Prune}}
                after: [promote]
                when: ended
                with: { model: "{{model}}", keep: {{PruneDocument.DefaultKeep}} }

            """;

    /// <summary>Checks whether a flow has a step of a type.</summary>
    public static bool HasStep(FlowSnapshot? flow, string type) =>
        flow is not null
        && FlowDocument.TryParse(flow.Document, out var plan, out _)
        && plan.Document.Steps.Values.Any(step => step.Do == type);

    /// <summary>Checks whether a model with this flow learns from its topic. It needs no policy, so pausing the flow turns that off.</summary>
    public static bool LearnsEvents(FlowSnapshot? flow) =>
        flow is { IsPaused: false } && HasStep(flow, LearnEvents);

    // If the cycles of all models started together, they would take every slot for minutes.
    private static string DailyCronOf(string model)
    {
        var minutes = (int)(
            XxHash3.HashToUInt64(Encoding.UTF8.GetBytes(model)) % (DailyHours * 60)
        );
        return FormattableString.Invariant(
            $"{minutes % 60} {FirstDailyHour + (minutes / 60)} * * *"
        );
    }
}
