using OrleansMl.Contracts;
using static System.FormattableString;

namespace OrleansMl.Storage.Tracking;

/// <summary>The errors that several parts of the tracking store raise. They begin as MLflow's do, since scripts match on that.</summary>
internal static class TrackingErrors
{
    public static NotFoundException NoRun(string id) => new($"Run with id={id} not found.");

    public static NotFoundException NoExperiment(long id) =>
        new(Invariant($"No Experiment with id={id} exists."));

    public static InvalidInputException RunDeleted(string id) =>
        new($"The run {id} must be in the 'active' state, but it is deleted. Restore it first.");

    public static InvalidInputException ExperimentDeleted(long id) =>
        new(
            Invariant(
                $"The experiment {id} must be in the 'active' state, but it is deleted. Restore it first."
            )
        );
}
