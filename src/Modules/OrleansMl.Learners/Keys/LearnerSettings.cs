using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving.Learners;
using OrleansMl.Core.Training;
using OrleansMl.Learners.Detection;
using OrleansMl.Platform;

namespace OrleansMl.Learners.Keys;

/// <summary>Interprets a learner's definition.</summary>
internal static class LearnerSettings
{
    public static string? TimeField(LearnerSpec spec) => spec.Online.Time ?? spec.Anomalies?.Time;

    /// <summary>Returns null if the model decides.</summary>
    /// <exception cref="InvalidInputException">The name is unknown.</exception>
    public static Link? LinkOf(LearnerSpec spec) =>
        spec.Link switch
        {
            null => null,
            "identity" => Link.Identity,
            "log" => Link.Log,
            _ => throw new InvalidInputException(
                $"link: expected identity or log, got '{spec.Link}'."
            ),
        };

    /// <summary>Whether a version was trained to predict a column with a Poisson or Tweedie loss.</summary>
    public static bool HasLogLink(ModelVersionSnapshot? version, string column) =>
        version is not null
        && TrainedVersion
            .Of(version)
            .Outputs.Any(output =>
                output.Column == column && output.Loss.VariancePower is not null
            );

    /// <summary>Returns null for a model.</summary>
    /// <exception cref="InvalidInputException">The time zone or the direction is unknown.</exception>
    public static DetectorRules? RulesOf(LearnerSpec spec) =>
        spec.Anomalies is not { } settings
            ? null
            : new(settings.FalseAlarmRate)
            {
                Zone = settings.TimeZone is { } name ? FindZone(name) : null,
                Side = settings.Direction switch
                {
                    null or "both" => 0,
                    "up" => 1,
                    "down" => -1,
                    _ => throw new InvalidInputException(
                        $"anomalies.direction: expected both, up or down, got '{settings.Direction}'."
                    ),
                },
                MinDeviation = settings.MinDeviation ?? 0,
                StuckAfter = settings.StuckAfter,
                IsCounter = settings.Counter,
                HasEventTimes = TimeField(spec) is not null,
            };

    private static TimeZoneInfo FindZone(string name) =>
        IanaTimeZones.Find(name)
        ?? throw new InvalidInputException(
            $"anomalies.time_zone: {IanaTimeZones.DescribeUnknown(name)}"
        );
}
